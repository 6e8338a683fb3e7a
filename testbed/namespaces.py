"""Hosts for a test cluster: one network namespace each, joined by a bridge without a route out.

Needs root and iproute2, and iptables for partitions.

    with ExitStack() as cleanup:
        network = Network("demo", cleanup)
        server = network.add_host("server", "10.9.0.1")
        client = network.add_host("client", "10.9.0.2")
        subprocess.Popen(server.command("my-server", "--port=80"))
        server.partition([client])
"""

import os
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path


def _ip(arguments: str) -> str:
    return subprocess.check_output(["ip", *arguments.split()], text=True)


def _delete_namespace(namespace: str) -> None:
    """Kills what still runs in the namespace, such as the children of a daemon, and deletes it."""
    for pid in _ip(f"netns pids {namespace}").split():
        with suppress(ProcessLookupError):
            os.kill(int(pid), signal.SIGKILL)
    _ip(f"netns delete {namespace}")


def exit_on_sigterm() -> None:
    """Makes SIGTERM unwind the stack, so that a terminated driver removes its namespaces."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))


def is_isolated() -> bool:
    """Whether this process has no IPv4 routes, as under `unshare --net`."""
    routes = Path("/proc/net/route").read_text().splitlines()[1:]
    return not routes


@dataclass(frozen=True)
class Host:
    name: str
    address: str
    namespace: str

    def command(self, *arguments: str, set_hostname: bool = False) -> list[str]:
        """The command line that runs a program on this host.

        Each wrapper execs the next, so a signal to the new process reaches the program itself.
        """
        command = ["ip", "netns", "exec", self.namespace]
        if set_hostname:
            script = 'hostname "$0" && exec "$@"'
            command += ["unshare", "--uts", "sh", "-c", script, self.name]
        return [*command, *arguments]

    def partition(self, peers: Sequence["Host"]) -> None:
        """Silently drops IP packets between this host and the peers. ARP still works."""
        self._change_drop_rules("-A", peers)

    def heal(self, peers: Sequence["Host"]) -> None:
        """Reverts one `partition` from the same peers."""
        self._change_drop_rules("-D", peers)

    def _change_drop_rules(self, action: str, peers: Sequence["Host"]) -> None:
        # Dropping on receipt hides the loss from the sender; an OUTPUT rule would fail its send.
        for host, sources in [(self, peers), *((peer, [self]) for peer in peers)]:
            addresses = ",".join(source.address for source in sources)
            rule = f"{action} INPUT -s {addresses} -j DROP"
            subprocess.run(host.command("iptables", *rule.split()), check=True)


class Network:
    """A bridge and the hosts of one /24 subnet. Closing `cleanup` removes them and their processes.

    The bridge has its own namespace. A driver that is itself a client passes `driver_address`, and
    gets the bridge in its current namespace, which must be isolated.
    """

    def __init__(
        self, name: str, cleanup: ExitStack, driver_address: str | None = None
    ) -> None:
        self._prefix = f"{name}-{os.getpid()}"  # Drivers can run side by side.
        self._cleanup = cleanup
        self._bridge_option = ""
        if driver_address is None:
            self._bridge_option = f"-n {self._add_namespace(self._prefix)}"
        elif not is_isolated():
            raise RuntimeError("this namespace has routes; run under `unshare --net`")
        # Without a fixed MAC address, a bridge takes the lowest of its ports. Unplugging that port
        # would invalidate every host's ARP entry for the driver.
        self._bridge_ip("link add br0 address 02:00:00:00:00:fe up type bridge")
        cleanup.callback(self._bridge_ip, "link delete br0")
        if driver_address is not None:
            self._bridge_ip(f"address add {driver_address}/24 dev br0")

    def add_host(self, name: str, address: str) -> Host:
        """Adds a host. Its name also names its port on the bridge, so it has at most 13 bytes.

        A loopback address other than 127.0.0.1 is allowed, and is reachable from the other hosts.
        """
        namespace = self._add_namespace(f"{self._prefix}-{name}")
        peer = f"peer name eth0 netns {namespace}"
        self._bridge_ip(f"link add v-{name} up master br0 type veth {peer}")

        is_loopback = ip_address(address).is_loopback
        if is_loopback:
            _ip(f"netns exec {namespace} sysctl -q net.ipv4.conf.eth0.route_localnet=1")
        _ip(f"-n {namespace} address add {address}/24 dev eth0 scope global")
        for link in ["lo", "eth0"]:
            _ip(f"-n {namespace} link set {link} up")
        if is_loopback:
            _ip(f"-n {namespace} route delete table local 127.0.0.0/8")
        return Host(name, address, namespace)

    def detach(self, host: Host) -> None:
        """Drops all frames to and from the host, including ARP. Its own link stays up."""
        self._bridge_ip(f"link set v-{host.name} nomaster")

    def attach(self, host: Host) -> None:
        """Reverts `detach`."""
        self._bridge_ip(f"link set v-{host.name} master br0")

    def _add_namespace(self, namespace: str) -> str:
        _ip(f"netns add {namespace}")
        self._cleanup.callback(_delete_namespace, namespace)
        return namespace

    def _bridge_ip(self, arguments: str) -> None:
        _ip(f"{self._bridge_option} {arguments}")
