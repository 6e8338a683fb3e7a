"""Runs etcd and Kubernetes daemons, each in a network namespace on a private bridge."""

import http.client
import json
import secrets
import signal
import ssl
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from namespaces import Host, Network

API_HOST = 4


def run(command: str) -> None:
    subprocess.run(command.split(), check=True, capture_output=True)


def address(host: int) -> str:
    return f"10.84.0.{host}"


def wait_for(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("the cluster did not become healthy within 120 s")
        time.sleep(0.3)


class Client:
    """One HTTP connection: to the API server if there is a token, and otherwise to etcd."""

    def __init__(self, host: int, token: str = "") -> None:
        self.headers = {"Content-Type": "application/json"}
        self.connection = http.client.HTTPConnection(address(host), 2379, timeout=20)
        if token:
            self.headers["Authorization"] = f"Bearer {token}"
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            tls.check_hostname, tls.verify_mode = (
                False,
                ssl.CERT_NONE,
            )  # It is self-signed.
            self.connection = http.client.HTTPSConnection(
                address(host), 6443, timeout=60, context=tls
            )

    def call(self, method: str, path: str, body: object = None) -> dict[str, Any]:
        """Returns the response, which is empty after any failure."""
        try:
            text = None if body is None else json.dumps(body).encode()
            self.connection.request(method, path, text, self.headers)
            response = self.connection.getresponse()
            data = response.read()
            return dict(json.loads(data)) if response.status < 300 else {}
        except (OSError, http.client.HTTPException):
            self.connection.close()
            return {}


class Daemon:
    def __init__(self, network: Network, host: Host, command: list[str]) -> None:
        self.network, self.host, self.command = network, host, command
        self.log: list[tuple[float, str]] = []
        self.start()

    def start(self) -> None:
        self.started = time.monotonic()
        self.process = subprocess.Popen(
            self.host.command(*self.command), stderr=subprocess.PIPE, text=True
        )
        threading.Thread(target=self.read_log, daemon=True).start()

    def read_log(self) -> None:
        for line in self.process.stderr or []:
            self.log.append((time.monotonic(), line.lower()))

    def logged(self, text: str, since: float) -> list[float]:
        """The seconds from `since` to each later line that contains `text`."""
        return [
            round(at - since, 3)
            for at, line in self.log
            if at >= since and text in line
        ]

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    @contextmanager
    def fault(self, kind: str) -> Iterator[float]:
        """Kills, pauses or partitions the daemon for the length of the block. Yields the onset."""
        if kind == "partition":
            self.network.detach(self.host)
        else:
            self.process.send_signal(
                signal.SIGKILL if kind == "kill" else signal.SIGSTOP
            )
        yield time.monotonic()
        if kind == "partition":
            self.network.attach(self.host)
        elif kind == "pause":
            self.process.send_signal(signal.SIGCONT)
        else:
            self.process.wait()
            self.start()


class Cluster:
    """Three etcd members, and other daemons on request. `stack` removes everything."""

    def __init__(self, programs: Path, work: Path, stack: ExitStack) -> None:
        self.programs, self.work, self.stack = programs, work, stack
        self.token = secrets.token_hex(16)
        self.network = Network("kube", stack, driver_address=address(254))
        peers = ",".join(f"m{host}=http://{address(host)}:2380" for host in (1, 2, 3))
        self.members = [
            self.add(
                host,
                f"etcd --name=m{host} --data-dir={work}/m{host} --initial-cluster={peers}"
                f" --listen-peer-urls=http://{address(host)}:2380"
                f" --initial-advertise-peer-urls=http://{address(host)}:2380"
                f" --listen-client-urls=http://{address(host)}:2379"
                f" --advertise-client-urls=http://{address(host)}:2379"
                " --pre-vote=true --logger=zap",
            )
            for host in (1, 2, 3)
        ]
        self.etcd_leader()

    def add(self, host: int, command: str) -> Daemon:
        node = self.network.add_host(f"node{host}", address(host))
        program, *flags = command.split()
        daemon = Daemon(self.network, node, [str(self.programs / program), *flags])
        self.stack.callback(daemon.kill)
        return daemon

    def etcd_leader(self) -> Daemon:
        """Waits until all members serve reads, and returns the leader."""
        clients = [Client(host) for host in (1, 2, 3)]
        wait_for(
            lambda: all(
                it.call("POST", "/v3/kv/range", {"key": "AA=="}) for it in clients
            )
        )
        statuses = [
            client.call("POST", "/v3/maintenance/status", {}) for client in clients
        ]
        ids = [status["header"]["member_id"] for status in statuses]
        return self.members[ids.index(statuses[0]["leader"])]

    def api(self) -> Client:
        return Client(API_HOST, self.token)

    def add_apiserver(self) -> None:
        work, own = self.work, address(API_HOST)
        (work / "tokens").write_text(f"{self.token},admin,1,system:masters\n")
        run(f"openssl genrsa -out {work}/key 2048")
        server = {"server": f"https://{own}:6443", "insecure-skip-tls-verify": True}
        config = {
            "clusters": [{"name": "c", "cluster": server}],
            "users": [{"name": "c", "user": {"token": self.token}}],
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}],
            "current-context": "c",
        }
        (work / "kubeconfig").write_text(json.dumps(config))
        members = ",".join(f"http://{address(host)}:2379" for host in (1, 2, 3))
        self.add(
            API_HOST,
            f"kube-apiserver --etcd-servers={members} --bind-address={own}"
            f" --advertise-address={own} --endpoint-reconciler-type=none --cert-dir={work}"
            f" --token-auth-file={work}/tokens --service-account-issuer=https://{own}"
            f" --service-account-key-file={work}/key --service-account-signing-key-file={work}/key"
            " --disable-admission-plugins=ServiceAccount",
        )
        wait_for(lambda: self.api().call("GET", "/api/v1/namespaces/default"))

    def add_controller_manager(self, host: int) -> Daemon:
        return self.add(
            host,
            f"kube-controller-manager --kubeconfig={self.work}/kubeconfig --secure-port=0"
            " --controllers=node-lifecycle-controller,taint-eviction-controller",
        )
