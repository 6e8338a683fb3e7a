"""Measures failovers of etcd and the Kubernetes control plane, for `hadr validate`.

Needs root, iproute2, openssl and conda-forge's etcd and kubernetes-server. A series takes up to 15
minutes and appends to OUT/SCENARIO.jsonl:

    unshare --net python3 measure.py {etcd,api,lease,node} --programs ENV/bin --out OUT
"""

import argparse
import base64
import json
import random
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import UTC, datetime
from itertools import pairwise
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from cluster import Client, Cluster, Daemon, wait_for
from namespaces import exit_on_sigterm, is_isolated

Row = dict[str, object]
Series = Iterator[tuple[str, Row]]
CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
ETCD_EVENTS = {
    "etcd/lost-leader": "is starting a new election",
    "etcd/leads": "became leader",
}


def moments(daemons: list[Daemon], onset: float, events: dict[str, str]) -> Row:
    return {
        name: min(
            (at for it in daemons for at in it.logged(text, onset)), default="never"
        )
        for name, text in events.items()
    }


def fail_etcd_leader(
    cluster: Cluster,
    fault: tuple[str, int],
    writers: list[Callable[[str], object]],
    pace: float,
    stored: Callable[[], set[str]],
) -> Row:
    """Injects a fault of the given kind and duration while each writer runs in a closed loop."""
    acknowledged: dict[str, float] = {}
    done = threading.Event()

    def loop(write: Callable[[str], object]) -> None:
        due = time.monotonic() + random.uniform(0, pace)
        while not done.wait(max(0, due - time.monotonic())):
            due, key = time.monotonic() + pace, f"k{random.getrandbits(64)}"
            if write(key):
                acknowledged[key] = time.monotonic()

    (kind, seconds), leader = fault, cluster.etcd_leader()
    threads = [threading.Thread(target=loop, args=[it], daemon=True) for it in writers]
    for thread in threads:
        thread.start()
    time.sleep(random.uniform(3, 4))
    with leader.fault(kind) as onset:
        time.sleep(seconds)
    has_moved = cluster.etcd_leader() is not leader
    done.set()
    for thread in threads:
        thread.join()
    times = sorted(acknowledged.values())
    stepped_down = {"etcd/stepped-down": "became follower"} if kind != "kill" else {}
    return {
        "outage_s": round(max(b - a for a, b in pairwise(times) if b > onset), 3),
        "moments": moments(cluster.members, onset, ETCD_EVENTS)
        | moments([leader], onset, stepped_down),
        "outcomes": {
            "recovered": times[-1] > onset + seconds - 1,
            "moved": has_moved,
            "lost": not stored() >= acknowledged.keys(),
        },
    }


def etcd(cluster: Cluster, trials: int) -> Series:
    def writer(client: Client) -> Callable[[str], object]:
        return lambda key: client.call(
            "POST", "/v3/kv/put", {"key": base64.b64encode(key.encode()).decode()}
        )

    def stored() -> set[str]:
        found = Client(1).call(
            "POST", "/v3/kv/range", {"key": "AA==", "range_end": "AA=="}
        )
        return {base64.b64decode(item["key"]).decode() for item in found["kvs"]}

    for kind in ["kill", "pause", "partition"] * trials:
        writers = [writer(Client(host)) for host in (1, 2, 3)]
        yield (
            f"etcd-leader-{kind}",
            fail_etcd_leader(cluster, (kind, 9), writers, 0.1, stored),
        )


def api(cluster: Cluster, trials: int) -> Series:
    cluster.add_apiserver()
    client = cluster.api()

    def write(key: str) -> object:
        return client.call("POST", CONFIG_MAPS, {"metadata": {"name": key}})

    def stored() -> set[str]:
        return {
            item["metadata"]["name"]
            for item in client.call("GET", CONFIG_MAPS)["items"]
        }

    for fault in [("kill", 12), ("pause", 55), ("partition", 25)] * trials:
        time.sleep(12)  # The API server must have reconnected to all members.
        yield (
            f"kube-etcd-{fault[0]}",
            fail_etcd_leader(cluster, fault, [write], 0.25, stored),
        )


def lease(cluster: Cluster, trials: int) -> Series:
    cluster.add_apiserver()
    pair = [cluster.add_controller_manager(host) for host in (5, 6)]
    acquired, lost = "successfully acquired lease", "failed to renew lease"
    for kind in ["kill", "pause", "partition"] * trials:
        wait_for(
            lambda: all(it.logged("attempting to acquire", it.started) for it in pair)
        )
        time.sleep(random.uniform(5, 9))
        [leader] = [it for it in pair if it.logged(acquired, it.started)]
        with leader.fault(kind) as onset:
            time.sleep(25)
        time.sleep(13 if kind == "pause" else 0)
        events = {"kube/lease-acquired": acquired}
        events |= {"kube/lease-lost": lost} if kind != "kill" else {}
        has_exited = leader.process.poll() is not None
        outcomes = {"exited/kube-controller-manager": has_exited}
        yield (
            f"kube-lease-{kind}",
            {"moments": moments(pair, onset, events), "outcomes": outcomes},
        )
        if has_exited:
            leader.start()


def act_as_kubelet(client: Client, name: str, seconds: float) -> float:
    """Registers a node with one pod and renews its lease for a while. Returns when it stopped."""
    leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
    named = {"metadata": {"name": name}}
    ready = {"conditions": [{"type": "Ready", "status": "True"}]}
    client.call("POST", "/api/v1/nodes", {**named, "status": ready})
    spec = {"nodeName": name, "containers": [{"name": "c", "image": "none"}]}
    client.call("POST", "/api/v1/namespaces/default/pods", {**named, "spec": spec})
    held = client.call("POST", leases, named)
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        held["spec"] = {
            "renewTime": datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        }
        held = client.call("PUT", f"{leases}/{name}", held) or held
        time.sleep(max(0, min(random.uniform(10, 10.4), end - time.monotonic())))
    return end


def node(cluster: Cluster, trials: int) -> Series:
    cluster.add_apiserver()
    cluster.add_controller_manager(5)
    # With most nodes healthy and the failures far apart, no eviction is rate-limited.
    for nth in range(trials + 1):
        arguments = [cluster.api(), f"healthy{nth}", 3600]
        threading.Thread(target=act_as_kubelet, args=arguments, daemon=True).start()

    def trial(nth: int) -> tuple[str, Row]:
        time.sleep(30 * nth + random.uniform(0, 5))
        client, name, seen = cluster.api(), f"node{nth}", {}
        onset = act_as_kubelet(client, name, random.uniform(20, 30))
        for event, path, text, idle in [
            ("kube/node-not-ready", "nodes", "NodeStatusUnknown", 30),
            ("kube/node-tainted", "nodes", "NoExecute", 0),
            ("kube/pod-evicted", "namespaces/default/pods", "deletionTimestamp", 280),
        ]:
            time.sleep(idle)
            while text not in str(client.call("GET", f"/api/v1/{path}/{name}")):
                if time.monotonic() > onset + 420:
                    raise TimeoutError(f"{event} did not happen")
                time.sleep(0.25)
            seen[event] = round(time.monotonic() - onset, 2)
        return "kube-node-silent", {"moments": seen}

    yield from ThreadPoolExecutor(trials).map(trial, range(trials))


def main() -> None:
    series = {"etcd": etcd, "api": api, "lease": lease, "node": node}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("series", choices=series)
    parser.add_argument("--programs", type=Path, required=True)
    parser.add_argument("--out", type=Path, required=True)
    parser.add_argument("--trials", type=int, default=5)
    options = parser.parse_args()
    if not is_isolated():
        parser.error("this network namespace has routes; run under `unshare --net`")
    exit_on_sigterm()
    with ExitStack() as stack:
        # In memory, so that other users of the disk do not cause elections.
        work = Path(stack.enter_context(tempfile.TemporaryDirectory(dir="/dev/shm")))
        cluster = Cluster(options.programs, work, stack)
        for scenario, row in series[options.series](cluster, options.trials):
            with (options.out / f"{scenario}.jsonl").open("a") as out:
                out.write(json.dumps(row) + "\n")


if __name__ == "__main__":
    main()
