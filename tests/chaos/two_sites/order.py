"""Plays one order of faults with its operator, and judges what the users get."""
import json
import random
import threading
import time
from collections import Counter

from rigs.checks import Fault, require
from rigs.manual import blocks

from . import faults
from .advice import ForcedSwitch, Status, commands_in, read_status
from .faults import Trouble
from .journal import Journal
from .layout import DOVECOT_STORE, HOSTS, PAGE, REFERENCE_STORE, names_of
from .power_switch import PowerSwitch
from .terminal import Terminal
from .users import DOVECOT_USER, MOVED_USERS, REFERENCE_USER, REMAPPED_USER, USERS, Users
from .world import World

_CRITICAL_WITHIN_SECONDS = 60
_SERVED_WITHIN_SECONDS = 120
_HOLD_REPORTED_WITHIN_SECONDS = 100  # status reports a hold after 75 s.
_RECOVERED_WITHIN_SECONDS = 480
_FRESH_SECONDS = 15  # A user who is served logs in and gets mail at least this often.
_MONITORING_SECONDS = 12  # The operator looks this often, and all the time when users have been locked out for the next figure.
_COMPLAINT_SECONDS = 10
_MOST_AT_ONCE = 3
_NOT_RECOVERED = ("standby_behind", "server_down", "store_down", "proxy_silent", "no_proxy", "unknown")


class Order:
    def __init__(self, world: World, terminal: Terminal, users: Users, switch: PowerSwitch, journal: Journal, seed: int) -> None:
        self.counts: Counter[str] = Counter()
        self._world = world
        self._terminal = terminal
        self._users = users
        self._switch = switch
        self._journal = journal

        # What the operator meets depends on timing, so it must not change the faults that a seed gives.
        self._fault_dice = random.Random(seed)
        self._dice = random.Random(-seed)
        self._active: list[Trouble] = []
        self._remapped_to = DOVECOT_STORE
        self._remapped_at = float("-inf")
        self._to_move = list(MOVED_USERS)
        self._move: threading.Thread | None = None
        self._advised_at: float | None = None
        self._looked_at = time.monotonic()
        self._last_summary = ""
        self._judged_logins = 0

        # True while the only fault is one that has hit sites without any problem.
        self._is_first_fault = False

    def play(self, count: int) -> None:
        troubles = [faults.choose(self._fault_dice) for _ in range(count)]
        self._watch(0)
        for trouble in troubles:
            self._do_daily_work()
            self._begin(trouble)
            if self._dice.random() < 0.25:
                time.sleep(self._dice.uniform(0, 10))
            else:
                self._watch(self._dice.uniform(20, 50))
            self._dice.shuffle(self._active)
            while self._active and (len(self._active) >= _MOST_AT_ONCE or self._dice.random() < 0.5):
                self._restore_one()
                self._watch(self._dice.uniform(0, 20))

    def lose_serving_site(self) -> str:
        """Returns how long it took until the users could log in again."""
        self._watch(0)
        self._begin(faults.site_off("A"))
        lost_at = time.monotonic()
        self._watch(0)
        back_at = {user: self._users.first_login_after(user, lost_at) for user in (DOVECOT_USER, REFERENCE_USER)}
        times = f"logins after the loss: reference store {back_at[REFERENCE_USER] - lost_at:.1f} s, Dovecot {back_at[DOVECOT_USER] - lost_at:.1f} s"
        if self._advised_at is not None:
            times += f", which is {back_at[DOVECOT_USER] - self._advised_at:.1f} s after the command"
        return times

    def _begin(self, trouble: Trouble) -> None:
        machine = None if self._active else self._terminal.find_machine()
        self._is_first_fault = machine is not None and all(problem.kind == "on_standby" for problem in self._look(machine).problems)
        self._journal.note(f"FAULT: {trouble.name}")
        self.counts["faults"] += 1
        self._advised_at = None
        trouble.begin(self._world)
        if trouble.end:
            self._active.append(trouble)

    def _watch(self, least_seconds: float) -> None:
        """Lets the operator work, until the time has passed and all users are served who can be."""
        until = time.monotonic() + least_seconds
        while True:
            self._check_records()
            waiting = self._locked_out()
            if not waiting and time.monotonic() >= until:
                return
            has_complaints = any(seconds > _COMPLAINT_SECONDS for seconds in waiting.values())
            if has_complaints or time.monotonic() - self._looked_at > _MONITORING_SECONDS:
                machine = self._terminal.find_machine()
                status = self._look(machine) if machine else None
                self._judge(status)
                if machine and status:
                    self._follow(machine, status)
                self._looked_at = time.monotonic()
            time.sleep(1)

    def finish(self) -> None:
        """Restores everything, does what the manual says for the return of a site, and looks for the mail."""
        self._restore_all()
        self._watch(0)
        if self._move:
            self._move.join()
        machine = self._wait_for_recovery()
        self._watch(0)
        search = self._terminal.run(machine, blocks(PAGE, "When the site returns", "sh")[0])
        self._check_records()
        self._users.close()
        for command in commands_in(search.output, "user merge"):
            self._terminal.must_run(machine, command)
            self.counts["merges"] += 1
        for user in USERS:
            missing = self._users.missing_of(user)
            require(not missing, f"{user} lacks {len(missing)} acknowledged messages: {missing[:10]}")
            self.counts["messages"] += len(self._users.acknowledged[user])
        self.counts["fences"] += self._switch.fences

    def _do_daily_work(self) -> None:
        """Remaps a user, and begins a move that the next fault may hit."""
        machine = self._terminal.find_machine()
        if machine is None:
            return
        if self._dice.random() < 0.4:
            self._remap(machine, REFERENCE_STORE if self._remapped_to == DOVECOT_STORE else DOVECOT_STORE)
        if self._to_move and not self._is_moving() and self._dice.random() < 0.6:
            self._move = threading.Thread(target=self._move_next, args=(machine,), daemon=True)
            self._move.start()
            time.sleep(self._dice.uniform(0, 8))

    def _remap(self, machine: str, store: str) -> None:
        # Without an answer, the write may have happened or not.
        answer = self._terminal.run(machine, f"consul kv put mailproxy/users/{REMAPPED_USER} {store}")
        self._remapped_to = store if answer.exit_code == 0 else ""
        self._remapped_at = time.monotonic()
        self.counts["remaps"] += answer.exit_code == 0

    def _move_next(self, machine: str) -> None:
        user = self._to_move.pop(0)
        if self._terminal.run(machine, f"mailproxy user move {user} {REFERENCE_STORE}").exit_code == 0:
            self.counts["moves"] += 1
        else:
            self.counts["moves that failed"] += 1
            self._to_move.append(user)

    def _is_moving(self) -> bool:
        return self._move is not None and self._move.is_alive()

    def _locked_out(self) -> dict[str, float]:
        """Returns the users who should be served and are not, each with the seconds since the clock began for it."""
        now = time.monotonic()
        waiting = {}
        for user in USERS:
            store = {DOVECOT_USER: DOVECOT_STORE, REFERENCE_USER: REFERENCE_STORE, REMAPPED_USER: self._remapped_to}.get(user)
            needed = [store] if store else [DOVECOT_STORE, REFERENCE_STORE]
            changed_at = max(self._world.changed_at, self._remapped_at) if user == REMAPPED_USER else self._world.changed_at
            served_at = self._users.served_at(user, store or None)
            if all(map(self._world.can_serve, needed)) and served_at < max(changed_at, now - _FRESH_SECONDS):
                waiting[user] = now - max(changed_at, served_at)
        return waiting

    def _look(self, machine: str) -> Status:
        status = read_status(self._terminal.ask(machine, "mailproxy status --json"))
        if status.summary() != self._last_summary:
            self._last_summary = status.summary()
            self._journal.note(f"status at {machine} is {status.summary()}\n{status.details()}".strip())
        return status

    def _judge(self, status: Status | None) -> None:
        """`status` is None if no operations node has a Consul with a leader."""
        now = time.monotonic()
        for user, seconds in self._locked_out().items():
            errors = [error for (whose, _), error in self._users.last_errors.items() if whose == user]
            evidence = f"{errors}\n{status.details() if status else 'Consul has no leader.'}"
            if status and not status.is_critical:
                seconds_when_asked = seconds - (now - status.asked_at)
                if user not in MOVED_USERS:
                    is_overdue = seconds_when_asked > _CRITICAL_WITHIN_SECONDS
                else:
                    is_overdue = seconds_when_asked > _HOLD_REPORTED_WITHIN_SECONDS and not status.has("users_held")
                require(not is_overdue, f"{user} has been locked out for {seconds:.0f} s, and status is not critical: {evidence}")
            if self._advised_at is not None:
                is_overdue = min(seconds, now - self._advised_at) > _SERVED_WITHIN_SECONDS
                require(not is_overdue, f"{user} is still locked out two minutes after the advice was followed: {evidence}")
            require(seconds < 2 * _SERVED_WITHIN_SECONDS, f"{user} has been locked out for {seconds:.0f} s without advice: {evidence}")

    def _follow(self, machine: str, status: Status) -> None:
        waiting = self._locked_out()
        switch = status.forced_switch()
        if switch and self._force(machine, switch):
            return
        if status.has("users_held") and self._end_holds(machine, [user for user in waiting if user in MOVED_USERS]):
            return

        # All other advice is to repair something. The operator first leaves the time for a failover.
        needs_repair = any(seconds > _CRITICAL_WITHIN_SECONDS for seconds in waiting.values())
        if status.is_critical and needs_repair and self._advised_at is None:
            require(not self._is_first_fault, f"one fault has locked {', '.join(waiting)} out until it is repaired:\n{status.details()}")
            self._journal.note(f"the operator repairs everything, because {', '.join(waiting)} cannot work:\n{status.details()}")
            self.counts["lock-outs that needed a repair"] += 1
            self._restore_all()
            self._advised_at = time.monotonic()

    def _force(self, machine: str, switch: ForcedSwitch) -> bool:
        """Returns false if there is no server to switch to."""
        server = switch.server or self._idle_server(machine)
        if server is None:
            return False
        for proxy in switch.to_isolate:
            if self._world.is_on(proxy):
                is_well = HOSTS[proxy].site == HOSTS[machine].site and self._world.seconds_on(proxy) > _CRITICAL_WITHIN_SECONDS
                require(not is_well, f"status advises to isolate {proxy}, which runs at the operator's own site")
                self._journal.note(f"the operator isolates {proxy}")
                isolation = faults.power_loss(f"{proxy} is isolated", [proxy])
                isolation.begin(self._world)
                self._active.append(isolation)
        self._advised_at = self._advised_at or time.monotonic()
        self.counts["forced switches"] += 1
        self._terminal.run(machine, blocks(PAGE, "When a site is lost", "sh")[0].replace("mail-2", server))
        return True

    def _idle_server(self, machine: str) -> str | None:
        """The Dovecot that has no users, if it works and the other does not."""
        working = [name for name in names_of("dovecot") if self._world.reach(machine, name)]
        answer = self._terminal.ask(machine, f"consul kv get mailproxy/places/{DOVECOT_STORE}")
        if answer.exit_code != 0 or len(working) != 1:
            return None
        table = json.loads(answer.output)
        serving = [server["name"] for server in table.get("nodes") or table["servers"] if "places" in server]
        return None if working[0] in serving else working[0]

    def _end_holds(self, machine: str, users: list[str]) -> bool:
        """Tries the commands that `user why` prints, until one succeeds for each user."""
        for user in users:
            why = self._terminal.run(machine, f"mailproxy user why {user}")
            self._advised_at = self._advised_at or time.monotonic()
            for command in commands_in(why.output, "user move", "user release"):
                if self._terminal.run(machine, command).exit_code == 0:
                    self.counts["holds that were ended"] += 1
                    break
        return bool(users)

    def _restore_one(self) -> None:
        trouble = self._active.pop()
        self._journal.note(f"RESTORED: {trouble.name}")
        self._is_first_fault = False
        self._advised_at = None
        if trouble.end:
            trouble.end(self._world)

    def _restore_all(self) -> None:
        self._dice.shuffle(self._active)
        while self._active:
            self._restore_one()
            time.sleep(self._dice.uniform(0, 3) if self._active else 0)

    def _wait_for_recovery(self) -> str:
        """Waits until both standbys could take over again. Returns the operator's machine."""
        deadline = time.monotonic() + _RECOVERED_WITHIN_SECONDS
        while True:
            machine = self._terminal.find_machine()
            status = self._look(machine) if machine else None
            if machine and status and not any(map(status.has, _NOT_RECOVERED)):
                return machine
            if time.monotonic() > deadline:
                raise Fault(f"everything is restored, but the sites do not recover:\n{status.details() if status else 'Consul has no leader.'}")
            self._check_records()
            time.sleep(3)

    def _check_records(self) -> None:
        require(not self._switch.violations, "; ".join(self._switch.violations))
        require(not self._users.bounces, f"mail has bounced: {self._users.bounces[:3]}")
        now = time.monotonic()
        for one, other in self._users.overlaps():
            raise Fault(f"{one.user} was at {one.server} and at {other.server}, {now - max(one.first, other.first):.0f} s ago")

        # A reference store's node that is cut off from its standby and from Consul goes on serving reads.
        outdated = self._users.outdated_logins[self._judged_logins:]
        self._judged_logins += len(outdated)
        self.counts["outdated reads during a cut"] += len(outdated)
        for login_at in outdated:
            seconds_after_cut = self._world.seconds_without_cut() - (now - login_at)
            require(seconds_after_cut < _CRITICAL_WITHIN_SECONDS, f"{REFERENCE_USER} saw outdated mail, although no link was cut")
