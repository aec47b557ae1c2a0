"""The floods of bench/floods. Each says what one connection sends before it falls silent. None of them reads more than it must."""
import base64
import contextlib
import socket
import ssl
import struct
from collections.abc import Callable
from typing import NamedTuple

PROXY = "192.0.2.1"
BALANCER = "192.0.2.2"
MX, LMTP, HTTPS, HEALTH, ADMIN, BEHIND_BALANCER = 25, 24, 443, 8081, 8082, 1993
IMPLICIT = (993, 995, 465)
STARTTLS = {143: b"a STARTTLS\r\n", 110: b"STLS\r\n", 587: b"STARTTLS\r\n", 4190: b"STARTTLS\r\n", MX: b"STARTTLS\r\n"}
TLS_PORTS = (*IMPLICIT, HTTPS, ADMIN, *STARTTLS)
SLOW_USER = "slow@example.org"
GROUP = "all@example.org"

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
HTTP2 = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
HTTP2.check_hostname, HTTP2.verify_mode = False, ssl.CERT_NONE
HTTP2.set_alpn_protocols(["h2"])
for context in TLS, HTTP2:
    context.set_ecdh_curve("X25519")

Opener = Callable[[socket.socket, int], socket.socket]


class Flood(NamedTuple):
    ports: tuple[int, ...]
    open: Opener


def send(link: socket.socket, octets: bytes) -> socket.socket:
    """Sends what fits without waiting."""
    link.setblocking(False)
    with contextlib.suppress(BlockingIOError, ssl.SSLWantWriteError):
        link.send(octets)
    return link


def before_tls(link: socket.socket, port: int) -> socket.socket:
    if port in STARTTLS:
        link.recv(4096)
        link.sendall(STARTTLS[port])
        link.recv(4096)
    return link


def encrypted(link: socket.socket, port: int, context: ssl.SSLContext = TLS) -> socket.socket:
    return context.wrap_socket(before_tls(link, port))


def record(content: bytes, kind: int = 22) -> bytes:
    return struct.pack(">BHH", kind, 0x0301 if kind == 22 else 0x0303, len(content)) + content


def hello_announcing(length: int) -> Opener:
    return lambda link, port: send(before_tls(link, port), record(b"\x01" + length.to_bytes(3, "big") + b"\x03\x03"))


def whole_hello() -> bytes:
    outgoing = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        TLS.wrap_bio(ssl.MemoryBIO(), outgoing).do_handshake()
    return outgoing.read()


def part_of_a_record(link: socket.socket, port: int) -> socket.socket:
    clear = socket.socket(fileno=encrypted(link, port).detach())
    return send(clear, record(bytes(16_000), kind=23)[:-1])


def long_line(link: socket.socket, port: int) -> socket.socket:
    line = {143: b'a ID ("name" "' + b"x" * 32_000, MX: b"NOOP " + b"x" * 2_000, LMTP: b"NOOP " + b"x" * 2_000, 4190: b'NOOP "' + b"x" * 12_000}
    return send(link, line.get(port, b"AUTH PLAIN " + b"x" * 12_000))


def wrong_password(user: str, behind: bytes = b"") -> Opener:
    def guess(link: socket.socket, port: int) -> socket.socket:
        plain = base64.b64encode(f"\0{user.format(link.getsockname()[1])}\0wrong".encode())
        command = {993: b"a AUTHENTICATE PLAIN ", 995: b"AUTH PLAIN ", 465: b"EHLO client.example.net\r\nAUTH PLAIN "}[port]
        return send(encrypted(link, port), command + plain + b"\r\n" + behind)
    return guess


def mail(recipients: list[str], rest: bytes = b"") -> Opener:
    envelope = b" client.example.net\r\nMAIL FROM:<me@example.net>\r\n" + "".join(f"RCPT TO:<{one}>\r\n" for one in recipients).encode() + rest
    return lambda link, port: send(link, (b"LHLO" if port == LMTP else b"EHLO") + envelope)


def http(octets: bytes) -> Opener:
    return lambda link, port: send(link if port == HEALTH else encrypted(link, port), octets)


def frame(kind: int, flags: int, stream: int, content: bytes) -> bytes:
    return len(content).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + content


def http2_streams() -> bytes:
    """Opens 100 streams with a wrong password. One header enters the table of HPACK (RFC 7541), and one octet then stands for its 3,000."""
    login = b"Basic " + base64.b64encode(b"nobody@example.org:wrong")
    request = b"\x83\x87\x04\x04/v1/\x01\x01h\x0f\x08" + bytes([len(login)]) + login
    large = b"\x40\x01x\x7f\xb9\x16" + b"x" * 3_000
    streams = [frame(1, 4, 1 + 2 * number, request + (b"" if number else large) + b"\xbe" * 8) for number in range(100)]
    return b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0, b"") + b"".join(streams)


HELLO, STREAMS = whole_hello(), http2_streams()
HEADERS = b"GET / HTTP/1.1\r\nHost: h\r\n" + b"".join(b"X-%d: %s\r\n" % (number, b"x" * 330) for number in range(90))
TEXT = b"DATA\r\nSubject: flood\r\n\r\n" + (b"x" * 998 + b"\r\n") * 125

FLOODS = {
    "silence": Flood((*TLS_PORTS, LMTP, HEALTH, BEHIND_BALANCER), lambda link, _: link),
    "silence-at-imaps": Flood((993,), lambda link, _: link),
    "silence-at-https": Flood((HTTPS,), lambda link, _: link),
    "huge-hello": Flood(TLS_PORTS, hello_announcing(0x1FFFF)),
    "large-hello": Flood((*TLS_PORTS, BEHIND_BALANCER), hello_announcing(32_000)),
    "whole-hello": Flood((*TLS_PORTS, BEHIND_BALANCER), lambda link, port: send(before_tls(link, port), HELLO)),
    "part-of-a-record": Flood(TLS_PORTS, part_of_a_record),
    "long-line": Flood((*STARTTLS, LMTP), long_line),
    "wrong-password": Flood(IMPLICIT, wrong_password("nobody{}@example.org", behind=b"x" * 100_000)),
    "argon2": Flood(IMPLICIT, wrong_password(SLOW_USER)),
    "recipients": Flood((MX, LMTP), mail([f"user0+{number}@example.org" for number in range(1_000)])),
    "group": Flood((MX, LMTP), mail([GROUP] * 1_000, b"DATA\r\nSubject: flood\r\n\r\nText.\r\n.\r\n")),
    "message": Flood((MX, LMTP), mail(["user0@example.org"], TEXT)),
    "headers": Flood((HTTPS, HEALTH, ADMIN), http(HEADERS)),
    "unread-answers": Flood((HTTPS, HEALTH, ADMIN), http(b"GET /metrics HTTP/1.1\r\nHost: h\r\n\r\n" * 10)),
    "http2-streams": Flood((HTTPS,), lambda link, port: send(encrypted(link, port, HTTP2), STREAMS)),
}


def connect(address: str, port: int) -> socket.socket:
    """Connects as a client at this address, or as its load balancer."""
    link = socket.socket()
    try:
        link.settimeout(10)
        link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        link.setsockopt(socket.IPPROTO_IP, 24, 1)  # IP_BIND_ADDRESS_NO_PORT: bind() would search for a port that no destination uses.
        link.bind((BALANCER if port == BEHIND_BALANCER else address, 0))
        link.connect((PROXY, port))
        if port == BEHIND_BALANCER:
            link.sendall(f"PROXY TCP4 {address} {PROXY} 1024 993\r\n".encode())
    except OSError:
        link.close()
        raise
    return link
