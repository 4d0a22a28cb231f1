"""Cache the bytecode of Ansible's module archives. Runs at each start of Python on the test hosts.

Compiling takes two thirds of a module's processor time. If the cache folder is missing, as on the demo's hosts, nothing is cached.
"""

from __future__ import annotations

import os
import sys

FOLDER = "/var/cache/horaedb-lab"


def keep(folder: str = FOLDER) -> None:
    import contextlib
    import hashlib
    import marshal
    import zipimport
    from types import CodeType

    # Python only has a private hook for this, since 3.8.
    functions = vars(zipimport)
    compile_source = functions["_compile_source"]

    def kept(path: str, source: bytes) -> CodeType:
        name = os.path.join(folder, "%s-%s-%s" % (os.path.basename(path), hashlib.sha256(source).hexdigest(), sys.implementation.cache_tag))
        with contextlib.suppress(OSError, EOFError, ValueError, TypeError), open(name, "rb") as stream:
            code: CodeType = marshal.load(stream)
            return code
        code = compile_source(path, source)
        with contextlib.suppress(OSError):
            with open("%s.%d" % (name, os.getpid()), "wb") as part:
                marshal.dump(code, part)
            os.replace(part.name, name)
        return code

    functions["_compile_source"] = kept


if os.path.isdir(FOLDER) and os.access(FOLDER, os.W_OK):
    keep()
