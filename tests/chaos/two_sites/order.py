"""Plays one order of faults."""
import random
import time

from rigs.checks import Fault
from rigs.manual import blocks

from . import faults
from .advice import commands_in
from .daily_work import DailyWork
from .faults import Trouble
from .journal import Journal
from .judge import Judge
from .layout import PAGE
from .on_call import OnCall
from .outages import Outages
from .power_switch import PowerSwitch
from .terminal import Terminal
from .users import DOVECOT_USER, REFERENCE_USER, Users
from .world import World

_MONITORING_SECONDS = 12  # How often the operator looks.
_COMPLAINT_SECONDS = 10  # Once users have been locked out for this long, the operator looks all the time.
_RECOVERED_WITHIN_SECONDS = 480
_NOT_RECOVERED = ("standby_behind", "server_down", "store_down", "proxy_silent", "no_proxy", "unknown")
_MOST_AT_ONCE = 3


class Order:
    def __init__(self, world: World, terminal: Terminal, users: Users, switch: PowerSwitch, journal: Journal, seed: int) -> None:
        self._terminal = terminal
        self._users = users
        self._journal = journal

        # What the operator meets depends on timing, so it must not change the faults that a seed gives.
        self._fault_dice = random.Random(seed)
        self._dice = random.Random(f"operator {seed}")
        self._judge = Judge(world, users, switch)
        self._outages = Outages(world, self._judge, journal, self._dice)
        self._on_call = OnCall(world, terminal, self._judge, self._outages, journal)
        self._work = DailyWork(terminal, self._judge, journal, self._dice)
        self._looked_at = time.monotonic()

    def play(self, count: int) -> None:
        self._watch(0)
        for _ in range(count):
            is_single = self._are_sites_well()
            self._work.do_some()
            self._begin(faults.choose(self._fault_dice), is_single)
            if self._dice.random() < 0.25:
                time.sleep(self._dice.uniform(0, 10))
            else:
                self._watch(self._dice.uniform(20, 50))
            while self._outages.active and (len(self._outages.active) >= _MOST_AT_ONCE or self._dice.random() < 0.5):
                self._outages.restore_one()
                self._watch(self._dice.uniform(0, 20))

    def lose_serving_site(self) -> str:
        """Returns how long it took until the users could log in again."""
        self._watch(0)
        self._wait_for_recovery()
        self._begin(faults.site_off("A"), is_single=True)
        lost_at = time.monotonic()
        self._watch(0)
        reference_at = self._users.first_login_after(REFERENCE_USER, lost_at)
        dovecot_at = self._users.first_login_after(DOVECOT_USER, lost_at)
        times = f"logins after the loss: reference store {reference_at - lost_at:.1f} s, Dovecot {dovecot_at - lost_at:.1f} s"
        if DOVECOT_USER in self._judge.advised_at:
            times += f", which is {dovecot_at - self._judge.advised_at[DOVECOT_USER]:.1f} s after the command"
        return times

    def finish(self) -> None:
        """Restores everything, does what the manual says for the return of a site, and looks for the mail."""
        self._outages.restore_all()
        self._work.wait()
        self._watch(0)
        self._wait_for_recovery()
        search = self._terminal.run(self._terminal.machine, blocks(PAGE, "When the site returns", "sh")[0])
        self._judge.check_records()
        self._users.close()
        for command in commands_in(search.output, "user merge"):
            self._terminal.must_run(self._terminal.machine, command)
            self._journal.counts["merges"] += 1
        self._judge.check_mail()
        self._journal.counts["messages"] = sum(map(len, self._users.acknowledged.values()))
        self._journal.counts["outdated reads during a cut"] = len(self._users.outdated_logins)

    def _begin(self, trouble: Trouble, is_single: bool) -> None:
        self._journal.counts["faults"] += 1
        self._outages.begin(trouble, is_single)

    def _are_sites_well(self) -> bool:
        status = None if self._outages.active else self._on_call.look()
        return status is not None and all(problem.kind == "on_standby" for problem in status.problems)

    def _watch(self, least_seconds: float) -> None:
        """Lets the operator work, until the time has passed and all users are served who can be."""
        until = time.monotonic() + least_seconds
        while True:
            self._judge.check_records()
            waiting = self._judge.locked_out()
            if not waiting and time.monotonic() >= until:
                return
            has_complaints = any(seconds > _COMPLAINT_SECONDS for seconds in waiting.values())
            if has_complaints or time.monotonic() - self._looked_at > _MONITORING_SECONDS:
                status = self._on_call.look()
                self._judge.check_lock_outs(status)
                if status:
                    self._on_call.follow(status)
                self._looked_at = time.monotonic()
            time.sleep(1)

    def _wait_for_recovery(self) -> None:
        """Waits until both standbys could take over."""
        deadline = time.monotonic() + _RECOVERED_WITHIN_SECONDS
        while True:
            status = self._on_call.look()
            if status and not any(map(status.has, _NOT_RECOVERED)):
                return
            if time.monotonic() > deadline:
                raise Fault(f"no fault is left, but the sites do not recover:\n{status.details() if status else 'Consul has no leader.'}")
            self._judge.check_records()
            time.sleep(3)
