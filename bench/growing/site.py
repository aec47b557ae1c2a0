"""The surroundings of one scene at one size: a Consul, a fake store, and a meter for MailProxy's nodes and commands. Files go into the current folder."""
import contextlib
import json
import os
import re
import subprocess
import time
import urllib.request
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import small_stores
from rigs import processes
from rigs.consul import running_consul
from rigs.program import tested_command
from rigs.waiting import wait_for

IMAP, SUBMISSION, MX, SIEVE, ADMIN = 143, 587, 25, 4190, 8083
FAKE_STORE = {"imap": 1143, "pop3": 1110, "lmtp": 1025, "http": 1080}
TOKEN = "token-of-the-benchmark"
PROXY: dict[str, object] = {
    "Node": {"Name": "proxy-1", "HostName": "localhost", "Address": "127.0.0.1"},
    "Listeners": [{"Protocol": protocol, "Address": "127.0.0.1", "Port": port, "Tls": "none"}
                  for protocol, port in (("imap", IMAP), ("submission", SUBMISSION), ("mx", MX), ("sieve", SIEVE))],
    "Authentication:ClearText": "always", "Limits:ConnectionsPerAddress": 100_000, "Limits:Connections": 1_000_000,
    "Stores": {"Login": "master", "MasterUser": "mailproxy", "MasterPasswordFile": "doveadm.password"},
    "Admin": {"Port": ADMIN, "TokenFile": "admin.token", "AuditFile": "audit.jsonl", "SetAsideFolder": "set-aside"},
    "Routing:LastGood:File": "routes.json", "Rehearsal": "0s", "Log:Level": "error"}
ANY_USER: dict[str, object] = {"Directory:Provider": "static", "Directory:Static": {"Password": "{PLAIN}secret", "Domains": ["example.org"]}}


@dataclass(frozen=True)
class Cost:
    seconds: float
    megabytes: float


def user(number: int) -> str:
    return f"user{number}@example.org"


def _nested(settings: Mapping[str, object]) -> dict[str, Any]:
    """A key such as Log:Level leads into sections."""
    top: dict[str, Any] = {}
    for key, value in json.loads(json.dumps(settings)).items():
        *sections, name = key.split(":")
        section = top
        for part in sections:
            section = section.setdefault(part, {})
        section[name] = value
    return top


def _cpu_of(process: int) -> float:
    """The clock's ID is computed as in clock_getcpuclockid(3)."""
    return time.clock_gettime((~process << 3) | 2)


def _peak_of(process: int) -> int:
    [kibibytes] = re.findall(r"VmHWM:\s+(\d+)", Path(f"/proc/{process}/status").read_text())
    return int(kibibytes)


class Site:
    def __init__(self, stack: contextlib.ExitStack, programs: Path) -> None:
        self.stack, self.folder = stack, Path.cwd()
        self.costs: dict[str, Cost] = {}
        self._programs = programs
        self._nodes: list[int] = []
        self._commands: list[tuple[float, int]] = []
        self.folder.chmod(0o755)
        small_stores.make_secrets()
        Path("admin.token").write_text(TOKEN)
        # With -dev, Consul would indent its answers.
        self.consul = stack.enter_context(running_consul(self.folder, {
            "data_dir": str(self.folder / "consul"), "server": True, "bootstrap": True, "performance": {"raft_multiplier": 1}}))

    @contextlib.contextmanager
    def measuring(self, row: str, counts_commands: bool = True) -> Iterator[None]:
        for node in self._nodes:
            Path(f"/proc/{node}/clear_refs").write_text("5")
        self._commands.clear()
        before = sum(map(_cpu_of, self._nodes))
        yield
        commands = self._commands if counts_commands else []
        seconds = sum(map(_cpu_of, self._nodes)) - before + sum(cpu for cpu, _ in commands)
        kibibytes = sum(map(_peak_of, self._nodes)) + max((peak for _, peak in commands), default=0)
        self.costs[row] = Cost(seconds, kibibytes * 1024 / 1e6)

    def register_fake_stores(self, *services: str) -> None:
        """Both stores lead to the same ports. The domain example.org is at store-1."""
        meta = {service: str(FAKE_STORE[service]) for service in services} | {"tls": "none"}
        for name in "store-1", "store-2":
            self.consul.ask("agent/service/register", {"ID": name, "Name": "mail-store", "Address": "127.0.0.1", "Meta": meta})
        self.consul.put({"mailproxy/domains/example.org": "store-1"})

    def start_fake_stores(self, *more: str) -> None:
        self.start([self._programs / "fakestore", *map(str, FAKE_STORE.values())], FAKE_STORE["http"])
        self.register_fake_stores("imap", "lmtp", *more)

    def start(self, command: processes.Command, port: int, **options: Any) -> None:
        """Starts a server that is not measured."""
        self.stack.enter_context(processes.running(command, port, **options))

    def start_node(self, command: processes.Command, port: int, log: str) -> processes.Process:
        node = processes.start(command, log)
        self.stack.callback(processes.kill, node)
        self._nodes.append(node.pid)
        processes.wait_for_port(port, node, log)
        return node

    def configure_proxy(self, settings: Mapping[str, object]) -> None:
        Path("proxy.json").write_text(json.dumps(_nested({**PROXY, **settings})))

    def start_proxy(self, settings: Mapping[str, object], within: Sequence[str] = ()) -> None:
        self.configure_proxy(settings)
        port = json.loads(Path("proxy.json").read_text())["Listeners"][-1]["Port"]
        self.start_node([*within, *tested_command(), "proxy", "--config", "proxy.json"], port, "proxy.log")
        wait_for("the proxy's entry in Consul", lambda: self.consul.ask("kv/mailproxy/proxies/proxy-1"))

    def run(self, *words: str, config: str = "proxy.json", exits: Sequence[int] = (0,)) -> str:
        """Runs a command of MailProxy, and returns its output."""
        with subprocess.Popen([*tested_command(), *words, "--config", config], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as command:
            output = command.stdout.read() if command.stdout else ""
            _, status, usage = os.wait4(command.pid, 0)
        if os.waitstatus_to_exitcode(status) not in exits:
            raise SystemExit(f"mailproxy {' '.join(words)} failed: {output[-2000:]}")
        self._commands.append((usage.ru_utime + usage.ru_stime, usage.ru_maxrss))
        return output

    def time_command(self, *words: str, shows: str, config: str = "proxy.json", exits: Sequence[int] = (0,), row: str = "") -> None:
        """Measures one command. `shows` is a pattern that proves that it has done its work."""
        with self.measuring(row or f"`{' '.join(words)}`"):
            output = self.run(*words, config=config, exits=exits)
        if not re.search(shows, output):
            raise SystemExit(f"mailproxy {' '.join(words)} does not show '{shows}': {output[:1000]} ... {output[-1000:]}")

    def ask(self, path: str, method: str = "GET") -> Any:
        """Calls the admin API."""
        request = urllib.request.Request(f"http://127.0.0.1:{ADMIN}{path}", headers={"Authorization": f"Bearer {TOKEN}"}, method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=120) as answer:
            return json.load(answer)
