# Apache License 2.0 (see LICENSE)
"""Lets hosts keep what they have compiled of Ansible's modules. Else each task compiles some sixty files anew, most of its processor time."""

from __future__ import annotations

import inspect
from typing import Any

from ansible.executor import module_common

DIRECTORY = "/run/ansible-compiled"  # of root alone, and gone with the next start of the host
# In the program that Ansible sends with each module; here it is about to import that from a ZIP archive.
PLACE = "        sys.path.insert(0, modlib_path)\n"
HEAD = "from __future__ import annotations\n"  # what is inserted comes behind it


def keep_compiled(directory: str) -> None:
    """This runs on the host, so it stands for itself. Whoever isn't root compiles as ever: what he could write, root must not run."""
    import _imp
    import importlib.util
    import marshal
    import os
    import tempfile
    import zipimport

    try:
        if os.geteuid() != 0:
            return
        os.makedirs(directory, 0o700, exist_ok=True)
        found = os.lstat(directory)
        if found.st_uid != 0 or found.st_mode & 0o077:
            return
    except OSError:
        return
    version = int.from_bytes(importlib.util.MAGIC_NUMBER, "little")
    compile_source = zipimport._compile_source  # type: ignore[attr-defined]  # private, so not in the stubs

    def compile_once(path: str, source: bytes, *module: str) -> Any:
        name = os.path.join(directory, _imp.source_hash(version, source).hex())
        try:
            with open(name, "rb") as file:
                code = marshal.load(file)  # noqa: S302 only root writes there
            _imp._fix_co_filename(code, path)  # type: ignore[attr-defined]  # private, so not in the stubs
        except (OSError, EOFError, ValueError, TypeError):
            code = compile_source(path, source, *module)  # Python 3.15 also passes the module's name
            try:
                with tempfile.NamedTemporaryFile(dir=directory, delete=False) as temporary:
                    marshal.dump(code, temporary)
                os.replace(temporary.name, name)
            except OSError:
                pass  # a full disk: the next task compiles it again
        return code

    zipimport._compile_source = compile_once  # type: ignore[attr-defined]  # private, so not in the stubs


def keep_on_hosts() -> bool:
    """From now on, for every module that this process or one that it forks sends. False if this Ansible sends another program."""
    program = module_common._ANSIBALLZ_CODE
    if keep_compiled.__name__ in program:
        return True
    if program.count(PLACE) != 1 or HEAD not in program:
        return False
    call = f"        {keep_compiled.__name__}({DIRECTORY!r})\n"
    function = f"{HEAD}\n{inspect.getsource(keep_compiled)}"
    module_common._ANSIBALLZ_CODE = program.replace(HEAD, function, 1).replace(PLACE, call + PLACE)
    return True
