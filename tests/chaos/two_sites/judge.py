"""Judges what the users get, and what `status` says meanwhile."""
import time

from rigs.checks import Fault, require

from .advice import Status
from .layout import DOVECOT_STORE, REFERENCE_STORE
from .power_switch import PowerSwitch
from .users import DOVECOT_USER, MOVED_USERS, REFERENCE_USER, REMAPPED_USER, USERS, Users
from .world import World

CRITICAL_WITHIN_SECONDS = 60
_SERVED_WITHIN_SECONDS = 120
_HOLD_REPORTED_WITHIN_SECONDS = 100  # status reports a hold after 75 s.
_FRESH_SECONDS = 15  # A user who is served logs in and gets mail at least this often.


class Judge:
    def __init__(self, world: World, users: Users, switch: PowerSwitch) -> None:
        self.advised_at: dict[str, float] = {}  # When advice that should help this user was first followed, since the last fault or repair.
        self.remapped_to: str | None = DOVECOT_STORE  # None if Consul has not answered, so that the write may have happened or not.
        self._world = world
        self._users = users
        self._switch = switch
        self._remapped_at = float("-inf")
        self._judged_logins = 0

    def note_remap(self, store: str | None) -> None:
        self.remapped_to = store
        self._remapped_at = time.monotonic()

    def note_advice(self, users: list[str]) -> None:
        for user in users:
            self.advised_at.setdefault(user, time.monotonic())

    def users_of(self, store: str) -> list[str]:
        return [user for user in USERS if (self._home_of(user) or self._users.last_store_of(user)) == store]

    def locked_out(self) -> dict[str, float]:
        """Returns the users who should be served and are not, each with the seconds since its last success or the last change."""
        now = time.monotonic()
        waiting = {}
        for user in USERS:
            home = self._home_of(user)
            needed = [home] if home else [DOVECOT_STORE, REFERENCE_STORE]
            changed_at = max(self._world.changed_at, self._remapped_at) if user == REMAPPED_USER else self._world.changed_at
            served_at = self._users.served_at(user, home)
            if all(map(self._world.can_serve, needed)) and served_at < max(changed_at, now - _FRESH_SECONDS):
                waiting[user] = now - max(changed_at, served_at)
        return waiting

    def check_lock_outs(self, status: Status | None) -> None:
        """`status` is None if no operations node has a Consul with a leader."""
        now = time.monotonic()
        for user, seconds in self.locked_out().items():
            errors = [error for (whose, _), error in self._users.last_errors.items() if whose == user]
            evidence = f"{errors}\n{status.details() if status else 'Consul has no leader.'}"
            if status and _should_be_critical(status, user, seconds - (now - status.asked_at)):
                require(status.is_critical, f"{user} has been locked out for {seconds:.0f} s, and status is not critical: {evidence}")
            if user in self.advised_at:
                is_overdue = min(seconds, now - self.advised_at[user]) > _SERVED_WITHIN_SECONDS
                require(not is_overdue, f"{user} is still locked out two minutes after the advice was followed: {evidence}")
            require(seconds < 2 * _SERVED_WITHIN_SECONDS, f"{user} has been locked out for {seconds:.0f} s: {evidence}")

    def check_records(self) -> None:
        require(not self._switch.violations, "; ".join(self._switch.violations))
        require(not self._users.bounces, f"mail has bounced: {self._users.bounces[:3]}")
        now = time.monotonic()
        for one, other in self._users.overlaps():
            raise Fault(f"{one.user} was at {one.server} and at {other.server}, {now - max(one.first, other.first):.0f} s ago")

        # A reference store's node that is cut off from its standby and from Consul goes on serving reads.
        outdated = self._users.outdated_logins[self._judged_logins:]
        self._judged_logins += len(outdated)
        for login_at in outdated:
            seconds_after_cut = self._world.seconds_without_cut() - (now - login_at)
            require(seconds_after_cut < CRITICAL_WITHIN_SECONDS, f"{REFERENCE_USER} saw outdated mail, although no link was cut")

    def check_mail(self) -> None:
        for user in USERS:
            missing = self._users.missing_of(user)
            require(not missing, f"{user} lacks {len(missing)} acknowledged messages: {missing[:10]}")

    def _home_of(self, user: str) -> str | None:
        """None if the user may be at either store."""
        return {DOVECOT_USER: DOVECOT_STORE, REFERENCE_USER: REFERENCE_STORE, REMAPPED_USER: self.remapped_to}.get(user)


def _should_be_critical(status: Status, user: str, seconds_locked_out: float) -> bool:
    if user in MOVED_USERS:
        return seconds_locked_out > _HOLD_REPORTED_WITHIN_SECONDS and not status.has("users_held")
    return seconds_locked_out > CRITICAL_WITHIN_SECONDS
