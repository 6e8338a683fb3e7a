"""Programs under the real binary."""

import shlex
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

import hadr.testing


def run(scenario: str, source: str) -> subprocess.CompletedProcess[str]:
    Path("script.py").write_text(textwrap.dedent(source))
    program = f"controller={shlex.quote(sys.executable)} -m hadr.kazoo script.py"
    command = [hadr.testing.binary(), "run", scenario, "--details", "--program", program]
    command += ["--set", "run.horizon=1m"]
    return subprocess.run(command, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("example", ["ignores_lost_session", "checks_then_acts"])
def test_finds_and_minimizes_the_unsafe_examples(example: str) -> None:
    with pytest.raises(AssertionError, match=r"(?s)found a violation.*log/fenced-copy.*minimized"):
        hadr.testing.fuzz("-m", f"hadr.examples.{example}")
    assert len(list(Path("findings").glob("log-fenced-copy-*.toml"))) == 1


def test_passes_the_fenced_example() -> None:
    hadr.testing.fuzz("-m", "hadr.examples.fencing_token", runs=128)
    assert not list(Path().glob("findings/*.toml"))


def test_passes_a_controller_that_records_its_terms() -> None:
    source = """
        import hadr
        from hadr.examples import fencing_token
        fencing_token.lead = hadr.leading()(fencing_token.lead)
        fencing_token.main()
    """
    Path("script.py").write_text(textwrap.dedent(source))
    hadr.testing.fuzz("script.py", runs=64)
    assert not list(Path().glob("findings/*.toml"))


def test_the_helper_shows_a_traceback() -> None:
    Path("script.py").write_text("1 / 0")
    with pytest.raises(AssertionError, match=r"(?s)hadr fuzz failed.*ZeroDivisionError"):
        hadr.testing.fuzz("script.py", runs=16)


def test_listeners_and_watchers_run_in_order() -> None:
    source = """
        import socket, time
        from kazoo.client import KazooClient
        zk, calls = KazooClient("zk.invalid:2181"), []
        functions = [lambda _, n=n: calls.append(n) for n in range(8)][::-1]
        for function in functions:
            zk.add_listener(function)
        zk.start()
        for function in functions:
            zk.exists(socket.gethostname(), function)
        zk.create(socket.gethostname())
        time.sleep(1)
        print(*calls, sep="")
        time.sleep(3600)
    """
    assert "log: 7654321076543210" in run("builtin/fuzz/external.toml", source).stdout


def test_refuses_to_compute_with_node_times() -> None:
    source = """
        import time
        from kazoo.client import KazooClient
        zk = KazooClient()
        zk.start()
        print(time.time() - zk.exists("/").last_modified)
    """
    result = run("builtin/fuzz/external.toml", source)
    assert result.returncode == 2
    assert "does not support a node's `ctime` and `mtime`" in result.stderr


def test_manages_namenodes() -> None:
    source = """
        import time
        import hadr
        me = hadr.about()
        if me.local_namenode == me.namenodes[0]:
            while not hadr.namenode(me.local_namenode, "get-service-status").ready:
                time.sleep(1)
            print("fenced:", hadr.fence(me.namenodes[1]))
            with hadr.leading():
                print("error:", hadr.namenode(me.local_namenode, "transition-to-active").error)
                print("state:", hadr.namenode(me.local_namenode, "get-service-status").state)
                time.sleep(3600)
        time.sleep(3600)
    """
    output = run("builtin/fuzz/external-hdfs.toml", source).stdout
    for line in ["fenced: True", "error: None", "state: active"]:
        assert f"log: {line}" in output
