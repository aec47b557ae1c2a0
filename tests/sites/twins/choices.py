"""What a seed chooses: the server, the proxy's set-up, and those policies that this set-up claims to honour."""
import random
from dataclasses import dataclass, replace
from typing import Literal, get_args

from rigs.dovecot_plugins import Version

Rule = Literal[
    "aliases", "catch-all", "sender-domain", "sender-login", "blocked-senders", "blocked-clients", "blocked-helo",
    "greylisting", "content-filter", "mydestination", "suspension", "password-change", "send-only", "allow-nets",
    "quota", "connection-limit"]
# Taken in turn, so that a short range of seeds has each of them.
_SERVERS = ["postfix+dovecot-2.3", "exim+dovecot-2.4", "cyrus", "postfix+dovecot-2.4", "exim+dovecot-2.3", "courier",
            "postfix+dovecot-2.3", "cyrus", "postfix+dovecot-2.4"]
# With this one, the seeds 1 to 40 have especially many different pairs of choices.
_OFFSET = 6435


@dataclass(frozen=True)
class Choices:
    server: str
    provider: str
    login: str
    mail: str  # How the proxy delivers: smtp, lmtp or none.
    submission: str  # splice, relay, no-port (the store offers none, so the proxy relays) or none.
    is_same_machine: bool
    has_standby: bool
    is_mta_told: bool  # The MTA has the manual's lines for the client's address.
    file_has_limits: bool  # The users' file repeats the store's suspensions, networks and protocols.
    rules: frozenset[Rule] = frozenset()

    @property
    def mta(self) -> str:
        return self.server.rpartition("+")[0]

    @property
    def version(self) -> Version:
        return "2.4" if self.server.endswith("2.4") else "2.3"

    @property
    def relays(self) -> bool:
        return self.submission in ("relay", "no-port")

    @property
    def mta_reads_passwords(self) -> bool:
        """Debian 12's Exim hangs when it asks Dovecot 2.4. In the file, it sees neither master users nor networks."""
        return self.server == "exim+dovecot-2.4"

    @property
    def uses_proxy_protocol(self) -> bool:
        return self.mta == "exim" and self.is_mta_told

    @property
    def set_up(self) -> list[str]:
        words = [f"provider={self.provider}", f"login={self.login}", f"mail={self.mail}", f"submission={self.submission}",
                 "same-machine" if self.is_same_machine else "other-machine", "standby" if self.has_standby else "static"]
        if self.mta:
            words.append("mta-told" if self.is_mta_told else "mta-untold")
        if self.file_has_limits:
            words.append("limits-in-file")
        return words


def choose(seed: int) -> Choices:
    chance = random.Random(seed + _OFFSET)
    server = _SERVERS[(seed - 1) % len(_SERVERS)]
    provider = chance.choice(["store", "store", "store", "file", "file"])
    login = chance.choice(["password", "master"]) if provider == "file" and server != "courier" else "password"
    place = chance.choice(["same", "same", "other", "other", "standby"])
    mail = submission = "none"
    if "dovecot" in server:
        mail = chance.choice(["smtp", "smtp", "smtp", "lmtp"])
        submission = chance.choice(["splice", "splice", "relay", "no-port"])
    elif server == "cyrus" and place != "same":  # Its LMTP wants the proxy's certificate.
        mail = "lmtp"
    # Untold, an MTA would charge all wrong passwords to the proxy, and Exim would check no recipient from loopback.
    must_be_told = submission == "splice" or (server.startswith("exim") and place == "same")
    is_told = must_be_told or chance.random() < 0.6
    file_decides_alone = login == "master" or submission in ("relay", "no-port")
    choices = Choices(server, provider, login, mail, submission, place == "same", place == "standby", is_told,
                      file_has_limits=provider == "file" and file_decides_alone)
    if choices.mta_reads_passwords and login == "master" and submission == "splice":
        choices = replace(choices, submission="relay")
    honoured = _honoured(choices)
    return replace(choices, rules=frozenset(rule for rule in get_args(Rule) if chance.random() < 0.75 and rule in honoured))


def _honoured(choices: Choices) -> set[Rule]:
    """Follows "Where the proxy replaces a part of the server" in docs/differences.md."""
    rules: set[Rule] = {"suspension", "password-change"}
    if choices.server != "courier":  # Courier limits connections by the client's address, which it cannot be told.
        rules.add("connection-limit")
    if choices.mail != "none":
        rules.add("quota")
    if not choices.mta:
        return rules
    rules.add("send-only")
    if not (choices.mta_reads_passwords and choices.relays):
        rules.add("allow-nets")
    if choices.mta == "postfix":
        rules.add("mydestination")
    if choices.submission == "splice":
        rules.add("sender-login")
    if choices.mail == "smtp" or choices.provider == "file":
        rules |= {"aliases", "catch-all"}
    if choices.mail == "smtp":
        rules |= {"sender-domain", "content-filter"}
    if choices.mail == "smtp" and choices.is_mta_told:
        rules |= {"blocked-senders", "blocked-clients", "blocked-helo", "greylisting"}
    return rules
