"""Further network namespaces, and the bridge that connects them to the script's own."""
import ctypes
import subprocess

from . import namespaces
from .processes import shell


class Network:
    """An empty network. It lasts until it is closed, or until the script ends."""

    def __init__(self) -> None:
        command = [*namespaces.new("--net"), "sh", "-c", "echo ready; exec cat"]
        self._holder = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if self._holder.stdout is None or self._holder.stdout.readline() != b"ready\n":
            raise SystemExit("No network namespace could be made.")
        self.pid = self._holder.pid
        self.way = namespaces.enter(self.pid, self.pid, "--net")

    def enter(self) -> None:
        """Moves this thread, and the threads, sockets and processes that it creates from now on."""
        with open(f"/proc/{self.pid}/ns/net") as namespace:
            if ctypes.CDLL(None).setns(namespace.fileno(), 0) != 0:
                raise OSError("setns failed")

    def close(self) -> None:
        self._holder.communicate()


def with_prefix(address: str) -> str:
    return f"{address}/{64 if ':' in address else 24}"


def adding(address: str, device: str) -> str:
    """Returns the command that adds an address. Duplicate address detection would keep an IPv6 address unusable for a second."""
    return f"ip address add {with_prefix(address)} dev {device}{' nodad' if ':' in address else ''}"


class Bridge:
    """Gives the script these addresses, in one /24 or /64 with all that is connected."""

    def __init__(self, *addresses: str) -> None:
        namespaces.require_own("--net")
        # Without a hardware address of its own, a bridge takes one of its ports', which changes when ports come and go.
        shell("ip link add name site address 02:00:00:00:00:01 up type bridge")
        for address in addresses:
            shell(adding(address, "site"))

    def connect(self, owner: int, process: int, address: str) -> None:
        """Gives the network of a process an eth0. The process is `owner` or descends from it."""
        way = namespaces.enter(owner, process, "--net")
        # The guard must accept the process before `ip` puts a link into its network.
        shell("true", *way)
        shell(f"ip link add name port{process} master site up type veth peer name eth0 netns {process}")
        shell(f"{adding(address, 'eth0')}; ip link set eth0 up", *way)

    def plug(self, process: int, is_in: bool) -> None:
        """While the plug is out, all packets to and from that network vanish."""
        shell(f"ip link set port{process} {'master site' if is_in else 'nomaster'}")

    def close(self) -> None:
        shell("ip link delete site")
