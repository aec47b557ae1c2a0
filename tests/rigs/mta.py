"""What a site asks of its MTA. Postfix and Exim each say it in their own usual way."""
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field


@dataclass(frozen=True)
class Policy:
    """An option that is left out adds nothing to Debian's configuration."""

    # Whole addresses.
    mailboxes: Sequence[str] = ()
    # From an address to its target. "@example.org" is a catch-all.
    aliases: Mapping[str, str] = field(default_factory=dict)
    # The name of a Dovecot with `offers_sasl`. It checks passwords after STARTTLS, and takes the mail by LMTP.
    # Without one, each mailbox is the Maildir NAME/mail/ADDRESS.
    dovecot: str | None = None
    # The name of the server that gets the mail for other domains.
    smarthost: str | None = None
    # Addresses or networks that may relay, beside loopback.
    trusted_clients: Sequence[str] = ()

    # A sender's domain must be in the site's `dns_records`, or be the MTA's own.
    checks_sender_domain: bool = False
    # After a login, the sender must be the login name or one of its aliases.
    checks_sender_login: bool = False

    # The blocklists spare trusted clients, and those that have logged in.
    blocked_senders: Sequence[str] = ()
    blocked_clients: Sequence[str] = ()
    # A zone of the site's `dns_records` (RFC 5782).
    dns_blocklist: str | None = None

    @property
    def domains(self) -> list[str]:
        return sorted({address.rpartition("@")[2] for address in self.targets})

    @property
    def targets(self) -> dict[str, str]:
        """Each mailbox is its own target, or a catch-all would take its mail."""
        return {**{address: address for address in self.mailboxes}, **self.aliases}


NO_POLICY = Policy()


def table(rows: Mapping[str, str]) -> str:
    """Returns a file for Postfix's texthash and Exim's lsearch."""
    return "".join(f"{key} {value}\n" for key, value in rows.items())
