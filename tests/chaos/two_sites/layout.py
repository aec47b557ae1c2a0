"""The machines of docs/two-sites.md."""
from dataclasses import dataclass
from typing import Literal, TypeAlias

Role: TypeAlias = Literal["balancer", "proxy", "control", "witness", "dovecot", "store"]

PAGE = "two-sites.md"
DOVECOT_STORE = "mail"
REFERENCE_STORE = "store-1"
SITES = ("A", "B")
THIRD_PLACE = "C"
CLIENTS = "clients"  # The script itself: the users, the senders and the DNS.
CLIENTS_ADDRESS = "192.0.2.1"


@dataclass(frozen=True)
class Host:
    name: str
    role: Role
    site: str
    first_address: str

    @property
    def dns_name(self) -> str:
        return f"{self.name}.example.org"


HOSTS = {host.name: host for host in [
    Host("lb-1", "balancer", "A", "192.0.2.5"),
    Host("lb-2", "balancer", "B", "192.0.2.6"),
    Host("proxy-1", "proxy", "A", "192.0.2.11"),
    Host("proxy-2", "proxy", "A", "192.0.2.12"),
    Host("proxy-3", "proxy", "B", "192.0.2.13"),
    Host("proxy-4", "proxy", "B", "192.0.2.14"),
    Host("control-1", "control", "A", "192.0.2.15"),
    Host("control-2", "control", "B", "192.0.2.16"),
    Host("witness", "witness", THIRD_PLACE, "192.0.2.17"),
    Host("mail-1", "dovecot", "A", "192.0.2.21"),
    Host("mail-2", "dovecot", "B", "192.0.2.22"),
    Host("store-1a", "store", "A", "192.0.2.31"),
    Host("store-1b", "store", "B", "192.0.2.32"),
]}


def names_of(*roles: Role) -> list[str]:
    return [host.name for host in HOSTS.values() if host.role in roles]


def names_at(site: str) -> list[str]:
    return [host.name for host in HOSTS.values() if host.site == site]


def addresses_of(*roles: Role) -> list[str]:
    return [HOSTS[name].first_address for name in names_of(*roles)]


def servers_of(store: str) -> list[str]:
    return names_of("dovecot" if store == DOVECOT_STORE else "store")
