"""Every failure that ends a task has a unique kind, and the kind reaches the task's result."""

from __future__ import annotations

import ast
import importlib
import pathlib
from collections import Counter
from collections.abc import Iterator

from ansible_collections.horaedb.cluster.plugins.module_utils import errors
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.verification.verify import Failed

PLUGINS = pathlib.Path(__file__).resolve().parents[3] / "plugins"
BASE = "ansible_collections.horaedb.cluster.plugins."


def exceptions() -> Iterator[type[Exception]]:
    """Yield all public exception classes in module_utils and plugin_utils."""
    for path in sorted((*(PLUGINS / "module_utils").rglob("*.py"), *(PLUGINS / "plugin_utils").rglob("*.py"))):
        names = [node.name for node in ast.parse(path.read_text(encoding="utf-8")).body if isinstance(node, ast.ClassDef) and node.name[0] != "_"]
        if names:
            module = importlib.import_module(BASE + ".".join(path.relative_to(PLUGINS).with_suffix("").parts))
            yield from (cls for name in names if isinstance(cls := getattr(module, name), type) and issubclass(cls, Exception))


def test_every_exception_is_a_failure_with_a_unique_kind() -> None:
    """Callers act on the kind, so a shared kind would make them handle the wrong failure."""
    classes = [cls for cls in exceptions() if cls is not Failure]
    assert classes
    assert [cls for cls in classes if not issubclass(cls, Failure)] == []
    kinds = Counter(cls.kind for cls in classes if issubclass(cls, Failure))
    assert [kind for kind, times in kinds.items() if times > 1 or not kind] == []


def test_a_result_has_the_message_the_kind_and_the_fields() -> None:
    failed = Failed("not ready", ["db1 is away"], hung=["meta1"])
    assert errors.result_of(failed, "in the end %s") == {
        "msg": "in the end not ready:\n  db1 is away",
        "kind": "cluster.not_ready",
        "problems": ["db1 is away"],
        "forgotten": False,
        "hung": ["meta1"],
    }
    assert errors.wrong_option(ValueError("keep must be 1 or more")) == {"msg": "keep must be 1 or more", "kind": "option"}


def test_the_documented_failure_kinds_exist() -> None:
    kinds = {cls.kind for cls in exceptions() if issubclass(cls, Failure)} | {errors.OPTION}
    lines = [line for path in (PLUGINS / "modules").glob("*.py") for line in path.read_text(encoding="utf-8").splitlines()]
    documented = {part.partition(")")[0] for line in lines if "The kind of failure, for programs" in line for part in line.split("V(")[1:]}
    assert documented and documented <= kinds
