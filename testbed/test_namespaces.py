"""Tests namespaces.py on real namespaces. As root: unshare --net python3 test_namespaces.py"""

import signal
import subprocess
import sys
import unittest
from contextlib import ExitStack

from namespaces import Host, Network, is_isolated

LISTEN = """import signal, socket
server = socket.create_server(("", 7000))
print(flush=True)
signal.pause()"""
CONNECT = "import socket, sys; socket.create_connection((sys.argv[1], 7000), timeout=1)"


def reaches(source: Host | None, target: Host) -> bool:
    """Whether a TCP connection from a host, or from this process, succeeds."""
    command = [sys.executable, "-c", CONNECT, target.address]
    if source is not None:
        command = source.command(*command)
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def output(command: list[str]) -> str:
    return subprocess.check_output(command, text=True).strip()


@unittest.skipUnless(is_isolated(), "needs `unshare --net`")
class NetworkTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cleanup = ExitStack()
        self.servers: list[subprocess.Popen[bytes]] = []

    def tearDown(self) -> None:
        self.cleanup.close()
        for server in self.servers:
            server.communicate(timeout=10)

    def add_servers(self, network: Network, subnet: str = "10.9.0") -> list[Host]:
        hosts = [network.add_host(f"node{n}", f"{subnet}.{n}") for n in (1, 2, 3)]
        for host in hosts:
            command = host.command(sys.executable, "-c", LISTEN)
            server = subprocess.Popen(command, stdout=subprocess.PIPE)
            self.servers.append(server)
            assert server.stdout is not None
            server.stdout.readline()
        return hosts

    def check_partition(self, subnet: str) -> None:
        one, two, three = self.add_servers(Network("test", self.cleanup), subnet)
        one.partition([two])
        self.assertFalse(reaches(one, two))
        self.assertFalse(reaches(two, one))
        self.assertTrue(reaches(one, three))
        one.heal([two])
        self.assertTrue(reaches(one, two))

    def test_partition_separates_only_the_peers(self) -> None:
        self.check_partition("10.9.0")

    def test_loopback_addresses_cross_the_bridge(self) -> None:
        self.check_partition("127.9.0")

    def test_overlapping_partitions_heal_separately(self) -> None:
        one, two, three = self.add_servers(Network("test", self.cleanup))
        one.partition([two, three])
        one.partition([two])
        one.heal([two, three])
        self.assertFalse(reaches(one, two))
        self.assertTrue(reaches(one, three))

    def test_driver_reaches_only_attached_hosts(self) -> None:
        network = Network("test", self.cleanup, "10.9.0.254")
        one, two, _ = self.add_servers(network)
        self.assertTrue(reaches(None, one))
        network.detach(one)
        self.assertFalse(reaches(None, one))
        self.assertTrue(reaches(None, two))
        network.attach(one)
        self.assertTrue(reaches(None, one))

    def test_driver_with_routes_is_refused(self) -> None:
        Network("test", self.cleanup, "10.9.0.254").add_host("node1", "10.9.0.1")
        with self.assertRaisesRegex(RuntimeError, "unshare --net"):
            Network("other", self.cleanup, "10.9.1.254")

    def test_host_has_its_name_and_no_route_out(self) -> None:
        host = Network("test", self.cleanup).add_host("node1", "10.9.0.1")
        self.assertEqual(output(host.command("hostname", set_hostname=True)), "node1")
        routes = output(host.command("ip", "route")).splitlines()
        self.assertEqual([route.split()[0] for route in routes], ["10.9.0.0/24"])

    def test_cleanup_removes_processes_and_namespaces(self) -> None:
        one, *_ = self.add_servers(Network("test", self.cleanup))
        self.cleanup.close()
        self.assertEqual(self.servers[0].wait(timeout=10), -signal.SIGKILL)
        prefix = one.namespace.removesuffix("-node1")
        self.assertNotIn(prefix, output(["ip", "netns", "list"]))


if __name__ == "__main__":
    unittest.main()
