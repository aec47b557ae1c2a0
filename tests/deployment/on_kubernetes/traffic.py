"""Users who log in and get mail through the load balancer all the time."""
import contextlib
import imaplib
import itertools
import re
import smtplib
import ssl
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path

from .surroundings import HOST_NAME, PASSWORD

_PAUSE_SECONDS = 0.3
_TIMEOUT_SECONDS = 90


class Traffic:
    def __init__(self, users: list[str], authority: Path) -> None:
        self.users = users
        self.logins = 0
        self.failures: list[str] = []
        self.accepted: dict[str, list[int]] = {user: [] for user in users}
        self._tls = ssl.create_default_context(cafile=authority)
        self._stop = threading.Event()
        self._logging_in, self._sending = threading.Lock(), threading.Lock()
        work = (self._log_in, self._logging_in), (self._send, self._sending)
        self._threads = [threading.Thread(target=self._repeat, args=each, daemon=True) for each in work]

    def start(self) -> None:
        """Each user first gets a message."""
        for number, user in enumerate(self.users):
            self._send(user, -1 - number)
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        with self._logging_in, self._sending:
            yield

    def lost_messages(self) -> list[str]:
        """Names each message that got its 250 and is not in its user's INBOX exactly once."""
        lost = []
        for user, accepted in self.accepted.items():
            with self._open(user) as imap:
                _, data = imap.fetch("1:*", "(BODY.PEEK[HEADER.FIELDS (SUBJECT)])")
            present = Counter(int(number) for number in re.findall(r"Subject: number (-?\d+)", str(data)))
            lost += [f"{user} has message {number} {present[number]} times" for number in accepted if present[number] != 1]
        return lost

    def _repeat(self, step: Callable[[str, int], None], busy: threading.Lock) -> None:
        for number, user in enumerate(itertools.cycle(self.users)):
            try:
                with busy:
                    step(user, number)
            except (OSError, imaplib.IMAP4.error) as error:
                self.failures.append(f"{time.strftime('%T')} {step.__name__} of {user}: {error!r}")
            if self._stop.wait(_PAUSE_SECONDS):
                return

    def _open(self, user: str) -> imaplib.IMAP4:
        imap = imaplib.IMAP4_SSL(HOST_NAME, ssl_context=self._tls, timeout=_TIMEOUT_SECONDS)
        imap.login(user, PASSWORD)
        imap.select("INBOX", readonly=True)
        return imap

    def _log_in(self, user: str, _: int) -> None:
        self._open(user).logout()
        self.logins += 1

    def _send(self, user: str, number: int) -> None:
        with smtplib.SMTP(HOST_NAME, local_hostname="sender.example.net", timeout=_TIMEOUT_SECONDS) as smtp:
            smtp.sendmail("sender@example.net", [user], f"Subject: number {number}\r\n\r\nText\r\n")
            self.accepted[user].append(number)
