"""Carries out what the fence asks of the power switch, and judges it."""
import threading

from .journal import Journal
from .world import World

# A decision may rest on what the proxies saw this long ago, before a repair.
_OLDEST_EVIDENCE_SECONDS = 30


class PowerSwitch:
    def __init__(self, world: World, journal: Journal) -> None:
        self.violations: list[str] = []
        self._world = world
        self._journal = journal
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._serve, daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._stop.set()
        self._thread.join()

    def _serve(self) -> None:
        while not self._stop.wait(0.1):
            for request in (self._world.machines.folder / "power").iterdir():
                if request.suffix == ".off":
                    self._fence(request.stem)
                else:
                    self._journal.note(f"the fence switches {request.stem} on")
                    self._world.power_on([request.stem], "fence")
                request.unlink()

    def _fence(self, server: str) -> None:
        self._journal.counts["fences"] += 1
        self._journal.note(f"the fence switches {server} off")
        seconds = self._world.seconds_reached(server)
        if seconds > _OLDEST_EVIDENCE_SECONDS:
            self.violations.append(f"{server} was fenced, although most proxies had reached it for {seconds:.0f} s")
        self._world.power_off([server], "fence")
