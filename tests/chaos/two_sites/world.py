"""Which machines are on, which links work, and therefore who reaches whom."""
import itertools
import threading
import time
from collections import Counter

from rigs import dns

from .layout import CLIENTS, HOSTS, names_of, servers_of
from .machines import Machines

ONE_WAY_SECONDS = 0.010
_FIRST_FREE_HOST = 41


class World:
    """Faults may overlap: a machine is off while it has any reason to be. Each change is made under the lock."""

    def __init__(self, machines: Machines) -> None:
        self.machines = machines
        self.lock = threading.RLock()
        self.changed_at = time.monotonic()
        self._reasons_off: dict[str, set[str]] = {name: set() for name in HOSTS}
        self._booted_at = dict.fromkeys(HOSTS, time.monotonic())
        self._cuts: Counter[tuple[str, str]] = Counter()
        self._last_cut_at = float("-inf")
        self._dns_failures: list[dns.Failure] = []
        self._free_hosts = itertools.count(_FIRST_FREE_HOST)

        # Machines whose new address no proxy can know, because the DNS has been failing since the change.
        self._unresolved: set[str] = set()

        # Since when most proxies have reached each Dovecot without a break.
        self._reached_since: dict[str, float] = {}

    def boot(self) -> None:
        """Starts Consul first, because the other programs need its tokens."""
        for name in HOSTS:
            self.machines.wan.connect(name, self.machines.addresses[name])
        self._apply()
        for name in HOSTS:
            self.machines.start_consul(name)
        self.machines.make_tokens()
        for name in HOSTS:
            self.machines.start_program(name)

    def power_off(self, names: list[str], reason: str) -> None:
        with self.lock:
            for name in names:
                self._reasons_off[name].add(reason)

            # The packets vanish first, so that no peer learns that the connections have ended.
            self._apply()
            for name in names:
                self.machines.kill_all(name)

    def power_on(self, names: list[str], reason: str) -> None:
        with self.lock:
            for name in names:
                was_off = not self.is_on(name)
                self._reasons_off[name].discard(reason)
                if was_off and self.is_on(name):
                    self._booted_at[name] = time.monotonic()
                    self.machines.wan.connect(name, self.machines.addresses[name])
                    self._apply()
                    self.machines.start_consul(name)
                    self.machines.start_program(name)
            self._apply()

    def cut(self, directions: list[tuple[str, str]]) -> None:
        """Each direction is a pair of sites."""
        with self.lock:
            self._cuts.update(directions)
            self._apply()

    def restore(self, directions: list[tuple[str, str]]) -> None:
        with self.lock:
            self._cuts -= Counter(directions)
            self._last_cut_at = time.monotonic()
            self._apply()

    def break_dns(self, failure: dns.Failure) -> None:
        with self.lock:
            self._dns_failures.append(failure)
            self._apply()

    def repair_dns(self, failure: dns.Failure) -> None:
        with self.lock:
            self._dns_failures.remove(failure)
            if not self._dns_failures:
                self._unresolved.clear()
            self._apply()

    def change_address(self, name: str) -> None:
        """Reboots the machine at a new address, and points its name there."""
        with self.lock:
            self.power_off([name], "new address")
            address = f"192.0.2.{next(self._free_hosts)}"
            self.machines.addresses[name] = self.machines.dns_records[HOSTS[name].dns_name] = address
            if self._dns_failures:
                self._unresolved.add(name)
            self.power_on([name], "new address")

    def is_on(self, name: str) -> bool:
        return not self._reasons_off[name]

    def seconds_on(self, name: str) -> float:
        return time.monotonic() - self._booted_at[name]

    def reach(self, one: str, other: str) -> bool:
        return self._passes(one, other) and self._passes(other, one) and not self._unresolved & {one, other}

    def has_quorum(self, name: str) -> bool:
        """Says whether the machine reaches a Consul server that reaches another."""
        voters = itertools.permutations(names_of("control", "witness"), 2)
        return any(self.reach(name, first) and self.reach(first, second) for first, second in voters)

    def can_serve(self, store: str) -> bool:
        """Says whether Consul's quorum, a proxy behind a load balancer, and a server of the store reach each other."""
        ways = itertools.product(names_of("balancer"), names_of("proxy"), servers_of(store))
        return any(self.reach(balancer, proxy) and self.reach(proxy, server) and self.has_quorum(proxy) and self.has_quorum(server)
                   for balancer, proxy, server in ways)

    def seconds_reached(self, server: str) -> float:
        """For how long most of the proxies that have Consul have reached this Dovecot."""
        return time.monotonic() - self._reached_since.get(server, time.monotonic())

    def seconds_without_cut(self) -> float:
        return 0 if self._cuts else time.monotonic() - self._last_cut_at

    def _passes(self, source: str, target: str) -> bool:
        if CLIENTS in (source, target):
            return all(name == CLIENTS or self.is_on(name) for name in (source, target))
        return self.is_on(source) and self.is_on(target) and (HOSTS[source].site, HOSTS[target].site) not in self._cuts

    def _apply(self) -> None:
        self.changed_at = time.monotonic()
        self.machines.dns_failure = self._dns_failures[-1] if self._dns_failures else None
        for source, target in itertools.permutations([CLIENTS, *HOSTS], 2):
            is_local = CLIENTS in (source, target) or HOSTS[source].site == HOSTS[target].site
            delay = 0 if is_local else ONE_WAY_SECONDS
            self.machines.wan.set_delay(source, target, delay if self._passes(source, target) else None)
        voting = [proxy for proxy in names_of("proxy") if self.has_quorum(proxy)]
        for server in names_of("dovecot"):
            if 2 * sum(self.reach(proxy, server) for proxy in voting) > len(voting):
                self._reached_since.setdefault(server, self.changed_at)
            else:
                self._reached_since.pop(server, None)
