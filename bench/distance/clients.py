"""The operations whose round trips are counted. Each returns its seconds, and pipelines all that the protocol allows."""
import base64
import contextlib
import email.utils
import functools
import socket
import ssl
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import TypeAlias

from rigs.checks import require
from rigs.site import PASSWORD

from .site import USERS, WanSite

Operation: TypeAlias = Callable[[], float]
_PLAIN = base64.b64encode(f"\0{USERS[0]}\0{PASSWORD}".encode()).decode()


@dataclass(frozen=True)
class Ports:
    """A proxy's ports. Those for mail are 0 if it has none."""
    imaps: int
    pop3s: int
    mx: int = 0
    submissions: int = 0
    mx_is_lmtp: bool = False


MAILPROXY = Ports(imaps=993, pop3s=995, mx=25, submissions=465)


class Session:
    def __init__(self, connection: socket.socket) -> None:
        self._connection = connection
        self._lines = connection.makefile(encoding="ascii")

    def ask(self, command: str, *expected: str) -> None:
        """Sends the command, and reads a reply that begins with each of the texts. Untagged and continued lines are skipped."""
        self._connection.sendall(f"{command}\r\n".encode() if command else b"")
        for start in expected:
            line = self._lines.readline()
            while not line.startswith(start) and (line.startswith("* ") or line[3:4] == "-"):
                line = self._lines.readline()
            require(line.startswith(start), f"'{start}' was expected, but the answer is: {line}")


@contextlib.contextmanager
def connected(site: WanSite, port: int, has_tls: bool = True) -> Iterator[Session]:
    connection = socket.create_connection((site.address_of("proxy"), port), timeout=120)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if has_tls:
        connection = _trust(str(site.folder / "ca.crt")).wrap_socket(connection, server_hostname="store")
    with connection:
        yield Session(connection)


def operations(site: WanSite, ports: Ports) -> dict[str, Operation]:
    found: dict[str, Operation] = {
        "IMAP login": functools.partial(_log_in, site, ports.imaps, "* OK", f"a AUTHENTICATE PLAIN {_PLAIN}", "a OK"),
        "POP3 login": functools.partial(_log_in, site, ports.pop3s, "+OK", f"AUTH PLAIN {_PLAIN}", "+OK")}
    for count, words in (1, "1 recipient"), (20, "20 recipients"):
        if ports.mx:
            found[f"MX, {words}"] = functools.partial(_deliver, site, ports, count)
        if ports.submissions:
            found[f"submission, {words}"] = functools.partial(_submit, site, ports, count)
    return found


def name_recipient(site: WanSite, address: str) -> None:
    with connected(site, MAILPROXY.mx, has_tls=False) as session:
        session.ask("", "220 ")
        session.ask("EHLO client.example.net", "250 ")
        session.ask(f"MAIL FROM:<>\r\nRCPT TO:<{address}>", "250 ", "250 ")


@functools.cache
def _trust(authority: str) -> ssl.SSLContext:
    return ssl.create_default_context(cafile=authority)


def _log_in(site: WanSite, port: int, greeting: str, command: str, welcome: str) -> float:
    began = time.monotonic()
    with connected(site, port) as session:
        session.ask("", greeting)
        session.ask(command, welcome)
        return time.monotonic() - began


def _deliver(site: WanSite, ports: Ports, count: int) -> float:
    with connected(site, ports.mx, has_tls=False) as session:
        session.ask("", "220 ")
        session.ask(f"{'LHLO' if ports.mx_is_lmtp else 'EHLO'} client.example.net", "250 ")
        return _send(session, "someone@example.net", count, verdicts=count if ports.mx_is_lmtp else 1)


def _submit(site: WanSite, ports: Ports, count: int) -> float:
    with connected(site, ports.submissions) as session:
        session.ask("", "220 ")
        session.ask("EHLO client.example.net", "250 ")
        session.ask(f"AUTH PLAIN {_PLAIN}", "235 ")
        return _send(session, USERS[0], count, verdicts=1)


def _send(session: Session, sender: str, count: int, verdicts: int) -> float:
    began = time.monotonic()
    recipients = "".join(f"RCPT TO:<{user}>\r\n" for user in USERS[1:1 + count])
    session.ask(f"MAIL FROM:<{sender}>\r\n{recipients}DATA", *["250 "] * (1 + count), "354 ")
    header = f"From: {sender}\r\nDate: {email.utils.formatdate()}\r\nMessage-ID: <{time.time_ns()}@example.net>\r\nSubject: test"
    session.ask(f"{header}\r\n\r\nHello\r\n.", *["250 "] * verdicts)
    seconds = time.monotonic() - began
    session.ask("QUIT", "221 ")
    return seconds
