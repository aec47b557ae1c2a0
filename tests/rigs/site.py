"""A site: the folder, keys, addresses and processes of one test's servers.

Each server has an address of its own with the standard ports, and mounts of its own. Needs root, in a network of its own.
"""
import contextlib
import json
import os
import shlex
from pathlib import Path

from . import certificates, dns, namespaces, processes
from .consul import LOCAL_AGENT
from .networks import Bridge, Network
from .ports import listens
from .waiting import wait_for

MASTER_USER = "mailproxy"
MASTER_PASSWORD = "password-of-the-proxies"
PASSWORD = "password-of-a-user"
VMAIL = 5000
PORTS = {"imap": "143", "pop3": "110", "lmtp": "24", "sieve": "4190"}
PROXIES = ["192.0.2.11", "192.0.2.12"]  # As in the manual.


class Site:
    """Its servers are on loopback. To put two on one host, give them the same entry in `addresses`."""

    own_address = "127.0.0.1"
    certificate_days = 2
    _subnet = "127.0.0"
    _first_host = 10
    _server_namespaces: tuple[str, ...] = ("--mount", "--pid", "--uts")

    def __init__(self, folder: str | Path) -> None:
        namespaces.require_own("--net")
        self.folder = Path(folder).resolve()
        if any(self.folder.iterdir()):
            raise SystemExit(f"{folder} is not empty. A site needs a new folder, since it overwrites files as root.")
        self.addresses: dict[str, str] = {}
        self.dns_records: dict[str, str] = {}
        self.dns_failure: dns.Failure | None = None
        self.processes: dict[str, processes.Process] = {}
        self.cleanup = contextlib.ExitStack()

    def open(self) -> None:
        self.folder.chmod(0o755)
        authority, days = self.folder / "ca", self.certificate_days
        addresses = [f"IP:{self._subnet}.{number}" for number in range(1, 60)]
        certificates.issue(authority, "Test CA", days=days)
        certificates.issue(self.folder / "tls", "store", "DNS:store", *addresses, authority=authority, days=days)
        certificates.issue(self.folder / "client", MASTER_USER, f"DNS:{MASTER_USER}", authority=authority, days=days)
        self.write("master.password", MASTER_PASSWORD, 0o600)
        self.write("doveadm.password", "password-of-doveadm", 0o600)
        self.cleanup.enter_context(dns.serving(self.own_address, self.dns_records, lambda: self.dns_failure))

    def close(self) -> None:
        for name in reversed(list(self.processes)):
            self.stop(name)
        self.cleanup.close()

    def read(self, name: str) -> str:
        return (self.folder / name).read_text(errors="replace")

    def write(self, name: str, text: str, mode: int = 0o644) -> None:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(mode)

    def address_of(self, name: str) -> str:
        return self.addresses.setdefault(name, f"{self._subnet}.{self._first_host + len(self.addresses)}")

    def register(self, name: str, meta: dict[str, str]) -> None:
        """Registers a store in Consul."""
        service = {"ID": name, "Name": "mail-store", "Address": self.address_of(name), "Meta": {"tls": "starttls", **meta}}
        LOCAL_AGENT.request("agent/service/register", json.dumps(service))

    def register_server(self, store: str, name: str, meta: dict[str, str]) -> None:
        """Registers one of a store's servers in Consul."""
        service = {"ID": store, "Service": "mail-store", "Meta": meta}
        LOCAL_AGENT.request("catalog/register", json.dumps({"Node": name, "Address": self.address_of(name), "Service": service}))

    def way_to(self, name: str) -> list[str]:
        """Returns the words that run a command in the network of this server."""
        return []

    def inside(self, name: str) -> list[str]:
        """Returns the words that run a command with the files and the network of a running server."""
        outer, first, *_ = processes.tree(self.processes[name].pid)
        return namespaces.enter(outer, first, *self._server_namespaces)

    def start(self, name: str, *words: str) -> None:
        self.processes[name] = processes.start(words, self.folder / f"{name}.log", cwd=self.folder)

    def start_apart(self, name: str, script: str, *ports: int) -> None:
        """Starts or restarts a script with mounts, processes and a host name of its own, and waits for its ports."""
        if name in self.processes:
            self.kill(name, *ports)
        # The shell must stay the first process: one that changes its user would no longer be killed with its parent.
        apart = namespaces.new("--uts", *namespaces.OWN_PROCESSES)
        self.start(name, *self.way_to(name), *apart, *processes.OWN_SESSION, "sh", "-ec", f"{script}\nexit")
        for port in ports:
            processes.wait_for_port(port, self.processes[name], self.folder / f"{name}.log", self.address_of(name))

    def private_system(self, name: str, unpacked: Path | None = None) -> str:
        """Returns first lines for start_apart. After them, /etc and /run are the server's own, and it uses the site's DNS.

        `unpacked` is a folder with Debian packages, which then look installed."""
        lines = ["mount -t tmpfs -o mode=755 run /run", "mkdir /run/upper /run/work"]
        layers = "/etc"
        if unpacked:
            lines.append(f"ln -s {shlex.quote(str(unpacked))} /run/unpacked")
            lines.append("mount -t overlay usr -o lowerdir=/run/unpacked/usr:/usr /usr")
            layers = "/run/unpacked/etc:/etc"
        return "\n".join([
            *lines,
            f"mount -t overlay etc -o lowerdir={layers},upperdir=/run/upper,workdir=/run/work /etc",
            "rm -f /etc/resolv.conf /etc/hosts /etc/mailname",
            f"echo nameserver {self.own_address} >/etc/resolv.conf",
            "echo 127.0.0.1 localhost >/etc/hosts",
            f"echo {name}.example.org >/etc/mailname"])

    def stop(self, name: str) -> None:
        if process := self.processes.pop(name, None):
            processes.kill(process)

    def kill(self, name: str, *ports: int) -> None:
        """Returns once these ports are closed."""
        self.stop(name)
        wait_for(f"the end of {name}", lambda: not any(listens(port, self.address_of(name)) for port in ports))

    def signal(self, name: str, number: int) -> None:
        """Signals all processes of a server."""
        for process in processes.tree(self.processes[name].pid):
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, number)

    def print_logs(self) -> None:
        for pattern in "*.log", "*/etc/log", "*/mail/log", "*/var/log/exim4/mainlog":
            for log in sorted(self.folder.glob(pattern)):
                lines = log.read_text(errors="replace").splitlines()
                notable = [line[:300] for line in lines if " Info: " not in line and " INF " not in line]
                if notable:
                    print(f"--- {log.relative_to(self.folder)}", *notable[-20:], sep="\n")


class BridgedSite(Site):
    """Each host has a network namespace, on one bridge. So no server takes a client for local, and a host can be cut off."""

    own_address = PROXIES[0]
    _subnet = "192.0.2"
    _first_host = 21
    _server_namespaces = ("--net", "--mount", "--pid", "--uts")

    def __init__(self, folder: str | Path, *clients: str) -> None:
        """The script gets the addresses of the proxies, and those of `clients`."""
        super().__init__(folder)
        self._bridge = self.cleanup.enter_context(contextlib.closing(Bridge(*PROXIES, *clients)))
        self._networks: dict[str, Network] = {}

    def way_to(self, name: str) -> list[str]:
        address = self.address_of(name)
        if address not in self._networks:
            network = self._networks[address] = self.cleanup.enter_context(contextlib.closing(Network()))
            self._bridge.connect(network.pid, network.pid, address)
        return self._networks[address].way

    def plug(self, name: str, is_in: bool) -> None:
        self._bridge.plug(self._networks[self.address_of(name)].pid, is_in)
