"""The events of one order."""
import time
from collections import Counter
from pathlib import Path


class Journal:
    def __init__(self, file: Path, is_verbose: bool) -> None:
        self.counts: Counter[str] = Counter()
        self._file = file
        self._is_verbose = is_verbose
        self._began = time.monotonic()

    def note(self, text: str) -> None:
        """The time of day lets a reader find the event in the servers' logs."""
        line = f"{time.strftime('%H:%M:%S', time.gmtime())} {time.monotonic() - self._began:6.1f}  {text}"
        with self._file.open("a") as file:
            print(line, file=file)
        if self._is_verbose:
            print(line, flush=True)

    def text(self) -> str:
        return self._file.read_text()
