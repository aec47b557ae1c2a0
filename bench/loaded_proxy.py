"""Runs one proxy of bench/yardstick in a cgroup, with a fake store of its own, and measures it under one case's load."""
import collections
import contextlib
import os
import pathlib
import signal
import socket
import subprocess
import time
import typing
import urllib.request

import cgroup
import hashed_users
import peers
from rigs.ports import listens
from rigs.processes import running, wait_for_port

Figures = dict[str, float]
AFTERMATH = 0.12  # s; MailProxy writes its access log up to 0.1 s after a session
SCRAPE = 15  # s


class Case(typing.NamedTuple):
    mode: str  # of loadgen.c
    listener: str
    is_deployed: bool = False
    resumes: bool = False
    scheme: str | None = None  # of hashed_users

    @property
    def holds_sessions(self) -> bool:
        return self.mode in ("idle", "day")


class LoadedProxy:
    def __init__(self, stack: contextlib.ExitStack, setup: peers.Setup, command: list):
        self.stack, self.setup, self.scraped, self.holder = stack, setup, 0.0, None
        keys = setup.keys
        stack.enter_context(running([keys / "fakestore", *map(str, setup.store.values()), keys / "store.pem", keys / "ca.crt"], setup.store["imaps"]))
        self.group = stack.enter_context(contextlib.closing(cgroup.Cgroup(setup.folder.name)))
        with setup.log.open("a") as log:
            self.process = subprocess.Popen(command, preexec_fn=self.group.enter, stdout=log, stderr=log)

    def fail(self, problem: str) -> typing.NoReturn:
        raise SystemExit(f"{self.setup.folder.name} {problem}. The end of its log:\n{self.setup.log.read_text()[-2000:]}")

    def await_start(self) -> None:
        wait_for_port(self.setup.ports["imaps"], self.process, self.setup.log)

    def load(self, case: Case, seconds: float) -> Figures:
        self._tickets(case.resumes)
        clients = hashed_users.USERS if case.scheme else {"bulk": 4, "mail": 20}.get(case.mode, 50)
        with self._loadgen(case, clients, seconds) as load:
            load.stdout.readline()
            logged, before = self.setup.log.stat().st_size, self.group.cpu_us()
            self._go_on(load)
            cpu = self._cpu_after() - before
            count, figures = self._figures(self._go_on(load))
        if case.mode == "bulk":
            return {"cpu_ms_per_GB": cpu / 1000 / (count / 1e9), "MB_s": figures["MB_s"]}
        result = {"cpu_us": cpu / count} | {name: figures[name] for name in ("per_s", "p50_us", "p99_us")}
        if case.mode == "login" and case.is_deployed:
            handshakes, resumed = self._tickets(case.resumes)
            if not handshakes or self.setup.log.stat().st_size == logged:
                self.fail("uses no TLS towards the store, or logs nothing")
            result |= {"resumed_clients_%": 100 * figures["resumed"] / count, "resumed_stores_%": 100 * resumed / handshakes}
        return result

    def warm_up(self, case: Case, seconds: float, most_turns: int) -> None:
        """Loads the proxy until .NET has optimized the code for this case: its compiler then takes less than 2 % of the CPU time in three turns in a row."""
        calm = 0
        for _ in range(most_turns):
            compiled, cpu = self._compiler_us(), self.group.cpu_us()
            self.load(case, seconds)
            # .NET begins to optimize only when it has met no new code for 0.1 s.
            time.sleep(0.2)
            calm = calm + 1 if 0 <= self._compiler_us() - compiled < 0.02 * (self.group.cpu_us() - cpu) else 0
            if calm == 3 or not self._compiler_us():
                return

    def hold(self, case: Case, sessions: int, seconds: float) -> None:
        """Opens sessions, which stay until the proxy ends. `seconds` is the length of each `play`."""
        self._tickets(case.resumes)
        self.holder = self.stack.enter_context(self._loadgen(case, sessions, seconds if case.mode == "day" else 3600))
        self.stack.callback(self.holder.kill)
        self._figures(self.holder.stdout.readline())

    def play(self) -> Figures:
        before = self.group.cpu_us()
        days, figures = self._figures(self._go_on(self.holder))
        return {"cpu_s_per_1000_users": (self._cpu_after() - before) / days / 1000, "p50_us": figures["p50_us"], "p99_us": figures["p99_us"]}

    def profile(self, load: typing.Callable[[], Figures]) -> Figures:
        """Returns where perf finds the CPU time, in per cent. Returns nothing if perf got no samples."""
        data, shares = self.setup.folder / "perf.data", collections.Counter({"kernel": 0, "libcrypto": 0, "libssl": 0, "libc": 0, "program": 0})
        data.unlink(missing_ok=True)
        with subprocess.Popen(["perf", "record", "-qBN", "-e", "cpu-clock", "-o", data, "-p", ",".join(map(str, self.group.pids()))]) as perf:
            while perf.poll() is None and not (data.exists() and data.stat().st_size):
                time.sleep(0.05)
            load()
            load()
            perf.send_signal(signal.SIGINT)
        for line in subprocess.check_output(["perf", "report", "-q", "--stdio", "--sort", "dso", "-i", data], text=True).splitlines():
            if "%" in line:
                share, library = line.split("%", 1)
                shares[next((name for name in shares if f"{name}." in library), "program")] += float(share)
        return {f"{name}_%": share for name, share in shares.items()} if shares.total() else {}

    def _compiler_us(self) -> float:
        for thread in pathlib.Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(OSError):
                if (thread / "comm").read_text().startswith(".NET Tiered"):
                    return int((thread / "schedstat").read_text().split()[0]) / 1000
        return 0

    def _loadgen(self, case: Case, clients: int, seconds: float) -> subprocess.Popen:
        protocol = "smtp" if case.listener in ("submission", "mx") else case.listener
        tls = "resumed" if case.resumes else "tls" if case.listener == "imaps" else "plain"
        port = (self.setup.ports | (self.setup.bulk_ports if case.mode == "bulk" else {}))[case.listener]
        users = {"LOADGEN_USERS": str(hashed_users.USERS), "LOADGEN_DOMAIN": hashed_users.domain_of(case.scheme)} if case.scheme else {}
        return subprocess.Popen([self.setup.keys / "loadgen", case.mode, protocol, str(port), str(clients), str(seconds), tls],
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=os.environ | users | {"LOADGEN_MARKS": "1"})

    @staticmethod
    def _go_on(load: subprocess.Popen) -> str:
        print(file=load.stdin, flush=True)
        return load.stdout.readline()

    def _figures(self, line: str) -> tuple[float, Figures]:
        words = line.split()
        figures = dict(zip(words[::2], map(float, words[1::2])))
        if not words or figures["errors"] or not figures[words[0]]:
            self.fail(f"did not serve every client ({line.strip()})")
        return figures[words[0]], figures

    def _cpu_after(self) -> float:
        """Reads the CPU time when the log is written and, if they are due, the metrics are read."""
        if time.monotonic() > self.scraped + SCRAPE and listens(self.setup.ports["metrics"]):
            self.scraped = time.monotonic()
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{self.setup.ports['metrics']}/metrics") as answer:
                answer.read()
        time.sleep(AFTERMATH * self.setup.is_deployed)
        return self.group.cpu_us()

    def _tickets(self, are_given: bool) -> list[int]:
        with socket.create_connection(("127.0.0.1", self.setup.store["imap"])) as link, link.makefile() as lines:
            link.sendall(b"t TICKETS %d\r\n" % are_given)
            lines.readline()
            return [int(number) for number in lines.readline().split()[1:]]
