"""The allowed imports between the packages of plugins/module_utils and plugins/plugin_utils."""

from __future__ import annotations

import ast
import pathlib
import shutil
from collections.abc import Iterator

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BASE = "ansible_collections.horaedb.cluster.plugins"
HOSTS, CONTROLLER = "module_utils", "plugin_utils"

# From the bottom to the top. A package only imports packages in earlier entries.
ORDER = {
    HOSTS: ("errors", "common model", "api", "records storage", "health", "leadership scheduling", "repair verification service recovery", "procedures firewall"),
    CONTROLLER: ("schema", "render service remote", "inventory", "operation", "artifacts", "preflight", "adopt bundle status"),
}
LAYERS = {"%s.%s" % (side, name): (side, height) for side, entries in ORDER.items() for height, names in enumerate(entries) for name in names.split()}


class Source:
    """The Python files in a `plugins` folder by dotted name, and the imports between them."""

    def __init__(self, plugins: pathlib.Path) -> None:
        self.files = {".".join(path.relative_to(plugins).with_suffix("").parts): path for path in sorted(plugins.rglob("*.py"))}
        self.imports = {name: set(self._imported(name)) for name in self.files}

    def _imported(self, name: str) -> Iterator[str]:
        """Yield the plugin files that a file imports, including imports inside functions."""
        for node in ast.walk(ast.parse(self.files[name].read_text(encoding="utf-8"))):
            if isinstance(node, ast.Import):
                yield from (alias.name[len(BASE) + 1 :] for alias in node.names if alias.name.startswith(BASE + "."))
            elif isinstance(node, ast.ImportFrom):
                above = [BASE, *name.split(".")[: -node.level]] if node.level else []
                absolute = ".".join([*above, *([node.module] if node.module else [])])
                if absolute.startswith(BASE + "."):
                    relative = absolute[len(BASE) + 1 :]
                    yield from ([relative] if relative in self.files else ["%s.%s" % (relative, alias.name) for alias in node.names])

    def packages(self) -> set[str]:
        return {package(name) for name in self.files if name.startswith((HOSTS + ".", CONTROLLER + "."))}

    def between_packages(self) -> set[tuple[str, str]]:
        pairs = {(package(name), package(imported)) for name, others in self.imports.items() for imported in others}
        return {(importer, imported) for importer, imported in pairs if importer != imported and importer in self.packages()}

    def reached(self, starts: str) -> set[str]:
        """Return the files whose names begin with `starts`, and everything that they import directly or indirectly."""
        waiting = [name for name in self.files if name.startswith(starts)]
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
    messages += ["%s imports itself, by way of %s" % (name, other) for name, other in circles(source)]
    for folder in sorted({path.parent for name, path in source.files.items() if package(name) in LAYERS and name.count(".") > 1}):
        init = folder / "__init__.py"
        if not init.exists() or init.read_bytes():
            messages.append("%s is missing or not empty" % init.relative_to(plugins))
    controller_files = {name for name in source.reached("modules.") if name.startswith(CONTROLLER)}
    messages += ["a module imports %s, which no host has" % name for name in sorted(controller_files)]
    unused = {name for name in source.files if name.startswith(HOSTS) and not name.endswith(".__init__")} - source.reached("modules.")
    messages += ["%s is imported by no module: it belongs to %s" % (name, CONTROLLER) for name in sorted(unused)]
    return messages


def circles(source: Source) -> Iterator[tuple[str, str]]:
    for name in source.files:
        for other in source.imports[name]:
            visited, waiting = set(), [other]
            while waiting:
                current = waiting.pop()
                if current == name:
                    yield name, other
                    break
                if current not in visited:
                    visited.add(current)
                    waiting += source.imports.get(current, ())


def test_packages_import_only_lower_layers() -> None:
    assert problems(ROOT / "plugins") == []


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
def test_a_violation_of_the_layers_is_detected(file: str, text: str, words: str, tmp_path: pathlib.Path) -> None:
    copy = tmp_path / "plugins"
    shutil.copytree(ROOT / "plugins", copy, ignore=shutil.ignore_patterns("__pycache__"))
    path = copy / file
    path.parent.mkdir(exist_ok=True)
    path.write_text((path.read_text(encoding="utf-8") if path.exists() else "") + text, encoding="utf-8")
    assert [problem for problem in problems(copy) if problem.startswith(words)]


def test_a_package_needs_an_init_file(tmp_path: pathlib.Path) -> None:
    copy = tmp_path / "plugins"
    shutil.copytree(ROOT / "plugins", copy, ignore=shutil.ignore_patterns("__pycache__"))
    (copy / "module_utils" / "health" / "__init__.py").unlink()
    assert problems(copy) == ["module_utils/health/__init__.py is missing or not empty"]
