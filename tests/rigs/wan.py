"""A wide-area network: a router that delays or drops real packets between hosts. Needs root and /dev/net/tun."""
import contextlib
import fcntl
import heapq
import multiprocessing
import os
import select
import struct
import time
from collections.abc import Sequence

from . import namespaces
from .networks import Network
from .processes import shell

_TUNSETIFF = 0x400454CA
_TUN_WITHOUT_HEADER = 0x1001
_IPV4 = 4
_LAST_BYTE_OF_DESTINATION = 19  # RFC 791 3.1.
_NONE = -1


class Wan:
    """All hosts are in one /24. No packet passes until `set_delay` allows it. A dropped packet gets no answer."""

    def __init__(self, hosts: Sequence[str]) -> None:
        """Call this before any thread starts, because the router is a forked process."""
        namespaces.require_own("--net")
        self._hosts = list(hosts)
        self._devices = [_open_device(f"wan{number}") for number in range(len(hosts))]
        self._networks: dict[str, Network] = {}
        self._host_by_address = multiprocessing.RawArray("i", [_NONE] * 256)
        self._delays = multiprocessing.RawArray("d", [_NONE] * len(hosts) ** 2)
        self._router = multiprocessing.get_context("fork").Process(target=self._route, daemon=True)
        self._router.start()

    def connect_script(self, host: str, address: str) -> None:
        """Makes the script's own network this host."""
        self._set_address(host, address)

    def connect(self, host: str, address: str) -> None:
        """Gives the host a new network. As after a reboot, it knows nothing of its former connections."""
        former, network = self._networks.get(host), Network()
        shell(f"ip link set wan{self._hosts.index(host)} netns {network.pid}", *(former.way if former else []))
        self._networks[host] = network
        if former:
            former.close()
        self._set_address(host, address, *network.way)

    def way_to(self, host: str) -> list[str]:
        return self._networks[host].way

    def set_delay(self, source: str, target: str, seconds: float | None) -> None:
        """Applies to one direction. None drops the packets."""
        route = self._hosts.index(source) * len(self._hosts) + self._hosts.index(target)
        self._delays[route] = _NONE if seconds is None else seconds

    def close(self) -> None:
        self._router.kill()
        for network in self._networks.values():
            network.close()
        for device in self._devices:
            os.close(device)

    def _set_address(self, host: str, address: str, *way: str) -> None:
        number = self._hosts.index(host)
        for last_byte in range(256):
            if self._host_by_address[last_byte] == number:
                self._host_by_address[last_byte] = _NONE
        self._host_by_address[int(address.rpartition(".")[2])] = number
        shell(f"ip address add {address}/24 dev wan{number}; ip link set wan{number} up", *way)

    def _route(self) -> None:
        waiting: list[tuple[float, int, bytes]] = []
        while True:
            timeout = max(0, waiting[0][0] - time.monotonic()) if waiting else None
            for device in select.select(self._devices, [], [], timeout)[0]:
                # Reading and writing fail while a device moves to another network.
                with contextlib.suppress(OSError):
                    self._take(self._devices.index(device), os.read(device, 65536), waiting)
            while waiting and waiting[0][0] <= time.monotonic():
                _, target, packet = heapq.heappop(waiting)
                with contextlib.suppress(OSError):
                    os.write(self._devices[target], packet)

    def _take(self, source: int, packet: bytes, waiting: list[tuple[float, int, bytes]]) -> None:
        if packet[0] >> 4 != _IPV4:
            return
        target = self._host_by_address[packet[_LAST_BYTE_OF_DESTINATION]]
        if target == _NONE:
            return
        delay = self._delays[source * len(self._hosts) + target]
        if delay != _NONE:
            heapq.heappush(waiting, (time.monotonic() + delay, target, packet))


def _open_device(name: str) -> int:
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, _TUNSETIFF, struct.pack("16sH", name.encode(), _TUN_WITHOUT_HEADER))
    return device
