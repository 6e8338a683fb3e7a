"""What is heard of a socket that was closed during a cut, once the cut has healed.

Run as root; takes 230 s. Each case has three network namespaces: a client, a router and a server.
The cut begins at 0 s. A case says what happens at which second.
"""
import ctypes, os, socket, struct, subprocess, threading, time

END, CASES = 225, [
    "0 ask, 1 close, 45 heal", "0 ask, 1 close, 60 heal", "0 ask, 30 close, 45 heal",
    "0 ask, 60 heal", "0 ask, 60 heal, 70 close", "0 ask, 120 close, 130 heal",
    "0 close, 45 heal", "0 close, 60 heal", "0 close, 60 heal, 120 tell",
    "0 ask, 1 close, 30 heal, 32 tell", "0 abort, 5 heal", "0 abort, 30 heal, 32 tell",
    "0 ask, 30 heal, 32 tell", "0 ask, 30 heal, 32 ask",
]


def ip(where, *commands):
    for command in commands:
        subprocess.run(["ip", "-n", where, *command.split()], check=True)


def enter(where):
    assert ctypes.CDLL(None).setns(os.open(f"/run/netns/{where}", os.O_RDONLY), 0) == 0


def listen(to, heard):
    try:
        while to.recv(99):
            heard("data")
        heard("FIN")
    except OSError as error:
        heard(error.strerror)


def play(case, near, router, far):
    for net, end in (1, near), (2, far):
        ip(router, f"link add to{net} type veth peer name out netns {end}",
           f"addr add 10.0.{net}.1/24 dev to{net}", f"link set to{net} up")
        ip(end, f"addr add 10.0.{net}.2/24 dev out", "link set out up", f"route add default via 10.0.{net}.1")
    enter(router)
    open("/proc/sys/net/ipv4/ip_forward", "w").write("1")
    enter(far)
    port = socket.create_server(("10.0.2.2", 19000))
    enter(near)
    client, server, log = socket.create_connection(("10.0.2.2", 19000)), port.accept()[0], []
    rules = lambda verb: ip(router, *(f"rule {verb} iif to{net} blackhole" for net in (1, 2)))
    rules("add")
    cut = time.monotonic()
    now = lambda: time.monotonic() - cut
    threading.Thread(target=listen, args=(server, lambda what: log.append(f"{what} {now():.1f} s")), daemon=True).start()
    no_linger = lambda: client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    steps = {"ask": lambda: client.send(b"?"), "tell": lambda: server.send(b"!"), "close": client.close,
             "abort": lambda: (no_linger(), client.close()), "heal": lambda: rules("del"), "end": lambda: 0}
    for at, step in map(str.split, f"{case}, {END} end".split(",")):
        time.sleep(max(0, int(at) - now()))
        steps[step]()
    print(f"{case:34} the server hears: {', '.join(log) or 'nothing'}\n", end="")


def run(number):
    names = [f"{name}{os.getpid()}-{number}" for name in "crs"]
    try:
        for name in names:
            subprocess.run(["ip", "netns", "add", name], check=True)
        play(CASES[number], *names)
    finally:
        for name in names:
            subprocess.run(["ip", "netns", "del", name])


for number in range(len(CASES)):
    threading.Thread(target=run, args=(number,)).start()
