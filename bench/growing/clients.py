"""Small clients for the proxy's mail ports. A refusal ends the script."""
import base64
import contextlib
import socket
import ssl
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from rigs.checks import require

from .site import IMAP, MX, SUBMISSION, user


class Client:
    def __init__(self, connection: socket.socket) -> None:
        self.connection = connection
        self._lines = connection.makefile("rb")

    def ask(self, command: str, *expected: str) -> str:
        """Sends the command, and reads a reply that begins with each of the texts. Returns the last. Lines that only lead up to a reply are skipped."""
        self.connection.sendall(f"{command}\r\n".encode() if command else b"")
        line = ""
        for start in expected:
            line = self._lines.readline().decode()
            while not line.startswith(start) and (line.startswith(("* ", '"')) or line[3:4] == "-"):
                line = self._lines.readline().decode()
            require(line.startswith(start), f"'{start}' was expected after '{command[:60]}', but the answer is: {line}")
        return line.strip()

    def encrypt(self, context: ssl.SSLContext) -> None:
        self.connection = context.wrap_socket(self.connection, server_hostname="127.0.0.1")
        self._lines = self.connection.makefile("rb")

    def close(self) -> None:
        self._lines.close()
        self.connection.close()


@contextlib.contextmanager
def connected(port: int, greeting: str) -> Iterator[Client]:
    connection = socket.create_connection(("127.0.0.1", port), timeout=120)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    with contextlib.closing(Client(connection)) as client:
        client.ask("", greeting)
        yield client


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def plain(number: int) -> str:
    return encoded(f"\0{user(number)}\0secret")


def for_each(count: int, act: Callable[[int], object], at_once: int = 8) -> None:
    with ThreadPoolExecutor(at_once) as pool:
        list(pool.map(act, range(count)))


def log_in(number: int) -> None:
    with connected(IMAP, "* OK") as imap:
        imap.ask(f"a LOGIN {user(number)} secret", "a OK")


def send(number: int, recipients: list[str], body: str = "Hello\r\n", logs_in: bool = False) -> None:
    sender = user(number) if logs_in else f"sender{number}@example.net"
    with connected(SUBMISSION if logs_in else MX, "220 ") as smtp:
        smtp.ask("EHLO client.example.net", "250 ")
        if logs_in:
            smtp.ask(f"AUTH PLAIN {plain(number)}", "235 ")
        envelope = "".join(f"RCPT TO:<{recipient}>\r\n" for recipient in recipients)
        smtp.ask(f"MAIL FROM:<{sender}>\r\n{envelope}DATA", *["250 "] * (1 + len(recipients)), "354 ")
        smtp.ask(f"From: {sender}\r\nMessage-ID: <{number}@example.net>\r\nSubject: {number}\r\n\r\n{body}.", "250 ")
