"""Alice and Bob, who read and get mail from outside the cluster."""
import contextlib
import imaplib
import itertools
import re
import smtplib
import socket
import ssl
from collections.abc import Iterator

from rigs.checks import Fault, require
from rigs.waiting import wait_for

from .shapes import HOST_NAME
from .site import ALICE, BOB, PASSWORD, Site

_TIMEOUT_SECONDS = 120


class Bounce(Exception):
    """Unlike a Fault, this does not pass by waiting."""


class _Imap(imaplib.IMAP4):
    """Verifies the cluster's name at whichever address it connects to."""

    def __init__(self, address: str, authority: str) -> None:
        self._tls = ssl.create_default_context(cadata=authority)
        super().__init__(address, 993, _TIMEOUT_SECONDS)

    def _create_socket(self, timeout: float) -> socket.socket:
        return self._tls.wrap_socket(socket.create_connection((self.host, self.port), timeout), server_hostname=HOST_NAME)


class Users:
    """Each method raises Fault if a user is not served."""

    def __init__(self, site: Site) -> None:
        self._site = site
        self._numbers = itertools.count(1)
        self.passwords = {ALICE: PASSWORD, BOB: PASSWORD}
        self.subjects = {ALICE: {"old mail"} if "old" in site.hosts else set(), BOB: set[str]()}
        self.authority = ""

    def trust_proxies(self) -> None:
        file = "fullchain.pem" if "Tls" in self._site.settings.get("Proxy", {}) else "cluster/trial-ca.pem"
        self.authority = self._site.run("desk", f"cat {file}")

    @contextlib.contextmanager
    def session(self, machine: str, user: str) -> Iterator[imaplib.IMAP4]:
        """A session with the INBOX selected, which must last as long as the block."""
        try:
            with _Imap(self._site.address(machine), self.authority) as imap:
                imap.login(user, self.passwords[user])
                require(imap.select()[0] == "OK", f"{user} cannot select the INBOX at {machine}")
                yield imap
                imap.noop()
        except (OSError, imaplib.IMAP4.error) as error:
            raise Fault(f"the session of {user} at {machine}: {error}") from error

    def log_in(self, machine: str, user: str) -> None:
        """What comes after the login is not judged, because a node that stops ends its sessions."""
        try:
            imap = _Imap(self._site.address(machine), self.authority)
            with imap.socket(), imap.file:
                imap.login(user, self.passwords[user])
        except (OSError, imaplib.IMAP4.error) as error:
            raise Fault(f"the login of {user} at {machine}: {error}") from error

    def refusal_of(self, machine: str, user: str, password: str) -> str:
        with _Imap(self._site.address(machine), self.authority) as imap:
            try:
                imap.login(user, password)
            except imaplib.IMAP4.error as refusal:
                return str(refusal)
        raise Fault(f"{machine} lets {user} in with the password '{password}'")

    def send(self, machine: str, user: str) -> None:
        subject = f"message {next(self._numbers)}"
        try:
            with smtplib.SMTP(self._site.address(machine), 25, "client.example.net", _TIMEOUT_SECONDS) as smtp:
                smtp.sendmail("me@example.net", user, f"Subject: {subject}\r\n\r\nHello\r\n")
                self.subjects[user].add(subject)
        except OSError as error:
            if any(code >= 500 for code in _codes_of(error)):
                raise Bounce(f"mail for {user} has bounced at {machine}: {error}") from error
            raise Fault(f"mail for {user} at {machine}: {error}") from error

    def read(self, machine: str, user: str) -> set[str]:
        """Returns the subjects in the INBOX, which must have each message that was accepted."""
        accepted = self.subjects[user].copy()
        with self.session(machine, user) as imap:
            _, parts = imap.uid("FETCH", "1:*", "(BODY.PEEK[HEADER.FIELDS (SUBJECT)])")
        headers = "".join(part[1].decode() for part in parts if isinstance(part, tuple))
        found = set(re.findall(r"Subject: (.*?)\r\n", headers))
        require(accepted <= found, f"at {machine}, {user} lacks {sorted(accepted - found)}")
        return found

    def require_served(self) -> bool:
        for proxy, user in itertools.product(self._site.names("proxy"), self.passwords):
            self.send(proxy, user)
            self.read(proxy, user)
        return True

    def wait_until_served(self) -> None:
        wait_for("each proxy to serve both users", self.require_served, interval=1, tolerated=Fault)


def _codes_of(error: OSError) -> list[int]:
    if isinstance(error, smtplib.SMTPRecipientsRefused):
        return [code for code, _ in error.recipients.values()]
    return [error.smtp_code] if isinstance(error, smtplib.SMTPResponseException) else []
