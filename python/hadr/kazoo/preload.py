"""Imports the script's modules before the first fork, so that no incarnation pays for them.

A module that reads its host name, the time or a random number during its import must not be
shared: all controllers would get the same value. A trial import in a child process detects that.
"""

import importlib
import os
import random
import sys
from contextlib import suppress
from typing import NoReturn

from . import guard
from .process import process, real_exit


def _is_importing(name: str) -> bool:
    spec = getattr(sys.modules.get(name), "__spec__", None)
    return bool(getattr(spec, "_initializing", False))


def _import_on_trial(name: str, report: int) -> NoReturn:
    """Exits with 0 if the module can be shared. Otherwise lists the packages that it had loaded."""
    known, random_state = set(sys.modules), random.getstate()

    def give_up() -> NoReturn:
        new = [module for module in list(sys.modules) if module not in known and "." not in module]
        with open(report, "w", encoding="utf-8") as file:
            file.write(" ".join(module for module in new if not _is_importing(module)))
        real_exit(1)

    process.on_use = give_up
    # The incarnation repeats a failed import, and reports it with the script's traceback.
    with suppress(BaseException):
        importlib.import_module(name)
        if random.getstate() == random_state:
            real_exit(0)
    give_up()


def _try_import(name: str) -> list[str]:
    """Imports the module if it can be shared, or else returns other modules that it needs."""
    if name in sys.modules:
        return []
    if name.partition(".")[0] not in sys.stdlib_module_names:
        reader, writer = os.pipe()
        with guard.Suspended():
            child = os.fork()
        if child == 0:
            _import_on_trial(name, writer)
        os.close(writer)
        with open(reader, encoding="utf-8") as file:
            needed = file.read().split()
        if os.waitpid(child, 0)[1] != 0:
            return [module for module in needed if module != name]
    with suppress(ImportError):
        importlib.import_module(name)
    return []


def preload(names: list[str]) -> None:
    for name in names:
        parent, _, attribute = name.rpartition(".")
        if not hasattr(sys.modules.get(parent), attribute):
            # The outermost import ends last, and brings most of the others with it.
            for dependency in reversed(_try_import(name)):
                _try_import(dependency)
