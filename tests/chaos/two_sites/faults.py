"""The faults, and how a seed chooses them."""
import random
from collections.abc import Callable
from dataclasses import dataclass

from rigs import dns

from .layout import HOSTS, SITES, THIRD_PLACE, names_at, names_of
from .world import World

_PLACES = (*SITES, THIRD_PLACE)
_DNS_FAILURES: list[dns.Failure] = ["silence", "SERVFAIL", "NXDOMAIN"]


@dataclass(frozen=True)
class Trouble:
    name: str
    begin: Callable[[World], None]
    end: Callable[[World], None] | None  # None if there is nothing to restore.


def power_loss(name: str, machines: list[str]) -> Trouble:
    return Trouble(name, lambda world: world.power_off(machines, name), lambda world: world.power_on(machines, name))


def site_off(site: str) -> Trouble:
    return power_loss(f"site {site} is off", names_at(site))


def choose(dice: random.Random) -> Trouble:
    kinds = [_machine_off, _any_site_off, _site_cut_off, _link_cut, _dns_fails, _new_address]
    return dice.choices(kinds, weights=[4, 3, 3, 3, 2, 2])[0](dice)


def _machine_off(dice: random.Random) -> Trouble:
    # The mail servers count twice, because their loss starts a failover.
    name = dice.choice([*HOSTS, *names_of("dovecot", "store")])
    return power_loss(f"{name} is off", [name])


def _any_site_off(dice: random.Random) -> Trouble:
    return site_off(dice.choice(SITES))


def _site_cut_off(dice: random.Random) -> Trouble:
    site = dice.choice(SITES)
    outward = [(site, other) for other in _PLACES if other != site]
    inward = [(other, site) for other in _PLACES if other != site]
    return dice.choices([
        _cut(f"site {site} is cut off", outward + inward),
        _cut(f"no packet leaves site {site}", outward),
        _cut(f"no packet enters site {site}", inward)], weights=[2, 1, 1])[0]


def _link_cut(dice: random.Random) -> Trouble:
    one, other = dice.sample(dice.choice([SITES, _PLACES]), 2)
    return dice.choice([
        _cut(f"the link between {one} and {other} is cut", [(one, other), (other, one)]),
        _cut(f"no packet gets from {one} to {other}", [(one, other)])])


def _cut(name: str, directions: list[tuple[str, str]]) -> Trouble:
    return Trouble(name, lambda world: world.cut(directions), lambda world: world.restore(directions))


def _dns_fails(dice: random.Random) -> Trouble:
    failure = dice.choice(_DNS_FAILURES)
    return Trouble(f"the DNS fails with {failure}", lambda world: world.break_dns(failure), lambda world: world.repair_dns(failure))


def _new_address(dice: random.Random) -> Trouble:
    name = dice.choice(names_of("dovecot", "store"))
    return Trouble(f"{name} reboots at a new address", lambda world: world.change_address(name), None)
