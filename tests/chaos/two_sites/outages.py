"""The faults that have begun, and are not yet restored."""
import random
import time

from .faults import Trouble
from .journal import Journal
from .judge import Judge
from .world import World


class Outages:
    def __init__(self, world: World, judge: Judge, journal: Journal, dice: random.Random) -> None:
        self.active: list[Trouble] = []
        self.is_single = False  # True while the only fault is one that has hit sites without any problem.
        self._world = world
        self._judge = judge
        self._journal = journal
        self._dice = dice

    def begin(self, trouble: Trouble, is_single: bool) -> None:
        self._journal.note(f"FAULT: {trouble.name}")
        self.is_single = is_single
        self._judge.advised_at.clear()
        self.add(trouble)

    def add(self, trouble: Trouble) -> None:
        """For an outage that the operator causes."""
        trouble.begin(self._world)
        if trouble.end:
            self.active.append(trouble)

    def restore_one(self) -> None:
        trouble = self.active.pop(self._dice.randrange(len(self.active)))
        self._journal.note(f"RESTORED: {trouble.name}")
        self.is_single = False
        self._judge.advised_at.clear()
        if trouble.end:
            trouble.end(self._world)

    def restore_all(self) -> None:
        while self.active:
            self.restore_one()
            time.sleep(self._dice.uniform(0, 3) if self.active else 0)
