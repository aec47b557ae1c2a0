"""The operator on call, who does only what `status` advises."""
import json

from rigs.checks import require
from rigs.manual import blocks

from . import faults
from .advice import ForcedSwitch, Status, commands_in, read_status
from .journal import Journal
from .judge import CRITICAL_WITHIN_SECONDS, Judge
from .layout import DOVECOT_STORE, HOSTS, PAGE, names_of
from .outages import Outages
from .terminal import Terminal
from .users import MOVED_USERS, USERS
from .world import World


class OnCall:
    def __init__(self, world: World, terminal: Terminal, judge: Judge, outages: Outages, journal: Journal) -> None:
        self._world = world
        self._terminal = terminal
        self._judge = judge
        self._outages = outages
        self._journal = journal
        self._last_summary = ""

    def look(self) -> Status | None:
        """Returns None if no operations node has a Consul with a leader."""
        machine = self._terminal.find_machine()
        if machine is None:
            return None
        status = read_status(self._terminal.ask(machine, "mailproxy status --json"))
        if status.summary() != self._last_summary:
            self._last_summary = status.summary()
            self._journal.note(f"status at {machine} is {status.summary()}\n{status.details()}".strip())
        return status

    def follow(self, status: Status) -> None:
        waiting = self._judge.locked_out()
        switch = status.forced_switch()
        if switch and self._force(switch):
            return
        held = [user for user in waiting if user in MOVED_USERS] if status.has("users_held") else []
        for user in held:
            self._end_hold(user)

        # All other advice is to repair something. The operator first leaves the time for a failover.
        unadvised = [user for user, seconds in waiting.items() if seconds > CRITICAL_WITHIN_SECONDS and user not in self._judge.advised_at]
        if status.is_critical and unadvised:
            require(not self._outages.is_single, f"one fault has locked {', '.join(unadvised)} out until it is repaired:\n{status.details()}")
            self._journal.note(f"the operator repairs everything, because {', '.join(unadvised)} cannot work")
            self._journal.counts["lock-outs that needed a repair"] += 1
            self._outages.restore_all()
            self._judge.note_advice(USERS)

    def _force(self, switch: ForcedSwitch) -> bool:
        """Returns false if there is no server to switch to."""
        machine = self._terminal.machine
        server = switch.server or self._idle_server()
        if server is None:
            return False
        for proxy in filter(self._world.is_on, switch.to_isolate):
            is_well = HOSTS[proxy].site == HOSTS[machine].site and self._world.seconds_on(proxy) > CRITICAL_WITHIN_SECONDS
            require(not is_well, f"status advises to isolate {proxy}, which runs at the operator's own site")
            self._journal.note(f"the operator isolates {proxy}")
            self._outages.add(faults.power_loss(f"{proxy} is isolated", [proxy]))
        self._judge.note_advice(self._judge.users_of(DOVECOT_STORE))
        self._journal.counts["forced switches"] += 1
        self._terminal.run(machine, blocks(PAGE, "When a site is lost", "sh")[0].replace("mail-2", server))
        return True

    def _idle_server(self) -> str | None:
        """The Dovecot that has no users, if it works and the other does not."""
        machine = self._terminal.machine
        working = [name for name in names_of("dovecot") if self._world.reach(machine, name)]
        answer = self._terminal.ask(machine, f"consul kv get mailproxy/places/{DOVECOT_STORE}")
        if answer.exit_code != 0 or len(working) != 1:
            return None
        serving = [server["name"] for server in json.loads(answer.output)["nodes"] if "places" in server]
        return None if working[0] in serving else working[0]

    def _end_hold(self, user: str) -> None:
        """Tries the commands that `user why` prints, until one succeeds."""
        machine = self._terminal.machine
        why = self._terminal.run(machine, f"mailproxy user why {user}")
        self._judge.note_advice([user])
        for command in commands_in(why.output, "user move", "user release"):
            if self._terminal.run(machine, command).exit_code == 0:
                self._journal.counts["commands for a held user"] += 1
                return
