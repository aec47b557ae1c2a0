"""What mail programs and sending servers do in one connection. Each raises OSError if its user would see an error."""
import base64
import contextlib
import socket
import ssl
import time
import uuid
from collections.abc import Callable, Iterator
from typing import Literal, TypeAlias

from rigs.site import PASSWORD

from .users import USERS, User

Protocol: TypeAlias = Literal["imap", "pop3", "submission", "mx", "sieve"]

PATIENCE_SECONDS = 20
PAUSE_SECONDS = 1.5
OUTSIDER = "someone@example.net"
_SCRIPT = 'require "fileinto"; if header :contains "subject" "offer" { fileinto "Junk"; }'


class Refusal(OSError):
    """The server has answered, but not as it should."""


def message(sender: str, recipient: str) -> str:
    header = f"From: {sender}\r\nTo: {recipient}\r\nSubject: Minutes\r\nMessage-ID: <{uuid.uuid4()}@example.net>\r\n"
    return f"{header}\r\n" + "The meeting was opened, and the minutes of the last one were read.\r\n" * 100


def _plain(user: User) -> str:
    return base64.b64encode(f"\0{user.name}\0{PASSWORD}".encode()).decode()


def _ends_smtp_reply(line: str) -> bool:
    return line[3:4] != "-"


class Connection:
    def __init__(self, source: str, server: str, port: int, is_last: Callable[[str], bool]) -> None:
        self._server, self._is_last = server, is_last
        self._socket = socket.create_connection((server, port), PATIENCE_SECONDS, (source, 0))
        self._reader = self._socket.makefile("rb")

    def start_tls(self, context: ssl.SSLContext) -> None:
        self._reader.close()
        self._socket = context.wrap_socket(self._socket, server_hostname=self._server)
        self._reader = self._socket.makefile("rb")

    def read_line(self) -> str:
        line = self._reader.readline()
        if not line:
            raise ConnectionError("the connection was closed")
        return line.decode(errors="replace").rstrip()

    def expect(self, beginning: str) -> None:
        while not self._is_last(line := self.read_line()):
            pass
        if not line.startswith(beginning):
            raise Refusal(line)

    def ask(self, command: str, beginning: str) -> None:
        self._socket.sendall(f"{command}\r\n".encode())
        self.expect(beginning)

    def close(self) -> None:
        self._reader.close()
        self._socket.close()

    @contextlib.contextmanager
    def ending_with(self, goodbye: str) -> Iterator["Connection"]:
        """As mail programs do, says goodbye also after a refusal, and does not mind if that fails."""
        with contextlib.closing(self):
            try:
                yield self
            except Refusal:
                self._try(goodbye)
                raise
            self._try(goodbye)

    def _try(self, command: str) -> None:
        with contextlib.suppress(OSError):
            self.ask(command, "")


class Clients:
    """`turn` counts the attempts of one protocol."""

    def __init__(self, server: str, tls: ssl.SSLContext) -> None:
        self._server, self._tls = server, tls
        self.by_protocol: dict[Protocol, Callable[[User, int], None]] = {
            "imap": self._read, "pop3": self._collect, "submission": self._submit, "mx": self._deliver,
            "sieve": self._save_filter}

    @contextlib.contextmanager
    def inbox(self, user: User) -> Iterator[Connection]:
        connection = Connection(user.address, self._server, 993, lambda line: line.startswith(("a ", "+ ")))
        with connection.ending_with("a LOGOUT") as imap:
            imap.start_tls(self._tls)
            if not (greeting := imap.read_line()).startswith("* OK"):
                raise Refusal(greeting)
            imap.ask(f"a LOGIN {user.name} {PASSWORD}", "a OK")
            imap.ask("a SELECT INBOX", "a OK")
            yield imap

    def _read(self, user: User, turn: int) -> None:
        with self.inbox(user) as imap:
            time.sleep(PAUSE_SECONDS)
            imap.ask("a FETCH 1 BODY.PEEK[]", "a OK")

    def _collect(self, user: User, turn: int) -> None:
        with Connection(user.address, self._server, 995, lambda line: True).ending_with("QUIT") as pop3:
            pop3.start_tls(self._tls)
            pop3.expect("+OK")
            for command in f"USER {user.name}", f"PASS {PASSWORD}", "STAT", "RETR 1":
                pop3.ask(command, "+OK")
            while pop3.read_line() != ".":
                pass

    def _submit(self, user: User, turn: int) -> None:
        recipient = f"customer{turn}@example.net" if turn % 3 else USERS[(turn + 1) % len(USERS)].name
        with Connection(user.address, self._server, 465, _ends_smtp_reply).ending_with("QUIT") as smtp:
            smtp.start_tls(self._tls)
            smtp.expect("220")
            smtp.ask("EHLO laptop.example.net", "250")
            smtp.ask(f"AUTH PLAIN {_plain(user)}", "235")
            time.sleep(PAUSE_SECONDS)
            _send(smtp, user.name, recipient)

    def _deliver(self, user: User, turn: int) -> None:
        with Connection(user.correspondent, self._server, 25, _ends_smtp_reply).ending_with("QUIT") as smtp:
            smtp.expect("220")
            smtp.ask("EHLO out.example.net", "250")
            _send(smtp, f"sender{turn % len(USERS)}@example.net", user.name)

    def _save_filter(self, user: User, turn: int) -> None:
        connection = Connection(user.address, self._server, 4190, lambda line: line.startswith(("OK", "NO", "BYE")))
        with connection.ending_with("LOGOUT") as sieve:
            sieve.expect("OK")
            sieve.ask("STARTTLS", "OK")
            sieve.start_tls(self._tls)
            sieve.expect("OK")
            sieve.ask(f'AUTHENTICATE "PLAIN" "{_plain(user)}"', "OK")
            sieve.ask("LISTSCRIPTS", "OK")
            sieve.ask(f'PUTSCRIPT "filters" {{{len(_SCRIPT)}+}}\r\n{_SCRIPT}', "OK")


def _send(smtp: Connection, sender: str, recipient: str) -> None:
    smtp.ask(f"MAIL FROM:<{sender}>", "250")
    smtp.ask(f"RCPT TO:<{recipient}>", "250")
    smtp.ask("DATA", "354")
    smtp.ask(f"{message(sender, recipient)}.", "250")
