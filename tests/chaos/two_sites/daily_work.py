"""The remaps and moves that an operator makes between the faults."""
import random
import threading
import time

from .journal import Journal
from .judge import Judge
from .layout import DOVECOT_STORE, REFERENCE_STORE
from .terminal import Terminal
from .users import MOVED_USERS, REMAPPED_USER


class DailyWork:
    def __init__(self, terminal: Terminal, judge: Judge, journal: Journal, dice: random.Random) -> None:
        self._terminal = terminal
        self._judge = judge
        self._journal = journal
        self._dice = dice
        self._to_move = list(MOVED_USERS)
        self._move: threading.Thread | None = None

    def do_some(self) -> None:
        """A move goes on in the background, so that the next fault may hit it."""
        machine = self._terminal.find_machine()
        if machine is None:
            return
        if self._dice.random() < 0.4:
            self._remap(machine)
        is_moving = self._move is not None and self._move.is_alive()
        if self._to_move and not is_moving and self._dice.random() < 0.6:
            self._move = threading.Thread(target=self._move_next, args=(machine,), daemon=True)
            self._move.start()
            time.sleep(self._dice.uniform(0, 8))

    def wait(self) -> None:
        if self._move:
            self._move.join()

    def _remap(self, machine: str) -> None:
        store = REFERENCE_STORE if self._judge.remapped_to == DOVECOT_STORE else DOVECOT_STORE
        is_written = self._terminal.run(machine, f"consul kv put mailproxy/users/{REMAPPED_USER} {store}").exit_code == 0
        self._judge.note_remap(store if is_written else None)
        self._journal.counts["remaps"] += is_written

    def _move_next(self, machine: str) -> None:
        user = self._to_move.pop(0)
        if self._terminal.run(machine, f"mailproxy user move {user} {REFERENCE_STORE}").exit_code == 0:
            self._journal.counts["moves"] += 1
        else:
            self._journal.counts["moves that failed"] += 1
            self._to_move.append(user)
