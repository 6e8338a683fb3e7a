"""What the readers of an Observer NameNode get: in a promotion, when it is stopped or killed, and
without the state context; and whether it has the log rolled. With the argument `wiped` or `behind`
instead: how a JournalNode that answers "no edits" holds it back.

Needs a built testbed/hdfs (testbed/README.md). Three JournalNodes and three NameNodes, of which nn3
is the observer; failovers are by hand. Who has answered a read is taken from the audit logs.
"""
import json, os, shutil, signal, socket, sys, time, urllib.request
from collections import Counter
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from threading import Thread
from pathlib import Path
sys.path.append(str(Path(__file__).resolve().parents[1] / "hdfs"))
from testbed import WORK, Cluster, Host, wait_port

NAMENODE = "org.apache.hadoop.hdfs.server.namenode.NameNode"
PROVIDERS = "org.apache.hadoop.hdfs.server.namenode.ha"
shutil.rmtree(f"{WORK}/c7", ignore_errors=True)
cluster, threads = Cluster(7, nzk=0), ThreadPoolExecutor(100)
observer = cluster.hosts["nn3"] = Host(cluster, "nn3", 30)
cluster.props = {
    "dfs.ha.namenodes.ns1": "nn1,nn2,nn3",
    "dfs.namenode.rpc-address.ns1.nn3": f"{observer.ip}:8020",
    "dfs.namenode.http-address.ns1.nn3": f"{observer.ip}:9870",
    "dfs.ha.automatic-failover.enabled": "false",
    "dfs.namenode.state.context.enabled": "true",
    "dfs.ha.tail-edits.in-progress": "true",
    "dfs.ha.tail-edits.period": "0ms",
    "dfs.ha.tail-edits.period.backoff-max": "500ms" if sys.argv[1:] else "10s",
    "dfs.ha.log-roll.period": "1h",
}


class Client:
    """A new FileSystem. It asks the NameNodes in the order given, or else in a random one."""

    def __init__(self, order=(), *settings, provider="ObserverRead"):
        settings += (f"dfs.client.failover.proxy.provider.ns1={PROVIDERS}.{provider}ProxyProvider",
                     f"dfs.client.failover.random.order={not order}")
        if order:
            settings += ("dfs.ha.namenodes.ns1=" + ",".join(host.name for host in order),)
        self.lines = socket.create_connection((cluster.cli.ip, 7000), timeout=180).makefile("rw")
        print(*settings, file=self.lines, flush=True)

    def __call__(self, *words):
        print(*words, file=self.lines, flush=True)
        return self.lines.readline().strip()


def start(hosts, *settings):
    for host in hosts:
        own = (f"dfs.ha.namenode.id={host.name}", f"dfs.namenode.name.dir=file://{host.dir}/name",
               f"dfs.namenode.observer.enabled={host is observer}")
        host.start("nn", NAMENODE, [f"-D{setting}" for setting in own + settings])
    for host in hosts:
        wait_port(host.ip, 8020, limit=180)


def logged(host, text, role="nn"):
    return sum(text in line for line in open(f"{host.dir}/{role}.log"))


def answered(path):
    text = f"cmd=getfileinfo\tsrc={path}"
    return {host.name: logged(host, text) for host in cluster.nns + [observer]}


def applied(host):
    bean = "Hadoop:service=NameNode,name=NameNodeInfo"
    url = f"http://{host.ip}:9870/jmx?get={bean}::JournalTransactionInfo"
    info = json.load(urllib.request.urlopen(url))["beans"][0]["JournalTransactionInfo"]
    return int(json.loads(info)["LastAppliedOrWrittenTxId"])


def write(path):
    assert Client(provider="ConfiguredFailover")("write", path) == "acknowledged"


def haadmin(*words):
    assert Client()(*words) == "0"


def promote(host):
    haadmin("-transitionToActive", "--forceactive", host.name)


def signal_journals(number):
    for host in cluster.jns:
        host.sig("jn", number)


def write_after_a_pause(path, active, followers):
    """Followers that have found nothing for 8.2 s do not look for as long again."""
    write(f"/before{path}")
    while any(applied(host) < applied(active) for host in followers):
        time.sleep(0.5)
    time.sleep(9)
    write(path)
    print(f"  acknowledged: {applied(active)}; the followers have", *map(applied, followers))


def read_anew(path, order=()):
    """The outcome, and the highest transaction that any answer has told the client."""
    client = Client(order)
    return f"{client('read', path)} at {client('seen')}"


def slow_promotion(path, old, new, killed):
    fate = "killed" if killed else "demoted"
    print("a promotion that waits for stopped JournalNodes; the active was", fate)
    write_after_a_pause(path, old, [new, observer])
    reads = {"before it": threads.submit(read_anew, path, [observer, old, new])}
    time.sleep(1)
    old.kill("nn") if killed else haadmin("-transitionToStandby", old.name)
    signal_journals(signal.SIGSTOP)
    begun = lambda: logged(new, "Starting services required for active state")
    before, promotion = begun(), threads.submit(promote, new)
    while begun() == before and not promotion.done():
        time.sleep(0.2)
    reads["in it, the observer first"] = threads.submit(read_anew, path, [observer, new, old])
    reads["in it, the new active first"] = threads.submit(read_anew, path, [new, observer, old])
    early = wait(reads.values(), timeout=4).done
    signal_journals(signal.SIGCONT)
    promotion.result()
    reads["after it"] = threads.submit(read_anew, path, [observer, new, old])
    for name, read in reads.items():
        when = "during it" if read in early else "afterwards"
        print(f"  a new client {name}: {read.result()}, {when}")
    print("  answered by", answered(path))


def plain_promotion(path, old, new):
    print("a promotion that nothing slows, with ten new clients a second")
    write_after_a_pause(path, old, [new, observer])
    haadmin("-transitionToStandby", old.name)
    promotion, reads = threads.submit(promote, new), []
    while not promotion.done():
        reads.append(threads.submit(read_anew, path))
        time.sleep(0.1)
    promotion.result()
    print(" ", dict(Counter(read.result() for read in reads)), "answered by", answered(path))


def stopped_observer(active, other):
    print("the observer is stopped")
    hasty = ("ipc.client.rpc-timeout.ms=2000", "dfs.client.failover.sleep.max.millis=500")
    write("/stopped")
    assert Client()("read", "/stopped") == "found"
    reader = Client((), *hasty)
    reader("read", "/earlier")
    print("  before, its reader was answered by", answered("/earlier"))
    observer.sig("nn", signal.SIGSTOP)
    time_outs = lambda: logged(cluster.cli, "interrupted exception on [/" + observer.ip, "client")
    for _ in range(2):
        before = time_outs()
        outcome = reader("read", "/stopped/old")
        print(f"  it reads: {outcome} after {time_outs() - before} time-outs at the observer;",
              "answered by", answered("/stopped/old"))
        print("  it writes:", reader("write", "/stopped/written"))
    outcome = Client([observer, active, other], *hasty)("read", "/stopped/written")
    print(f"  a new client reads: {outcome}; answered by", answered("/stopped/written"))
    observer.sig("nn", signal.SIGCONT)


def killed_observer():
    print("the observer is killed after 20 of 40 reads")
    write("/killed")
    reader = Client()
    outcomes = [reader("read", "/killed") for _ in range(20)]
    observer.kill("nn")
    outcomes += [reader("read", "/killed") for _ in range(20)]
    print(" ", dict(Counter(outcomes)), "answered by", answered("/killed"))


def rolls(active):
    print("no standby is alive, and the observer starts with dfs.ha.log-roll.period = 3s")
    count = lambda: tuple(logged(active, f"Roll Edit Log from {ip}") for ip in ("", observer.ip))
    print("  so far %d rolls, %d of them for the observer" % count())
    start([observer], "dfs.ha.log-roll.period=3s")
    for number in range(15):
        write(f"/rolls/{number}")
        time.sleep(1)
    print("  15 writes later %d rolls, %d of them for the observer" % count())


def reads_after_writes(folder, active, other):
    """By a new client, by the writer itself, and by a new client that knows of no observers."""
    order = [observer, active, other]
    own = Client(order)
    for name, writes, reader in (
        ("new", write, lambda: Client(order)),
        ("own", lambda path: own("write", path), lambda: own),
        ("plain", write, lambda: Client(order, provider="ConfiguredFailover")),
    ):
        outcomes = Counter()
        for number in range(20):
            writes(f"{folder}/{name}/{number}")
            outcomes[reader()("read", f"{folder}/{name}/{number}")] += 1
        print(f"  {name}:", dict(outcomes), "answered by", answered(f"{folder}/{name}/"))


def readers(active, other):
    print("with the state context, each write is read at once")
    reads_after_writes("/on", active, other)
    for number in range(5):
        plain_promotion(f"/plain{number}", active, other)
        active, other = other, active
    for killed in False, True:
        slow_promotion(f"/slow{killed}", active, other, killed)
        active, other = other, active
    stopped_observer(active, other)
    killed_observer()
    rolls(active)
    active.kill("nn"), observer.kill("nn")
    start([active, observer], "dfs.namenode.state.context.enabled=false")
    promote(active)
    print("without the state context, each write is read at once")
    write("/off")
    while applied(observer) < applied(active):
        time.sleep(0.5)
    reads_after_writes("/off", active, other)


def restart_journal(host, wiped=False):
    host.kill("jn")
    if wiped:
        shutil.rmtree(f"{host.dir}/journal")
    cluster.jn(host)
    wait_port(host.ip, 8485, limit=180)
    time.sleep(4)  # until it has scanned its storage, it is the slowest to answer


def relay(journal, delay):
    """An address at which the JournalNode answers late."""
    server = socket.create_server((f"10.77.{cluster.k}.254", 8485))
    spawn = lambda *call: Thread(target=call[0], args=call[1:], daemon=True).start()

    def copy(source, sink, pause):
        with suppress(OSError), sink:
            while data := source.recv(65536):
                time.sleep(pause)
                sink.sendall(data)

    def accept():
        while True:
            near, far = server.accept()[0], socket.create_connection((journal.ip, 8485))
            spawn(copy, near, far, 0), spawn(copy, far, near, delay)

    spawn(accept)
    return "%s:%d" % server.getsockname()


def roll():
    assert Client(provider="ConfiguredFailover")("roll").isdigit()


def watch(what, read, active, seconds):
    """Waits for a read at the observer, and says how far that has come."""
    fallbacks = lambda: logged(observer, "falling back to streaming")
    begun, before = time.time(), fallbacks()
    outcome = read.result() if wait([read], timeout=seconds).done else "hangs"
    print(f"  {what}: {outcome} after {time.time() - begun:.1f} s; the observer has",
          f"{applied(observer)} of {applied(active)}, and fell back {fallbacks() - before} times")


def wiped(old, new):
    print("jn3 is wiped, jn1 and the observer are restarted; no segment has been finalized yet")
    jn1, _, jn3 = cluster.jns
    write("/first")
    watch("before", threads.submit(read_anew, "/first", [observer, old, new]), old, 20)
    old.kill("nn"), observer.kill("nn")  # the active would end itself at its next write
    restart_journal(jn3, wiped=True), restart_journal(jn1)
    start([observer])
    promote(new)
    write("/wiped")
    read = threads.submit(read_anew, "/wiped", [observer, new, old])
    watch("after a promotion", read, new, 20)
    for _ in range(2):
        roll()
        watch("after a roll", read, new, 15)
    print("  the active says:", Client(provider="ConfiguredFailover")("read", "/wiped"))
    jn3.kill("jn")
    watch("jn3 is killed", read, new, 40)
    print("  answered by", answered("/wiped"))


def behind(active, other):
    jn1, jn2, jn3 = cluster.jns
    reading = lambda path: threads.submit(read_anew, path, [observer, active, other])
    print("jn2 answers the observer 50 ms late; jn3 is restarted while nothing is written")
    far = f"{jn1.ip}:8485;{relay(jn2, 0.05)};{jn3.ip}:8485"
    observer.kill("nn")
    start([observer], f"dfs.namenode.shared.edits.dir=qjournal://{far}/ns1")
    write("/level")
    watch("before the restart", reading("/level"), active, 20)
    restart_journal(jn3)
    write("/slow")
    read = reading("/slow")
    watch("after it", read, active, 30)
    roll()
    watch("after a roll", read, active, 30)
    print("jn3 is restarted again; jn2 is stopped after a write, before the observer has asked")
    write("/level/again")
    watch("before the restart", reading("/level/again"), active, 20)
    restart_journal(jn3)
    observer.sig("nn", signal.SIGSTOP)
    writer = Client([active, other], provider="ConfiguredFailover")
    assert writer("write", "/stopped") == "acknowledged"
    jn2.sig("jn", signal.SIGSTOP), observer.sig("nn", signal.SIGCONT)
    read = reading("/stopped")
    watch("after it", read, active, 25)
    jn2.sig("jn", signal.SIGCONT)
    watch("jn2 goes on, late as before", read, active, 10)
    roll()
    watch("after a roll", read, active, 30)
    print("  answered by", answered("/slow"), answered("/stopped"))


experiment = {"": readers, "wiped": wiped, "behind": behind}["".join(sys.argv[1:])]
cluster.unnet(), cluster.net(), cluster.write_conf()
try:
    active, other = cluster.nns
    for host in cluster.jns:
        cluster.jn(host)
    cluster.cli.start("client", str(Path(__file__).resolve().with_name("ObserverClient.java")))
    for host in cluster.jns:
        wait_port(host.ip, 8485, limit=180)
    active.start("format", NAMENODE, ["-format", "-nonInteractive"], wait=True)
    for host in other, observer:
        shutil.copytree(f"{active.dir}/name", f"{host.dir}/name")
    start([active, other, observer])
    promote(active)
    experiment(active, other)
finally:
    cluster.down(), cluster.unnet()
