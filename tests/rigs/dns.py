"""The name server of a site. Without one, each lookup of a stock MTA would be a temporary failure."""
import contextlib
import socket
import socketserver
import struct
import threading
from collections.abc import Callable, Iterator, Mapping
from typing import Literal, TypeAlias

_HEADER_BYTES = 12
_TYPE_A = _CLASS_IN = 1
_NOERROR, _SERVFAIL, _NXDOMAIN = 0x8580, 0x8582, 0x8583
_POINTER_TO_QUESTION = 0xC000 + _HEADER_BYTES

Failure: TypeAlias = Literal["silence", "SERVFAIL", "NXDOMAIN"]


@contextlib.contextmanager
def serving(address: str, records: Mapping[str, str], failure: Callable[[], Failure | None] = lambda: None) -> Iterator[None]:
    """`records` gives names their IPv4 address, and may change meanwhile. No other name exists."""
    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            query, listener = self.request
            match failure():
                case None:
                    listener.sendto(_answer(query, records, _NXDOMAIN), self.client_address)
                case "NXDOMAIN":
                    listener.sendto(_answer(query, {}, _NXDOMAIN), self.client_address)
                case "SERVFAIL":
                    listener.sendto(_answer(query, {}, _SERVFAIL), self.client_address)

    with socketserver.UDPServer((address, 53), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


def _answer(query: bytes, records: Mapping[str, str], refusal: int) -> bytes:
    """RFC 1035 4.1."""
    labels = []
    position = _HEADER_BYTES
    while length := query[position]:
        labels.append(query[position + 1:position + 1 + length].decode(errors="replace").lower())
        position += 1 + length
    question = query[_HEADER_BYTES:position + 5]
    address = records.get(".".join(labels))
    record = b""
    if address and question.endswith(struct.pack("!HH", _TYPE_A, _CLASS_IN)):
        record = struct.pack("!HHHIH", _POINTER_TO_QUESTION, _TYPE_A, _CLASS_IN, 0, 4) + socket.inet_aton(address)
    return query[:2] + struct.pack("!5H", _NOERROR if address else refusal, 1, bool(record), 0, 0) + question + record
