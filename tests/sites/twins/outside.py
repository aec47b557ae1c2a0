"""What an MTA talks to: the rest of the world's mail servers, and a greylisting service. Each twin has its own."""
import contextlib
import socket
import socketserver
import threading
from collections.abc import Callable, Iterator
from typing import Any

from rigs.site import Site

from .population import GREYLISTED_SENDER

GREYLIST_PORT = 10023
_Dialogue = Callable[[Iterator[str]], Iterator[str]]


class Outside:
    def __init__(self, site: Site, address: str) -> None:
        self.address = address
        self.mail: list[tuple[str, str]] = []
        self._seen: set[tuple[str, str]] = set()
        self._passed: set[tuple[str, str]] = set()
        _serve(site, address, 25, self._take_mail)
        _serve(site, address, GREYLIST_PORT, self._greylist)

    def end_greylisting_delay(self) -> None:
        self._passed |= self._seen

    def _take_mail(self, lines: Iterator[str]) -> Iterator[str]:
        recipients: list[str] = []
        yield "220 outside.example\r\n"
        for line in lines:
            if line == "QUIT":
                yield "221 Bye\r\n"
                return
            if line.startswith("MAIL"):
                recipients = []
            elif line.startswith("RCPT"):
                recipients.append(line.partition("<")[2].rpartition(">")[0])
            elif line == "DATA":
                yield "354 Go on\r\n"
                message = "\n".join(iter(lines.__next__, "."))
                self.mail += [(recipient, message) for recipient in recipients]
            yield "250 OK\r\n"

    def _greylist(self, lines: Iterator[str]) -> Iterator[str]:
        """Speaks Postfix's policy protocol. All senders but one count as known."""
        while request := dict(line.split("=", 1) for line in iter(lines.__next__, "")):
            pair = request["client_address"], request["recipient"]
            if request["sender"] == GREYLISTED_SENDER and pair not in self._passed:
                self._seen.add(pair)
                yield "action=DEFER_IF_PERMIT 4.2.0 Greylisted\n\n"
            else:
                yield "action=DUNNO\n\n"


def _serve(site: Site, address: str, port: int, dialogue: _Dialogue) -> None:
    def handle(connection: socket.socket, *_: object) -> Any:
        with contextlib.suppress(ConnectionError), connection.makefile(errors="replace") as lines:
            for reply in dialogue(line.rstrip("\n") for line in lines):
                connection.sendall(reply.encode())

    server = site.cleanup.enter_context(socketserver.ThreadingTCPServer((address, port), handle))
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    site.cleanup.callback(server.shutdown)
