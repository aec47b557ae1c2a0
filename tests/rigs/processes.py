"""Starts processes, waits for their ports, and ends them."""
import contextlib
import resource
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, TypeAlias

from .ports import listens
from .waiting import wait_for

Command: TypeAlias = Sequence[str | Path]
Process: TypeAlias = subprocess.Popen[bytes]

# Starts the command line of a server that a test may freeze. In the runner's process group, it would get SIGHUP and
# SIGCONT whenever Linux finds that group orphaned, as it does when the copy command of another test's move ends.
OWN_SESSION = ("setsid",)


def shell(script: str, *way: str) -> None:
    """`way` is the start of the command line, such as the words that enter a namespace."""
    subprocess.run([*way, "sh", "-ec", script], check=True)


def start(command: Command, log: str | Path, **options: Any) -> Process:
    """Appends the output to the log. The options are those of Popen."""
    with open(log, "a") as output:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, **options)


def kill(process: Process) -> None:
    process.kill()
    process.wait()


def wait_for_port(port: int, process: Process, log: str | Path | None = None, address: str = "127.0.0.1") -> None:
    """Ends the script with the end of the log if the process exits, or does not listen in time."""
    with contextlib.suppress(TimeoutError):
        wait_for("the port", lambda: process.poll() is not None or listens(port, address), interval=0.02)
        if process.poll() is None:
            return
    output = Path(log).read_text(errors="replace")[-2000:] if log else ""
    raise SystemExit(f"Nothing listens on {address}:{port} (exit code: {process.poll()}). {output}")


@contextlib.contextmanager
def running(command: Command, port: int, **options: Any) -> Iterator[int]:
    """Runs a server until the `with` block ends. Yields its process ID as soon as it listens on the port."""
    with tempfile.NamedTemporaryFile() as log, start(command, log.name, **options) as process:
        try:
            wait_for_port(port, process, log.name)
            yield process.pid
        finally:
            process.terminate()


def _children(process: int) -> list[int]:
    """The files in /proc disappear when their process or thread ends, also between two calls."""
    try:
        threads = list(Path(f"/proc/{process}/task").iterdir())
    except OSError:
        return []
    found: list[int] = []
    for thread in threads:
        with contextlib.suppress(OSError):
            found += map(int, (thread / "children").read_text().split())
    return found


def tree(process: int) -> list[int]:
    """Returns the IDs of a process and of all its descendants, parents first."""
    found = [process]
    for parent in found:
        found += _children(parent)
    return found


def raise_descriptor_limit() -> None:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
