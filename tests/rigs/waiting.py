"""Waits for a condition. A condition that raises OSError counts as false, since its server may still be starting."""
import asyncio
import time
from collections.abc import Callable, Iterator

TIMEOUT_SECONDS = 120


def wait_for(what: str, is_true: Callable[[], object], seconds: float = TIMEOUT_SECONDS,
             interval: float = 0.1, tolerated: type[Exception] = OSError) -> None:
    for _ in _failed_attempts(what, is_true, seconds, tolerated):
        time.sleep(interval)


async def until(what: str, is_true: Callable[[], object], seconds: float = 60) -> None:
    for _ in _failed_attempts(what, is_true, seconds, OSError):
        await asyncio.sleep(0.05)


def _failed_attempts(what: str, is_true: Callable[[], object], seconds: float, tolerated: type[Exception]) -> Iterator[None]:
    deadline = time.monotonic() + seconds
    problem = ""
    while True:
        try:
            if is_true():
                return
        except tolerated as error:
            problem = f": {error}"
        if time.monotonic() > deadline:
            raise TimeoutError(f"not within {seconds:.0f} s: {what}{problem}")
        yield
