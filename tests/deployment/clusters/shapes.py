"""What a cluster consists of, and what is in its operator's way."""
import ipaddress
import json
import random
from dataclasses import dataclass
from typing import Any, Literal

from rigs.dovecot_plugins import Version
from rigs.manual import blocks

PAGE = "cluster.md"
HOST_NAME = "mail.example.org"
Family = Literal[4, 6]

# The last part of each machine's addresses, as in the manual.
NUMBERS = {"test": 1, "desk": 2, "balancer": 5, "old": 7, "new": 8, "proxy-1": 11, "proxy-2": 12, "proxy-3": 13,
           "control-1": 15, "consul-2": 16, "consul-3": 17, "store-1": 21, "store-2": 22}
_PROXIES = ["proxy-1", "proxy-2"]
_STORES_OF_PAGE = ("old", "store-1")
_STORES = [_STORES_OF_PAGE, _STORES_OF_PAGE, ("old", "new"), ("old", "new"), ("store-1", "store-2")]


def address_of(number: int, family: Family) -> str:
    return f"192.0.2.{number}" if family == 4 else f"2001:db8::{number}"


@dataclass(frozen=True)
class Host:
    name: str
    roles: tuple[str, ...] = ()
    dovecot: Version | None = None


@dataclass(frozen=True)
class Shape:
    hosts: tuple[Host, ...]  # In the order of their installation.
    family: Family = 4
    dovecot_family: Family = 4
    spelling: str = "usual"
    has_balancer: bool = False
    has_certbot: bool = False
    has_mta: bool = False
    skips_lmtp_step: bool = False
    late: str | None = None  # The machine whose address comes after its services.

    def names(self, role: str) -> list[str]:
        return sorted(host.name for host in self.hosts if role in host.roles)

    def has_machines_of_page(self) -> bool:
        return {host.name for host in of_page("2.3").hosts} <= {host.name for host in self.hosts}

    def families_of(self, host: Host) -> list[Family]:
        """The first is the one by which the cluster knows the machine."""
        both = [self.dovecot_family, self.family] if host.dovecot else [self.family, self.dovecot_family]
        return list(dict.fromkeys(both))

    def spelled(self, address: str) -> str:
        spellings = {"usual": address, "capitals": address.upper(), "long": ipaddress.ip_address(address).exploded}
        return spellings[self.spelling]

    def __str__(self) -> str:
        families = sorted({self.family, self.dovecot_family})
        parts = [" and ".join(f"IPv{family}" for family in families)]
        parts += [f"{self.spelling} spelling"] if 6 in families else []
        parts.append(f"Consul on {'+'.join(self.names('consul'))}")
        parts += self.names("proxy") + self.names("store")
        parts += [f"Dovecot {host.dovecot} as {host.name}" for host in self.hosts if host.dovecot]
        troubles = {"a balancer": self.has_balancer, "certbot": self.has_certbot, "a local MTA": self.has_mta,
                    "stock LMTP of 2.4": self.skips_lmtp_step, f"a late address at {self.late}": self.late}
        return ", ".join(parts + [trouble for trouble, is_there in troubles.items() if is_there])


def file_of_page() -> dict[str, Any]:
    return dict(json.loads(blocks(PAGE, "Describe the cluster", "json")[0]))


def of_page(version: Version) -> Shape:
    roles = {machine["Name"]: tuple(machine["Roles"]) for machine in file_of_page()["Machines"]}
    order = blocks(PAGE, "Start it", "sh")[0].partition("for machine in ")[2].partition(";")[0].split()
    return Shape(tuple(Host(name, roles[name], version if "dovecot" in roles[name] else None) for name in order))


def of_seed(seed: int) -> Shape:
    """Any 15 seeds in a row have each pair of address families and places of Consul's servers."""
    dice = random.Random(seed)
    versions: list[Version] = ["2.3", "2.4"]
    families: list[tuple[Family, Family]] = [(4, 4), (6, 6), (6, 6), (4, 6), (6, 4)]
    family, dovecot_family = families[seed % len(families)]
    proxies, stores = dice.choice([["proxy-1"], _PROXIES]), dice.choice(_STORES)
    hosts = [Host(name, ("proxy",)) for name in (_PROXIES if stores == _STORES_OF_PAGE else proxies)]
    for name in stores:
        is_reference = name.startswith("store-")
        hosts.append(Host(name, ("store",)) if is_reference else Host(name, ("dovecot",), dice.choice(versions)))
    if seed % 3 == 1:
        hosts += [Host(f"consul-{number}", ("consul",)) for number in (2, 3)]
    elif seed % 3 == 2:
        # Consul's agents need addresses of one family.
        able = [host for host in hosts if family == dovecot_family or not host.dovecot]
        chosen = dice.sample(able, min(2, len(able)))
        hosts += [Host("consul-2", ("consul",))] if len(chosen) == 1 else []
        hosts = [Host(host.name, (*host.roles, "consul"), host.dovecot) if host in chosen else host for host in hosts]
    hosts.append(Host("control-1", ("consul", "operations")))
    dice.shuffle(hosts)
    versions = [host.dovecot for host in hosts if host.dovecot]
    return Shape(
        tuple(hosts), family, dovecot_family if versions else family, dice.choice(["usual", "capitals", "long"]),
        has_balancer=any(host.name == "proxy-2" for host in hosts),
        has_certbot=dice.random() < 0.4,
        has_mta=dice.random() < 0.4,
        skips_lmtp_step=dice.random() < 0.5 and any(host.name == "old" and host.dovecot == "2.4" for host in hosts),
        late=dice.choice(hosts).name if dice.random() < 0.5 else None)
