"""When Linux sends again to a host on its own segment that answers nobody, not even ARP.

Run as root in a network of its own: unshare -n python3 silent_neighbour.py. Takes 17 minutes.
Each line is a pair of hosts with one connection: seconds to each copy of a question, and to the end.
"""
import ctypes, os, select, socket, subprocess, threading, time

libc, NEW_NETWORK, PAIRS = ctypes.CDLL(None), 0x40000000, 20


def ip(*commands):
    for command in commands:
        subprocess.run(["ip", *command.split()], check=True)


def play():
    assert libc.unshare(NEW_NETWORK) == 0
    far, door = os.open("/proc/thread-self/ns/net", os.O_RDONLY), socket.create_server(("", 19000))
    assert libc.unshare(NEW_NETWORK) == 0
    client = socket.socket()
    ip("link set lo up", f"link add out up type veth peer in netns /proc/{os.getpid()}/fd/{far}",
       "addr add 10.0.0.1/24 dev out")
    assert libc.setns(far, 0) == 0
    ip("addr add 10.0.0.2/24 dev in", "link set in up")
    client.connect(("10.0.0.2", 19000))
    server = door.accept()[0]
    for _ in range(20):
        client.send(b"?"), server.recv(1), server.send(b"!"), client.recv(1), time.sleep(0.1)
    ip("addr flush dev in")
    asked, copies = time.monotonic(), {}
    client.send(b"?")
    while not select.select([client], [], [], 0.1)[0]:
        retransmits = client.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 8)[2]
        copies.setdefault(retransmits, round(time.monotonic() - asked, 1))
    print(f"{[at for at in copies.values() if at > 5]} {time.monotonic() - asked:.1f}\n", end="")


for _ in range(PAIRS):
    threading.Thread(target=play).start()
