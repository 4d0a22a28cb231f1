"""The allowed imports between the packages of plugins/module_utils and plugins/plugin_utils."""

from __future__ import annotations

import ast
import functools
import pathlib
import shutil
from collections.abc import Iterable, Iterator

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BASE = "ansible_collections.horaedb.cluster.plugins"
HOSTS, CONTROLLER = "module_utils", "plugin_utils"

# From the bottom to the top. A package only imports packages in earlier entries.
ORDER = {
    HOSTS: (
        *("errors", "common model", "api", "records storage datafiles", "health", "leadership scheduling"),
        *("repair verification service recovery", "rebalance takeover", "backup", "procedures firewall"),
    ),
    CONTROLLER: ("schema ansible_internals", "render service remote", "inventory", "operation playbook", "artifacts", "preflight", "adopt bundle status"),
}
LAYERS = {"%s.%s" % (side, name): (side, height) for side, entries in ORDER.items() for height, names in enumerate(entries) for name in names.split()}


@functools.cache
def import_statements(text: str) -> list[ast.Import | ast.ImportFrom]:
    return [node for node in ast.walk(ast.parse(text)) if isinstance(node, (ast.Import, ast.ImportFrom))]


class Source:
    """The Python files in a `plugins` folder by dotted name, and the imports between them."""

    def __init__(self, plugins: pathlib.Path) -> None:
        self.files = {".".join(path.relative_to(plugins).with_suffix("").parts): path for path in sorted(plugins.rglob("*.py"))}
        self.imports = {name: set(self._imported(name)) for name in self.files}

    def _imported(self, name: str) -> Iterator[str]:
        """Yield the plugin files that a file imports, including imports inside functions."""
        for node in import_statements(self.files[name].read_text(encoding="utf-8")):
            if isinstance(node, ast.Import):
                yield from (alias.name[len(BASE) + 1 :] for alias in node.names if alias.name.startswith(BASE + "."))
            else:
                above = [BASE, *name.split(".")[: -node.level]] if node.level else []
                absolute = ".".join([*above, *([node.module] if node.module else [])])
                if absolute.startswith(BASE + "."):
                    relative = absolute[len(BASE) + 1 :]
                    yield from ([relative] if relative in self.files else ["%s.%s" % (relative, alias.name) for alias in node.names])

    def packages(self) -> set[str]:
        return {package(name) for name in self.files if name.startswith((HOSTS + ".", CONTROLLER + "."))}

    def between_packages(self) -> set[tuple[str, str]]:
        pairs = {(package(name), package(imported)) for name, others in self.imports.items() for imported in others}
        packages = self.packages()
        return {(importer, imported) for importer, imported in pairs if importer != imported and importer in packages}

    def reached(self, names: Iterable[str]) -> set[str]:
        """Return these files, and everything that they import directly or indirectly."""
        waiting = list(names)
        visited: set[str] = set()
        while waiting:
            name = waiting.pop()
            if name not in visited:
                visited.add(name)
                waiting += self.imports.get(name, ())
        return visited


def package(name: str) -> str:
    return ".".join(name.split(".")[:2])


def problems(plugins: pathlib.Path) -> list[str]:
    source = Source(plugins)
    messages = ["%s isn't in LAYERS" % name for name in sorted(source.packages() - set(LAYERS))]
    messages += ["%s is in LAYERS and isn't there" % name for name in sorted(set(LAYERS) - source.packages())]
    messages += ["%s may not import %s" % pair for pair in sorted(source.between_packages()) if LAYERS.get(pair[1], ("unknown",)) >= LAYERS.get(pair[0], ())]
    for name, imports in source.imports.items():
        messages += ["%s imports itself, by way of %s" % (name, other) for other in imports if name in source.reached([other])]
    for folder in sorted({path.parent for name, path in source.files.items() if package(name) in LAYERS and name.count(".") > 1}):
        init = folder / "__init__.py"
        if not init.exists() or init.read_bytes():
            messages.append("%s is missing or not empty" % init.relative_to(plugins))
    sent_to_hosts = source.reached(name for name in source.files if name.startswith("modules."))
    controller_files = {name for name in sent_to_hosts if name.startswith(CONTROLLER)}
    messages += ["a module imports %s, which no host has" % name for name in sorted(controller_files)]
    unused = {name for name in source.files if name.startswith(HOSTS) and not name.endswith(".__init__")} - sent_to_hosts
    messages += ["%s is imported by no module: it belongs to %s" % (name, CONTROLLER) for name in sorted(unused)]
    return messages


def test_packages_import_only_lower_layers() -> None:
    assert problems(ROOT / "plugins") == []


@pytest.fixture
def plugins(tmp_path: pathlib.Path) -> pathlib.Path:
    """A copy of the folder that a test may change."""
    return shutil.copytree(ROOT / "plugins", tmp_path / "plugins", ignore=shutil.ignore_patterns("__pycache__"))


READ = "from %s.module_utils.health.read import observe\n" % BASE


@pytest.mark.parametrize(
    ("file", "text", "words"),
    [
        ("module_utils/model/topology.py", READ, "module_utils.model may not import module_utils.health"),
        ("module_utils/api/etcd.py", "from ..health import read\n", "module_utils.api may not import module_utils.health"),
        ("module_utils/api/etcd.py", "def late():\n    " + READ, "module_utils.api may not import module_utils.health"),
        ("module_utils/service/run.py", "import %s.repair.plan\n" % (BASE + ".module_utils"), "module_utils.service may not import module_utils.repair"),
        (
            "module_utils/health/read.py",
            "from %s.plugin_utils.inventory.plain import plain\n" % BASE,
            "module_utils.health may not import plugin_utils.inventory",
        ),
        ("modules/daemon.py", "from %s.plugin_utils.inventory.plain import plain\n" % BASE, "a module imports plugin_utils.inventory.plain"),
        ("module_utils/health/observation.py", READ, "module_utils.health.observation imports itself"),
        ("module_utils/health/__init__.py", "VERSION = 1\n", "module_utils/health/__init__.py is missing or not empty"),
        ("module_utils/helpers.py", "", "module_utils.helpers isn't in LAYERS"),
        ("module_utils/misc/__init__.py", "", "module_utils.misc isn't in LAYERS"),
        ("module_utils/health/guess.py", "", "module_utils.health.guess is imported by no module"),
    ],
)
def test_a_violation_of_the_layers_is_detected(file: str, text: str, words: str, plugins: pathlib.Path) -> None:
    path = plugins / file
    path.parent.mkdir(exist_ok=True)
    path.write_text((path.read_text(encoding="utf-8") if path.exists() else "") + text, encoding="utf-8")
    assert [problem for problem in problems(plugins) if problem.startswith(words)]


def test_a_package_needs_an_init_file(plugins: pathlib.Path) -> None:
    (plugins / "module_utils" / "health" / "__init__.py").unlink()
    assert problems(plugins) == ["module_utils/health/__init__.py is missing or not empty"]
