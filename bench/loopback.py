"""Helpers for the benchmark scripts: a certificate, fake stores for IMAP and submission, and a proxy on free ports whose CPU time can be read."""

import asyncio
import base64
import contextlib
import multiprocessing
import os
import pathlib
import random
import socket
import subprocess
import tempfile
import time

from rigs import certificates
from rigs.paths import ROOT
from rigs.ports import free_port, listens
from rigs.waiting import wait_for

PLAIN, IMPLICIT_TLS, SUBMISSION = 0, 1, 4  # Indexes of listeners in config/bench.json.
LISTENERS = 6
TICKS = os.sysconf("SC_CLK_TCK")
DEV_PORTS = 24, 25, 110, 143, 465, 587, 993, 995, 7080, 7081, 7082, 7083, 7500, 9124, 9180, 9193, 9195  # Added to --port-base by `mailproxy dev --stores 1`.


def certificate(folder: pathlib.Path, algorithm: str) -> dict[str, str]:
    """Makes a self-signed certificate (rsa or ec). Returns the environment variables from which config/bench.json reads its file names."""
    certificates.issue(folder / "bench", "mail.example.org", algorithm=algorithm)
    return {"YARDSTICK_CERT": str(folder / "bench.crt"), "YARDSTICK_KEY": str(folder / "bench.key")}


def usual_curve(folder: pathlib.Path, settings: str = "Groups = X25519:P-256") -> str:
    """Returns a file for OPENSSL_CONF with which every program prefers X25519, whatever this machine does."""
    (folder / "openssl.cnf").write_text(f"openssl_conf = init\n[init]\nssl_conf = ssl\n[ssl]\nsystem_default = all\n[all]\n{settings}\n")
    return str(folder / "openssl.cnf")


def compile_load(folder: pathlib.Path):
    """Compiles fakestore.c and loadgen.c, and puts the programs into the folder."""
    for name in "fakestore", "loadgen":
        subprocess.run(["gcc", "-O2", "-w", "-o", folder / name, ROOT / f"bench/{name}.c", "-lssl", "-lcrypto"], check=True)


def dev_base() -> int:
    """Returns a --port-base at which all ports of `mailproxy dev --stores 1` are free. Reserves these ports with free_port."""
    for _ in range(100):
        base = random.randrange(2_000, 23_000)
        with contextlib.suppress(OSError):
            for port in DEV_PORTS:
                free_port(base + port)
            return base
    raise SystemExit("no free range of ports was found")


def cpu_of(process: int) -> float:
    """Seconds of CPU that a process has used so far, user and system."""
    fields = pathlib.Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


class _Store(asyncio.Protocol):
    """A fake IMAP store that accepts every login. It expects one command in each TCP segment, which is how the proxy sends them."""

    def connection_made(self, transport):
        self._transport = transport
        transport.write(b"* OK [CAPABILITY IMAP4rev1 SASL-IR LITERAL+ AUTH=PLAIN] store\r\n")

    def data_received(self, data):
        tag = data.split(b" ", 1)[0]
        if b"LOGOUT" in data:
            self._transport.write(b"* BYE\r\n" + tag + b" OK LOGOUT\r\n")
            self._transport.close()
        else:
            self._transport.write(tag + b" OK [CAPABILITY IMAP4rev1 IDLE] Logged in\r\n")


class _SubmissionStore(asyncio.Protocol):
    """A fake SMTP submission server that accepts every login."""

    def connection_made(self, transport):
        self._transport = transport
        transport.write(b"220 store ESMTP\r\n")

    def data_received(self, data):
        for line in data.splitlines():
            verb = line[:4].upper()
            if verb == b"EHLO":
                self._transport.write(b"250-store\r\n250-PIPELINING\r\n250 AUTH PLAIN\r\n")
            elif verb == b"QUIT":
                self._transport.write(b"221 2.0.0 Bye\r\n")
                self._transport.close()
            else:
                self._transport.write(b"235 2.7.0 Logged in\r\n")


def _serve(listener, protocol):
    async def run():
        server = await asyncio.get_running_loop().create_server(protocol, sock=listener, backlog=1024)
        await server.serve_forever()

    asyncio.run(run())


@contextlib.contextmanager
def store(protocol=_Store):
    """Runs a fake store in a separate process, and yields its port. The default protocol is IMAP."""
    with socket.create_server(("127.0.0.1", 0), backlog=1024) as listener:
        process = multiprocessing.Process(target=_serve, args=(listener, protocol), daemon=True)
        process.start()
        try:
            yield listener.getsockname()[1]
        finally:
            process.kill()
            process.join()


class Node:
    """Runs `COMMAND proxy --config config/bench.json` until the `with` block ends. The constructor does not wait until the proxy listens.

    With is_given, the proxy inherits its listening socket, as with systemd's socket activation."""

    def __init__(self, command, environment, store_port, listener, settings=(), is_given=False):
        self.port = free_port()
        overrides = [f"Listeners:{number}:Port={self.port if number == listener else 0}" for number in range(LISTENERS)]
        service = "submission" if listener == SUBMISSION else "imap"
        overrides += [f"Routing:Stores:0:Ports:{service}={store_port}", *settings]
        arguments = [part for override in overrides for part in ("--set", override)]
        self._words = tempfile.TemporaryFile(mode="w+")
        given = []
        if is_given:
            self._socket = socket.create_server(("127.0.0.1", self.port), backlog=4096)
            given = [self._socket.fileno()]
            command = ["bash", "-c", f'LISTEN_PID=$$ LISTEN_FDS=1 exec "$@" 3<&{given[0]}', "bash", *command]
        self.started = time.monotonic()
        self._process = subprocess.Popen(
            [*command, "proxy", "--config", str(ROOT / "config/bench.json"), *arguments],
            env=os.environ | environment, stdout=self._words, stderr=subprocess.STDOUT, pass_fds=given)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.wait()
        self._words.close()

    @property
    def pid(self) -> int:
        """The proxy's process ID."""
        return self._process.pid

    def cpu(self) -> float:
        """Returns the proxy's user and system CPU time in seconds. The clock ID is computed as in clock_getcpuclockid(3). It is more precise than /proc."""
        return time.clock_gettime((~self.pid << 3) | 2)

    def ended(self) -> str | None:
        """Returns None while the proxy runs. If it has exited, which is an error, returns its output."""
        if self._process.poll() is None:
            return None
        self._words.seek(0)
        return self._words.read().strip()

    def wait(self, patience=30.0):
        """Returns once the listener takes connections."""
        wait_for("the node's port", lambda: self.ended() is not None or listens(self.port), patience, interval=0.02)
        if (words := self.ended()) is not None:
            raise SystemExit(f"the node did not start: {words}")


def receive_line(connection) -> bytes:
    """Reads until the data ends with a newline, and returns all of it. Returns b"" if the peer closes the connection first."""
    received = b""
    while not received.endswith(b"\n"):
        piece = connection.recv(4096)
        if not piece:
            return b""
        received += piece
    return received


def log_in(connection, user: str):
    """Reads the IMAP greeting, and sends LOGIN. Raises ConnectionError unless both are OK."""
    if not receive_line(connection).startswith(b"* OK"):
        raise ConnectionError("no greeting")
    connection.sendall(f"a LOGIN {user} secret\r\n".encode())
    answer = receive_line(connection)
    if not answer.startswith(b"a OK"):
        raise ConnectionError(f"refused: {answer!r}")


def log_out(connection):
    """Sends LOGOUT, and reads until the connection is closed."""
    connection.sendall(b"b LOGOUT\r\n")
    while connection.recv(4096):
        pass


def submission_store():
    """Returns a context manager that runs a fake submission server and yields its port."""
    return store(_SubmissionStore)


def submit_in(connection, user: str):
    """Reads the SMTP greeting, and sends EHLO and AUTH. Raises ConnectionError if the login is refused."""
    receive_line(connection)
    connection.sendall(b"EHLO client.example\r\n")
    answer = b""
    while not answer.splitlines()[-1:] or answer.splitlines()[-1][3:4] != b" ":
        answer += receive_line(connection)
    connection.sendall(b"AUTH PLAIN " + base64.b64encode(f"\0{user}\0secret".encode()) + b"\r\n")
    answer = receive_line(connection)
    if not answer.startswith(b"235"):
        raise ConnectionError(f"refused: {answer!r}")


def submit_out(connection):
    """Sends QUIT, and reads until the connection is closed."""
    connection.sendall(b"QUIT\r\n")
    while connection.recv(4096):
        pass


def bytes_sent() -> int:
    """All that has gone over loopback in this network."""
    return int(next(line for line in pathlib.Path("/proc/net/dev").read_text().splitlines() if "lo:" in line).split(":")[1].split()[0])
