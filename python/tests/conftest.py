import os
import signal
import textwrap
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest
from driver import Driver


@pytest.fixture(autouse=True)
def isolate(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HADR_CACHE_SIZE", "0")
    monkeypatch.delenv("PYTHONHASHSEED", raising=False)


@pytest.fixture
def launch() -> Iterator[Callable[..., Driver]]:
    """Runs source code under `python -m hadr.kazoo`, with options of that command."""

    def kill(driver: Driver) -> None:
        with suppress(ProcessLookupError):
            os.killpg(driver.process.pid, signal.SIGKILL)

    def start(source: str, *options: str) -> Driver:
        Path("script.py").write_text(textwrap.dedent(source))
        driver = Driver([*options, "script.py", "--flag", "value"])
        cleanup.enter_context(driver.process)
        cleanup.callback(kill, driver)
        return driver

    with ExitStack() as cleanup:
        yield start
