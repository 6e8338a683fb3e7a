"""Sends the program's output and log files to the timeline."""

import io
import logging
import logging.handlers
import sys
from typing import Any

from .patching import replace
from .process import process


class _Timeline(io.BufferedIOBase):
    name = "<timeline>"

    def __init__(self) -> None:
        self._unfinished = b""

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return 2

    def write(self, data: Any) -> int:
        process.on_use()
        lines, _, self._unfinished = (self._unfinished + bytes(data)).rpartition(b"\n")
        if lines:
            process.log(lines.decode(errors="replace"))
        return len(data)

    def flush(self) -> None:
        if self._unfinished:
            self.write(b"\n")


def _open_timeline(handler: object = None) -> io.TextIOWrapper:
    timeline: Any = _Timeline()
    return io.TextIOWrapper(timeline, "utf-8", "backslashreplace", write_through=True)


def install() -> None:
    sys.stdout, sys.stderr = _open_timeline(), _open_timeline()
    replace(sys, __stdout__=sys.stdout, __stderr__=sys.stderr)
    # Thousands of runs must not fill or rotate a real log file.
    replace(logging.FileHandler, _open=_open_timeline)
    replace(logging.handlers.BaseRotatingHandler, emit=logging.FileHandler.emit)
    replace(logging.handlers.WatchedFileHandler, emit=logging.FileHandler.emit)
