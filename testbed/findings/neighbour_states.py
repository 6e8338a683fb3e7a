"""Times connect() to an unplugged host on the same segment, for each state of its ARP entry.

Run as root: unshare -n python3 neighbour_states.py. It takes three minutes. Each trial has its own
pair of network namespaces. A line gives the case, the entry's state before the first attempt, and
the seconds that two successive attempts took to fail.
"""

import ctypes
import errno
import os
import socket
import subprocess
import threading
import time

LIBC = ctypes.CDLL(None)
CLONE_NEWNET = 0x40000000
SERVER = ("10.0.0.2", 19000)
TRIALS = 5
# Earlier traffic, and the seconds between unplugging the host and connecting to it.
CASES = [
    ("none", 0),
    ("refused", 0),
    ("idle", 0),
    ("idle", 50),
    ("idle", 130),
    ("retransmitting", 10),
    ("retransmitting", 40),
    ("retransmitting", 70),
    ("retransmitting", 130),
    ("abandoned", 70),
]


def ip(command: str) -> str:
    return subprocess.check_output(["ip", *command.split()], text=True)


def attempt() -> str:
    start = time.monotonic()
    with socket.socket() as client:
        error = client.connect_ex(SERVER)
    return f"{time.monotonic() - start:.1f} {errno.errorcode[error]}"


def new_namespace() -> int:
    assert LIBC.unshare(CLONE_NEWNET) == 0
    return os.open("/proc/thread-self/ns/net", os.O_RDONLY)


def trial(traffic: str, wait_s: int) -> None:
    far = new_namespace()
    listener = socket.create_server(("", SERVER[1]))
    near = new_namespace()
    client = socket.socket()
    ip("link set lo up")
    ip(f"link add out up type veth peer in netns /proc/{os.getpid()}/fd/{far}")
    ip("addr add 10.0.0.1/24 dev out")
    assert LIBC.setns(far, 0) == 0
    ip("addr add 10.0.0.2/24 dev in")
    ip("link set in up")
    if traffic == "refused":
        client.connect_ex((SERVER[0], SERVER[1] + 1))
    elif traffic != "none":
        client.connect(SERVER)
        server = listener.accept()[0]
        for _ in range(5):
            client.send(b"?")
            server.send(server.recv(1))
            client.recv(1)
    ip("addr flush dev in")
    assert LIBC.setns(near, 0) == 0
    if traffic in ("retransmitting", "abandoned"):
        client.send(b"?")
    if traffic == "abandoned":
        client.close()
    time.sleep(wait_s)
    state = (ip(f"neigh show {SERVER[0]}").split() or ["NONE"])[-1]
    print(f"{traffic} {wait_s} s: {state}, {attempt()}, {attempt()}\n", end="")


for case in CASES * TRIALS:
    threading.Thread(target=trial, args=case).start()
    time.sleep(0.2)
