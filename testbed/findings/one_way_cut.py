"""What Linux's TCP delivers while only its acknowledgements are lost.

Run as root. A sender, a router and a receiver get a network namespace each; the router drops what
the receiver sends. Argument: the seconds that the cut lasts (1000 shows TCP giving up).
"""
import ctypes, os, socket, subprocess, sys, threading, time

CUT, GAPS = float(sys.argv[1]), [0.001, 0.01, 0.05, 0.1, 0.3, 0.5, 1, 3]
SENDER, ROUTER, RECEIVER = (f"{name}{os.getpid()}" for name in "srt")


def ip(where, *commands):
    for command in commands:
        subprocess.run(["ip", "-n", where, *command.split()], check=True)


def enter(where):
    assert ctypes.CDLL(None).setns(os.open(f"/run/netns/{where}", os.O_RDONLY), 0) == 0


def send(out, gap, ended):
    try:
        while True:
            out.sendall(b"%19.6f\n" % time.monotonic())
            time.sleep(gap)
    except OSError:
        ended.append(time.monotonic())


def receive(into, heard):
    for line in into.makefile():
        heard.append((float(line), time.monotonic()))


try:
    for name in SENDER, ROUTER, RECEIVER:
        subprocess.run(["ip", "netns", "add", name], check=True)
    for net, end in (1, SENDER), (2, RECEIVER):
        ip(ROUTER, f"link add to{net} type veth peer name out netns {end}",
           f"addr add 10.0.{net}.1/24 dev to{net}", f"link set to{net} up")
        ip(end, f"addr add 10.0.{net}.2/24 dev out", "link set out up", f"route add default via 10.0.{net}.1")
    enter(ROUTER)
    open("/proc/sys/net/ipv4/ip_forward", "w").write("1")
    enter(RECEIVER)
    server = socket.create_server(("10.0.2.2", 19000))
    enter(SENDER)
    streams = [(gap, [], []) for gap in GAPS]
    for gap, heard, ended in streams:
        out = socket.create_connection(("10.0.2.2", 19000))
        out.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        threading.Thread(target=send, args=(out, gap, ended), daemon=True).start()
        threading.Thread(target=receive, args=(server.accept()[0], heard), daemon=True).start()
    time.sleep(7.02)
    ip(ROUTER, "rule add iif to2 blackhole")
    cut = time.monotonic()
    time.sleep(CUT)
    ip(ROUTER, "rule del iif to2 blackhole")
    healed = time.monotonic()
    time.sleep(min(CUT, 120) + 4)
    for gap, heard, ended in streams:
        through = [sent for sent, at in heard if cut < sent and at < healed]
        later = [at for _, at in heard if healed < at]
        end = f"given up {ended[0] - through[0]:.0f} s" if ended else f"goes on {later[0] - through[0]:.1f} s"
        print(f"each {gap:5} s: {len(through):3} arrive, in {through[-1] - through[0]:.2f} s; {end} after the first")
finally:
    for name in SENDER, ROUTER, RECEIVER:
        subprocess.run(["ip", "netns", "del", name])
