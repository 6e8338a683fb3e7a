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
    """Reports the modules whose import ends before anything of an incarnation is used."""
    known, random_state = set(sys.modules), random.getstate()

    def finish() -> NoReturn:
        if random.getstate() == random_state:
            new = [module for module in list(sys.modules) if module not in known]
            # Importing a module also imports the packages above it.
            unfinished = {module.partition(".")[0] for module in new if _is_importing(module)}
            safe = [module for module in new if module.partition(".")[0] not in unfinished]
            with open(report, "w", encoding="utf-8") as file:
                file.write("\n".join(safe))
        real_exit(0)

    process.on_use = finish
    # The incarnation repeats a failed import, and reports it with the script's traceback.
    with suppress(BaseException):
        importlib.import_module(name)
    finish()


def _shareable_modules(name: str) -> list[str]:
    reader, writer = os.pipe()
    with guard.Suspended():
        child = os.fork()
    if child == 0:
        _import_on_trial(name, writer)
    os.close(writer)
    with open(reader, encoding="utf-8") as file:
        modules = file.read().split()
    os.waitpid(child, 0)
    return modules


def preload(names: list[str]) -> None:
    for name in names:
        parent, _, attribute = name.rpartition(".")
        if name in sys.modules or (parent and hasattr(sys.modules.get(parent), attribute)):
            continue
        is_standard = name.partition(".")[0] in sys.stdlib_module_names
        modules = [name] if is_standard else _shareable_modules(name)
        # The last to finish comes first, so that circular imports resolve in their usual order.
        for module in reversed(modules):
            with suppress(ImportError):
                importlib.import_module(module)
