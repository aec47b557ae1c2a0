"""The site around the proxy of bench/floods: a fake store, and users who work. Each runs in a process of its own."""
import asyncio
import base64
import collections
import contextlib
import itertools
import ssl
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from multiprocessing.connection import Connection

from flood_kinds import HTTPS, MX, PROXY

STORE_PORTS = {"imap": 10143, "lmtp": 10024, "http": 10080}
SESSIONS = 200
LIMIT_SECONDS = 60

Reader = asyncio.StreamReader
Writer = asyncio.StreamWriter


async def imap(reader: Reader, writer: Writer) -> None:
    writer.write(b"* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store\r\n")
    async for line in reader:
        writer.write(line.split()[0] + b" OK [CAPABILITY IMAP4rev1] done\r\n")


async def lmtp(reader: Reader, writer: Writer) -> None:
    writer.write(b"220 store\r\n")
    recipients = 0
    async for line in reader:
        if line.startswith(b"DATA"):
            writer.write(b"354 go on\r\n")
            await reader.readuntil(b"\r\n.\r\n")
            writer.write(b"250 2.0.0 stored\r\n" * recipients)
        else:
            writer.write(b"250-store\r\n250-PIPELINING\r\n250 8BITMIME\r\n" if line.startswith(b"LHLO") else b"250 2.1.0 OK\r\n")
        recipients = recipients + 1 if line.startswith(b"RCPT") else 0


async def http(reader: Reader, writer: Writer) -> None:
    while await reader.readuntil(b"\r\n\r\n"):
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")


def run_store() -> None:
    def quietly(serve: Callable[[Reader, Writer], Awaitable[None]]) -> Callable[[Reader, Writer], Awaitable[None]]:
        async def until_closed(reader: Reader, writer: Writer) -> None:
            with contextlib.closing(writer), contextlib.suppress(OSError, EOFError):
                await serve(reader, writer)
        return until_closed

    async def listen() -> None:
        servers = [await asyncio.start_server(quietly(serve), "127.0.0.1", STORE_PORTS[serve.__name__], limit=1 << 20, backlog=4096)
                   for serve in (imap, lmtp, http)]
        await servers[0].serve_forever()

    asyncio.run(listen())


@dataclass
class Report:
    tried: collections.Counter[str] = field(default_factory=collections.Counter)
    served: collections.Counter[str] = field(default_factory=collections.Counter)
    failures: collections.Counter[str] = field(default_factory=collections.Counter)
    lost_sessions: int = 0
    slowest_noop: float = 0


class Users:
    """Sessions send a NOOP each second. Ten users a second log in by IMAP, two by HTTPS, and two messages come. Each comes from another address."""

    def __init__(self) -> None:
        self.report, self.numbers = Report(), itertools.count()
        self.tls = ssl.create_default_context(cafile="tls.crt")
        self.running: set[asyncio.Task[None]] = set()

    async def run(self, orders: Connection) -> None:
        """Any message begins the visits, and the next one ends them. The answer is the report."""
        sessions = [asyncio.create_task(self.stay(*await self.log_in())) for _ in range(SESSIONS)]
        orders.send("ready")
        while sessions:
            await asyncio.to_thread(orders.recv)
            for tick in itertools.takewhile(lambda _: not orders.poll(), itertools.count()):
                for visit in [self.by_imap] + ([self.by_https, self.by_mx] if tick % 5 == 0 else []):
                    self.running.add(asyncio.create_task(self.count(visit)))
                await asyncio.sleep(0.1)
            orders.recv()
            await asyncio.gather(*self.running)
            orders.send(self.report)
            self.report, self.running = Report(), set()

    async def stay(self, reader: Reader, writer: Writer) -> None:
        with contextlib.suppress(OSError, TimeoutError):
            while True:
                began = time.monotonic()
                await asyncio.wait_for(ask(reader, writer, "n NOOP\r\n", "n OK"), LIMIT_SECONDS)
                self.report.slowest_noop = max(self.report.slowest_noop, time.monotonic() - began)
                await asyncio.sleep(1)
        self.report.lost_sessions += 1

    async def count(self, visit: Callable[[], Awaitable[Writer]]) -> None:
        name = visit.__name__.removeprefix("by_")
        self.report.tried[name] += 1
        try:
            (await asyncio.wait_for(visit(), LIMIT_SECONDS)).transport.abort()
            self.report.served[name] += 1
        except (OSError, TimeoutError) as error:
            self.report.failures[f"{name}: {error!r}"] += 1

    async def connect(self, port: int) -> tuple[str, Reader, Writer]:
        number = next(self.numbers)
        address = f"198.19.{number // 250 % 250}.{1 + number % 250}"
        reader, writer = await asyncio.open_connection(PROXY, port, ssl=None if port == MX else self.tls, local_addr=(address, 0))
        return f"user{1 + number % 999}@example.org", reader, writer

    async def log_in(self) -> tuple[Reader, Writer]:
        user, reader, writer = await self.connect(993)
        await ask(reader, writer, "", "* OK")
        await ask(reader, writer, f"a LOGIN {user} secret\r\n", "a OK")
        return reader, writer

    async def by_imap(self) -> Writer:
        return (await self.log_in())[1]

    async def by_https(self) -> Writer:
        user, reader, writer = await self.connect(HTTPS)
        login = base64.b64encode(f"{user}:secret".encode()).decode()
        await ask(reader, writer, f"GET /v1/ HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic {login}\r\n\r\n", "HTTP/1.1 200")
        return writer

    async def by_mx(self) -> Writer:
        user, reader, writer = await self.connect(MX)
        for command, answer in [("", "220"), ("HELO client.example.net\r\n", "250"), ("MAIL FROM:<me@example.net>\r\n", "250"),
                                (f"RCPT TO:<{user}>\r\n", "250"), ("DATA\r\n", "354"), ("Subject: hello\r\n\r\nText.\r\n.\r\n", "250")]:
            await ask(reader, writer, command, answer)
        return writer


async def ask(reader: Reader, writer: Writer, command: str, expected: str) -> None:
    writer.write(command.encode())
    line = (await reader.readline()).decode()
    if not line.startswith(expected):
        writer.transport.abort()
        raise ConnectionError(line.strip() or "closed")


def run_users(orders: Connection) -> None:
    asyncio.run(Users().run(orders))
