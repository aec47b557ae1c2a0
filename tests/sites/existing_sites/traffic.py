"""Mail programs and sending servers that keep trying, and note what they were told."""
import contextlib
import dataclasses
import imaplib
import itertools
import re
import smtplib
import ssl
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator

from rigs.checks import require
from rigs.site import PASSWORD, PROXIES


TLS = ssl.create_default_context()
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


@contextlib.contextmanager
def session(user: str, password: str = PASSWORD, address: str = PROXIES[0], seconds: float = 60) -> Iterator[imaplib.IMAP4]:
    imap = imaplib.IMAP4_SSL(address, ssl_context=TLS, timeout=seconds)
    try:
        imap.login(user, password)
        yield imap
    finally:
        with contextlib.suppress(OSError):
            imap.shutdown()


def login_answer(user: str, password: str = PASSWORD, address: str = PROXIES[0], seconds: float = 60) -> str:
    """Returns OK, or what went wrong."""
    try:
        with session(user, password, address, seconds):
            return "OK"
    except (imaplib.IMAP4.error, OSError) as error:
        return str(error)


def message(subject: str) -> str:
    return f"From: someone@example.net\r\nMessage-ID: <{subject}@example.net>\r\nSubject: {subject}\r\n\r\nHello.\r\n"


def send(recipients: list[str], subject: str, address: str = PROXIES[0]) -> dict[str, int]:
    """One attempt at the MX. Returns the code for each recipient, and 421 for a broken connection."""
    codes: dict[str, int] = {}
    with contextlib.suppress(OSError), contextlib.closing(smtplib.SMTP(address, 25, "client.example.net", 120)) as mx:
        mx.ehlo()
        mx.mail("someone@example.net")
        answers = {recipient: mx.rcpt(recipient)[0] for recipient in recipients}
        codes = {recipient: code for recipient, code in answers.items() if code != 250}
        if len(codes) < len(recipients):
            codes = dict.fromkeys(recipients, mx.data(message(subject))[0]) | codes
    return dict.fromkeys(recipients, 421) | codes


def subjects_of(user: str, password: str = PASSWORD) -> Counter[str]:
    with session(user, password) as imap:
        if imap.select(readonly=True)[1] == [b"0"]:
            return Counter()
        parts = imap.fetch("1:*", "(BODY.PEEK[HEADER.FIELDS (SUBJECT)])")[1]
        return Counter(part[1].decode().split()[1] for part in parts if isinstance(part, tuple))


@dataclasses.dataclass
class Stay:
    """A time in which a session was certainly open at a server."""
    user: str
    server: str
    first: float
    last: float


class Traffic:
    """Each user keeps a session at each proxy, and gets mail. The Dovecots must give their names in answer to ID."""

    def __init__(self, users: list[str], label: str, folder_of: Callable[[str], str] = lambda user: "INBOX") -> None:
        self.stays: list[Stay] = []
        self.acknowledged: list[tuple[str, str]] = []
        self.bounced: list[str] = []
        self._users, self._label, self._folder_of, self._stop = users, label, folder_of, threading.Event()
        readers = [threading.Thread(target=self._read, args=pair, daemon=True) for pair in itertools.product(users, PROXIES)]
        self._threads = [*readers, *(threading.Thread(target=self._deliver, args=(address,), daemon=True) for address in PROXIES)]
        for thread in self._threads:
            thread.start()

    def close(self) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def servers_since(self, moment: float) -> set[str]:
        return {stay.server for stay in self.stays if stay.last > moment}

    def are_all_served(self, moment: float) -> bool:
        return {stay.user for stay in self.stays if stay.last > moment} == set(self._users)

    def require_one_server(self, group_of: Callable[[str], str]) -> None:
        for one, other in itertools.combinations(self.stays, 2):
            is_at_once = max(one.first, other.first) < min(one.last, other.last)
            is_apart = group_of(one.user) == group_of(other.user) and one.server != other.server
            require(not (is_at_once and is_apart), f"served by two servers at once: {one}, {other}")
        require(not self.bounced, f"mail bounced: {self.bounced}")

    def _read(self, user: str, address: str) -> None:
        while not self._stop.wait(0.2):
            with contextlib.suppress(imaplib.IMAP4.error, OSError), session(user, address=address, seconds=40) as imap:
                imap.xatom("ID", "NIL")
                name = re.search(rb'"name" "([^"]+)"', imap.response("ID")[1][0])
                if name is None or imap.select(self._folder_of(user))[0] != "OK":
                    continue
                stay = Stay(user, name[1].decode(), time.monotonic(), 0)
                self.stays.append(stay)
                while not self._stop.wait(0.2):
                    asked = time.monotonic()
                    imap.noop()
                    stay.last = asked

    def _deliver(self, address: str) -> None:
        for number, user in enumerate(itertools.cycle(self._users)):
            if self._stop.wait(0.5):
                return
            subject = f"{self._label}-{address}-{number}"
            code = send([user], subject, address)[user]
            if code == 250:
                self.acknowledged.append((user, subject))
            elif code >= 500:
                self.bounced.append(subject)


def require_all_there(acknowledged: list[tuple[str, str]]) -> int:
    """Returns the number of doubles."""
    boxes = {user: subjects_of(user) for user in {user for user, _ in acknowledged}}
    missing = [(user, subject) for user, subject in acknowledged if subject not in boxes[user]]
    require(not missing, f"{len(missing)} acknowledged messages are missing: {missing[:5]}")
    return sum(boxes[user][subject] - 1 for user, subject in acknowledged)
