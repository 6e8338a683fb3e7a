"""When Linux acknowledges a question that is not answered, and when it asks again.

Run as root in a network of its own: unshare -n python3 retransmission.py. Takes 17 minutes.
Prints the least, the median and the most of 40 connections.
"""
import fcntl, random, socket, statistics, subprocess, termios, time
from concurrent.futures import ThreadPoolExecutor

CONNECTIONS = 40


def talk(port, questions, answer_s=0):
    """A client and its server, behind so many questions."""
    time.sleep(random.uniform(0, 5))
    with socket.create_server(("127.0.0.1", port)) as door:
        client, server = socket.create_connection(door.getsockname()), door.accept()[0]
    for _ in range(questions):
        client.send(b"?"), server.recv(1), time.sleep(answer_s), server.send(b"!"), client.recv(1)
    return client, server


def acknowledged_ms(questions, answer_s, idle_s, size):
    client, server = talk(0, questions, answer_s)
    time.sleep(idle_s)
    asked = time.monotonic()
    client.send(b"?" * size), server.recv(size)
    while any(fcntl.ioctl(client, termios.TIOCOUTQ, bytes(4))):
        time.sleep(0.001)
    return 1000 * (time.monotonic() - asked)


def sent_again_s(port):
    """Seconds from a question that is lost to each copy of it, and to the client's error."""
    client, _server = talk(port, 20)
    time.sleep(random.uniform(1, 30))
    sh(f"iptables -w -A INPUT -p tcp --dport {port} -j DROP")
    sent[port] = []
    client.send(b"?")
    try:
        client.recv(1)
    except TimeoutError:
        return [at - sent[port][0] for at in sent[port][1:] + [time.monotonic()]]


def sh(command):
    subprocess.run(command.split(), check=True)


def tell(what, values):
    print(f"{what:52}", *(f"{of(values):9.3f}" for of in (min, statistics.median, max)), flush=True)


sh("ip link set lo up mtu 1500")
pool, sent = ThreadPoolExecutor(CONNECTIONS), {}
for what, case in {"the first question": (0, 0, 0, 300), "the second": (1, 0, 0, 300),
                   "the 21st": (20, 0, 0, 300), "after 3 s of rest": (20, 0, 3, 300),
                   "after answers that took 100 ms": (3, 0.1, 0, 300),
                   "after 20 of those": (20, 0.1, 0, 300),
                   "of 1,000 bytes": (20, 0, 0, 1000), "of 4,000 bytes": (20, 0, 0, 4000)}.items():
    tell(f"acknowledged, ms: {what}", list(pool.map(lambda _: acknowledged_ms(*case), range(CONNECTIONS))))
wire = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(0x800))
wire.settimeout(1)
clients = [pool.submit(sent_again_s, 19000 + number) for number in range(CONNECTIONS)]
while not all(client.done() for client in clients):
    try:
        sent.get(int.from_bytes(wire.recv(99)[22:24], "big"), []).append(time.monotonic())
    except TimeoutError:
        pass
for number, values in enumerate(zip(*(client.result()[:-1] for client in clients)), 1):
    tell(f"sent again, s: {number}", values)
tell("given up, s", [client.result()[-1] for client in clients])
