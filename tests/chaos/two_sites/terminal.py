"""Where the operator types."""
import subprocess
import time
from dataclasses import dataclass

from rigs.checks import Fault

from .journal import Journal
from .layout import names_of
from .world import World

_COMMAND_SECONDS = 360  # Above the longest limit of a command, which is that of a switch.


@dataclass(frozen=True)
class Answer:
    exit_code: int
    output: str
    notes: str
    asked_at: float


class Terminal:
    def __init__(self, world: World, journal: Journal) -> None:
        self._world = world
        self._journal = journal
        self.machine = names_of("control")[0]  # Where a leader was found last.

    def find_machine(self) -> str | None:
        """Returns an operations node whose Consul has a leader. The one that was used last is tried first."""
        for name in sorted(names_of("control"), key=lambda name: name != self.machine):
            if self._world.has_quorum(name) and self.ask(name, "timeout 3 consul kv get -keys mailproxy/").exit_code == 0:
                self.machine = name
                return name
        return None

    def ask(self, machine: str, line: str) -> Answer:
        """Runs a line that only looks. It is not noted."""
        asked_at = time.monotonic()
        with self._world.lock:
            if not self._world.is_on(machine):
                return Answer(255, "", f"{machine} is off", asked_at)
            process = self._world.machines.begin(machine, line)
        try:
            output, notes = process.communicate(timeout=_COMMAND_SECONDS)
        except subprocess.TimeoutExpired:
            raise Fault(f"'{line}' on {machine} has not ended after {_COMMAND_SECONDS} s") from None
        return Answer(process.returncode, output.decode().strip(), notes.decode().strip(), asked_at)

    def run(self, machine: str, line: str) -> Answer:
        self._journal.note(f"{machine}$ {line.strip()}")
        answer = self.ask(machine, line)
        last_lines = f"{answer.notes}\n{answer.output}".strip().splitlines()[-3 if answer.exit_code == 0 else -12:]
        said = "".join(f"\n{'':20}{text}" for text in last_lines)
        self._journal.note(f"exit code {answer.exit_code} of '{line.strip()}'{said}")
        return answer

    def must_run(self, machine: str, line: str) -> None:
        answer = self.run(machine, line)
        if answer.exit_code != 0:
            raise Fault(f"'{line.strip()}' has ended with {answer.exit_code}: {answer.notes} {answer.output}")
