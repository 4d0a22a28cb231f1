"""On PYTHONPATH of all programs that tests start: speed up Ansible and log its module executions, one per line, to the file named by HORAE_COUNT.
Each module execution is a round trip to a host, the main cost of
a deployment. Callbacks only see tasks, and an action plugin may run several modules or none.
"""

from __future__ import annotations

import contextlib
import gc
import hashlib
import marshal
import os
import sys

_LOG = os.environ.get("HORAE_COUNT")
_CODE = os.path.join(os.path.dirname(os.path.abspath(__file__)), *[os.pardir] * 3, "build", "code")


def _count(log: str) -> None:
    from ansible.plugins.action import ActionBase

    original = ActionBase._execute_module

    def counted(self, module_name=None, *args, task_vars=None, **kwargs):  # type: ignore[no-untyped-def]
        name = module_name or self._task.action
        host = (task_vars or {}).get("inventory_hostname", "?")
        with open(log, "a", encoding="utf-8") as stream:
            stream.write("%s %s\n" % (host, name))
        return original(self, module_name, *args, task_vars=task_vars, **kwargs)

    ActionBase._execute_module = counted


def _kept(name, make):  # type: ignore[no-untyped-def]
    """Return code compiled by an earlier process, or compile it with `make` and save it."""
    path = os.path.join(_CODE, name)
    with contextlib.suppress(OSError, EOFError, ValueError, TypeError), open(path, "rb") as stream:
        return marshal.load(stream)
    code = make()
    with contextlib.suppress(OSError):
        os.makedirs(_CODE, exist_ok=True)
        with open("%s.%d" % (path, os.getpid()), "wb") as stream:
            marshal.dump(code, stream)
        os.replace(stream.name, path)
    return code


def _cache_collections() -> None:
    """Cache compiled code of collections, as Python does for other modules. Ansible compiles it again in each of its processes."""
    from ansible.utils.collection_loader import _collection_finder

    loader = _collection_finder._AnsibleCollectionPkgLoaderBase
    compiled = loader.get_code

    def get_code(self, fullname):  # type: ignore[no-untyped-def]
        path = self._source_code_path
        if self._compiled_code or not path:
            return compiled(self, fullname)
        state = os.stat(path)
        name = "%s-%d-%d-%s" % (path.strip("/").replace("/", "-")[-200:], state.st_mtime_ns, state.st_size, sys.implementation.cache_tag)
        self._compiled_code = _kept(name, lambda: compiled(self, fullname))
        return self._compiled_code

    loader.get_code = get_code


def _cache_templates() -> None:
    """Cache compiled templates too, which each worker compiles for its task.
    The result depends only on the text and these options, because Ansible uses no optimizer.
    """
    from jinja2 import Environment, __version__

    compiled = Environment.compile
    marks = [mark % kind for kind in ("variable", "block", "comment") for mark in ("%s_start_string", "%s_end_string")]
    marks += ["line_statement_prefix", "line_comment_prefix", "trim_blocks", "lstrip_blocks", "newline_sequence", "keep_trailing_newline", "optimized"]

    def compile_(self, source, *args, **kwargs):  # type: ignore[no-untyped-def]
        if not isinstance(source, str) or args or kwargs or self.optimized:
            return compiled(self, source, *args, **kwargs)
        cache_key = (type(self).__name__, __version__, sys.implementation.cache_tag, [getattr(self, mark) for mark in marks], str(source))
        return _kept("template-" + hashlib.sha1(repr(cache_key).encode("utf-8", "surrogatepass")).hexdigest(), lambda: compiled(self, source))

    Environment.compile = compile_


def _cache_modules() -> None:
    """Cache the modules that are sent to hosts as long as the collection doesn't change. Ansible builds them in each run."""
    from ansible import constants
    from ansible.plugins import action
    from ansible.release import __version__

    original = action.modify_module

    def modify_module(**options):  # type: ignore[no-untyped-def]
        # plugins/modules, and plugins/module_utils next to it.
        folder = os.path.dirname(os.path.realpath(options["module_path"]))
        parts = (folder, os.path.join(os.path.dirname(folder), "module_utils"))
        files = [entry for part in parts for root, _folders, _files in os.walk(part) for entry in os.scandir(root) if entry.name.endswith(".py")]
        states = sorted((file.path, file.stat().st_mtime_ns, file.stat().st_size) for file in files)
        state = hashlib.sha1(repr((__version__, states)).encode()).hexdigest()
        default_tmp = constants.DEFAULT_LOCAL_TMP
        # The folder in which Ansible caches modules during one run.
        constants.DEFAULT_LOCAL_TMP = os.path.join(_CODE, "modules-" + state)
        try:
            return original(**options)
        finally:
            constants.DEFAULT_LOCAL_TMP = default_tmp

    action.modify_module = modify_module


if os.environ.get("LAB_BYTECODE") != "" and any(os.path.basename(word).startswith("ansible") for word in sys.orig_argv[1:3]):
    _cache_collections()
    _cache_templates()
    _cache_modules()
    # Ansible's workers are short-lived forks, and garbage collection makes them copy the parent's memory. Without it a run
    # takes an eighth less processor time.
    gc.disable()
if _LOG:
    _count(_LOG)
