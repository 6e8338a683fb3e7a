"""Runs the commands and files of docs/guides/fuzz-your-code.md."""

import re
import shlex
import subprocess
import sys
from pathlib import Path

import hadr.testing

GUIDE = (Path(__file__).parents[2] / "docs/guides/fuzz-your-code.md").read_text()


def blocks(language: str) -> list[str]:
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```", GUIDE.replace("\\\n", ""))


def test_commands_work() -> None:
    for block in blocks("python"):
        Path(block.splitlines()[0].removeprefix("# ")).write_text(block)
    # This environment stands in for the guide's. Under packaging/test, it is the installed wheel.
    Path("env/bin").mkdir(parents=True)
    for name, target in [("python", sys.executable), ("hadr", hadr.testing.binary())]:
        Path("env/bin", name).write_text(f'#!/bin/sh\nexec {shlex.quote(target)} "$@"\n')
        Path("env/bin", name).chmod(0o755)

    fuzz, replay, test = (
        subprocess.run(line, shell=True, capture_output=True, text=True, check=False)
        for line in "".join(blocks("sh")).splitlines()
        if line.startswith(("env/bin/hadr", "env/bin/python"))
    )
    (symptom,) = blocks("text")
    assert (fuzz.returncode, replay.returncode) == (1, 1), fuzz.stderr + replay.stderr
    assert re.search(re.sub(r"ctl\d", r"ctl\\d", symptom.strip()), fuzz.stdout)
    assert re.search(r"at controller.py:\d+ in lead", fuzz.stdout), fuzz.stdout
    assert "is violated; digests match" in replay.stdout
    assert test.returncode == 0, test.stdout
