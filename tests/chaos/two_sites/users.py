"""Mail clients and senders. They keep trying at both load balancers, and note what they were told."""
import contextlib
import imaplib
import itertools
import re
import smtplib
import ssl
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from rigs.site import PASSWORD

from .layout import DOVECOT_STORE, REFERENCE_STORE, addresses_of, servers_of

DOVECOT_USER = "alice@example.org"
REFERENCE_USER = "bob@example.org"
REMAPPED_USER = "carol@example.org"
MOVED_USERS = ["dave@example.org", "erin@example.org"]
USERS = [DOVECOT_USER, REFERENCE_USER, REMAPPED_USER, *MOVED_USERS]

_ERRORS = (OSError, imaplib.IMAP4.error)
_TIMEOUT_SECONDS = 40  # Above Limits:Hold.
_CONNECT_SECONDS = 3
_HUNG_SECONDS = 2  # Other clients and senders do not wait for one that hangs at a vanished machine.
_TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
_TLS.check_hostname = False
_TLS.verify_mode = ssl.CERT_NONE


@dataclass
class Stay:
    """A time in which a session was certainly open at a server. Both nodes of the reference store have its name."""
    user: str
    server: str
    first: float
    last: float

    @property
    def store(self) -> str:
        return DOVECOT_STORE if self.server in servers_of(DOVECOT_STORE) else REFERENCE_STORE


class Users:
    def __init__(self) -> None:
        self.stays: list[Stay] = []
        self.acknowledged: dict[str, list[str]] = {user: [] for user in USERS}
        self.bounces: list[str] = []
        self.outdated_logins: list[float] = []  # When the reference store showed less mail than it had acknowledged.
        self.last_errors: dict[tuple[str, str], str] = {}
        self._delivered_at = dict.fromkeys(USERS, float("-inf"))
        self._numbers = itertools.count()
        self._stop = threading.Event()

    def start(self, is_timed: bool) -> None:
        """Logins cost most of an order's CPU time, so they come each second only if their return is timed."""
        short_pause = 1 if is_timed else 4
        for user, address in itertools.product(USERS, addresses_of("balancer")):
            pause = short_pause if user in (DOVECOT_USER, REFERENCE_USER) else 8
            self._repeat(self._visit, user, address, pause, may_overlap=True)
            self._repeat(self._stay, user, address, 1)
            self._repeat(self._deliver, user, address, 8, may_overlap=True)

    def close(self) -> None:
        self._stop.set()

    def logged_in_at(self, user: str, store: str | None = None) -> float:
        """When the user's last login succeeded, at that store if one is named."""
        return max((stay.first for stay in self.stays if stay.user == user and store in (None, stay.store)), default=float("-inf"))

    def last_store_of(self, user: str) -> str:
        return next(stay.store for stay in reversed(self.stays) if stay.user == user)

    def first_login_after(self, user: str, moment: float) -> float:
        return min(stay.first for stay in self.stays if stay.user == user and stay.first > moment)

    def served_at(self, user: str, store: str | None = None) -> float:
        """The user has both logged in and got mail since this time."""
        return min(self.logged_in_at(user, store), self._delivered_at[user])

    def overlaps(self) -> Iterator[tuple[Stay, Stay]]:
        """Finds a user at two servers. A remap by hand waits for no proxy, so that user may be at two stores."""
        for user in USERS:
            lasting = [stay for stay in self.stays if stay.user == user and stay.last > stay.first]
            for one, other in itertools.product(lasting, [stay for stay in self.stays if stay.user == user]):
                is_apart = one.server != other.server and (user != REMAPPED_USER or one.store == other.store)
                if is_apart and one.first < other.last and other.first < one.last:
                    yield one, other

    def missing_of(self, user: str) -> list[str]:
        wanted = list(self.acknowledged[user])
        with _session(user, addresses_of("balancer")[0]) as imap:
            imap.select(readonly=True)
            parts = imap.fetch("1:*", "(BODY.PEEK[HEADER.FIELDS (SUBJECT)])")[1]
        subjects = {part[1].decode().split()[1] for part in parts if isinstance(part, tuple)}
        return [subject for subject in wanted if subject not in subjects]

    def _repeat(self, action: Callable[[str, str], None], user: str, address: str, pause: float, may_overlap: bool = False) -> None:
        def attempt() -> None:
            try:
                action(user, address)
            except _ERRORS as error:
                self.last_errors[user, address] = f"{action.__name__}: {error!r}"

        def run() -> None:
            while not self._stop.is_set():
                thread = threading.Thread(target=attempt, daemon=True)
                thread.start()
                thread.join(_HUNG_SECONDS if may_overlap else None)
                self._stop.wait(pause)

        threading.Thread(target=run, daemon=True).start()

    def _visit(self, user: str, address: str) -> None:
        acknowledged = len(self.acknowledged[user])
        with _session(user, address) as imap:
            stay, count = self._select(imap, user)
            if user == REFERENCE_USER and count < acknowledged:
                self.outdated_logins.append(stay.first)
            _noop(imap, stay)
            imap.logout()

    def _stay(self, user: str, address: str) -> None:
        with _session(user, address) as imap:
            stay, _ = self._select(imap, user)
            while not self._stop.wait(0.5):
                _noop(imap, stay)

    def _select(self, imap: imaplib.IMAP4, user: str) -> tuple[Stay, int]:
        """Returns the new stay, and the number of messages."""
        imap.xatom("ID", "NIL")
        name = re.search(r'"name" "([^"]+)"', str(imap.response("ID")[1][0]))
        status, counts = imap.select()
        if name is None or status != "OK":
            raise imaplib.IMAP4.error(f"no name, or no INBOX: {counts}")
        stay = Stay(user, name[1], time.monotonic(), float("-inf"))
        self.stays.append(stay)
        return stay, int(counts[0] or 0)

    def _deliver(self, user: str, address: str) -> None:
        subject = f"message-{next(self._numbers)}"
        text = f"From: someone@example.net\r\nMessage-ID: <{subject}@example.net>\r\nSubject: {subject}\r\n\r\nHello.\r\n"
        with contextlib.closing(smtplib.SMTP(address, 25, "client.example.net", _TIMEOUT_SECONDS)) as mx:
            mx.ehlo()
            mx.mail("someone@example.net")
            code, words = mx.rcpt(user)
            if code == 250:
                code, words = mx.data(text)
        if code == 250:
            self.acknowledged[user].append(subject)
            self._delivered_at[user] = time.monotonic()
        elif code >= 500:
            self.bounces.append(f"{subject} for {user}: {code} {words!r}")
        else:
            raise smtplib.SMTPResponseException(code, words)


def _noop(imap: imaplib.IMAP4, stay: Stay) -> None:
    asked = time.monotonic()
    if imap.noop()[0] != "OK":
        raise imaplib.IMAP4.error("NOOP was refused")
    stay.last = asked


@contextlib.contextmanager
def _session(user: str, address: str) -> Iterator[imaplib.IMAP4]:
    imap = imaplib.IMAP4_SSL(address, ssl_context=_TLS, timeout=_CONNECT_SECONDS)
    try:
        imap.socket().settimeout(_TIMEOUT_SECONDS)
        imap.login(user, PASSWORD)
        yield imap
    finally:
        with contextlib.suppress(OSError):
            imap.shutdown()
