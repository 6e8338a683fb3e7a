"""Says where the program's threads wait, in answer to the input `inspect`."""

import os
import sys
import traceback
from collections.abc import Iterator
from types import FrameType

from .process import is_own_file
from .threads import suspended_threads

_FRAMES_MAX = 6


def _is_plumbing(frame: FrameType) -> bool:
    """Every wait ends in such frames, and an idle worker has no others."""
    module = str(frame.f_globals.get("__name__"))
    is_standard = module != "__main__" and module.partition(".")[0] in sys.stdlib_module_names
    return (
        is_standard or module.startswith("kazoo.handlers") or is_own_file(frame.f_code.co_filename)
    )


def location(frame: FrameType) -> str:
    """The file within its package, and the line."""
    path = frame.f_code.co_filename
    roots = [root + os.sep for root in sys.path if root and path.startswith(root + os.sep)]
    return f"{path.removeprefix(max(roots, key=len, default=''))}:{frame.f_lineno}"


def lines() -> Iterator[str]:
    for name, innermost in suspended_threads():
        frames = [frame for frame, _ in traceback.walk_stack(innermost) if not _is_plumbing(frame)]
        described = [f"  at {location(frame)} in {frame.f_code.co_name}" for frame in frames]
        if len(described) > _FRAMES_MAX:
            # The outermost frames are the program's own.
            described[_FRAMES_MAX // 2 : -_FRAMES_MAX // 2] = ["  ..."]
        if described:
            yield name
            yield from described
