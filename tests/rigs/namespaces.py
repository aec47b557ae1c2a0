"""Makes, checks and enters Linux namespaces, all through the guard tests/tools/namespace. Needs root."""
import os
import signal
import subprocess
import sys
from collections.abc import Mapping

from .paths import ROOT
from .processes import raise_descriptor_limit

# When the command ends, the kernel ends all processes that it has started.
OWN_PROCESSES = ("--mount", "--pid", "--fork", "--kill-child", "--mount-proc")
_GUARD = str(ROOT / "tests/tools/namespace")
_RESTARTED = "RIG_RESTARTED"


def new(*options: str) -> list[str]:
    """Returns the words that run a command in new namespaces. The options are those of unshare."""
    return [_GUARD, "new", *options, "--"]


def enter(owner: int, process: int, *kinds: str) -> list[str]:
    """Returns the words that run a command in the namespaces of a process, which is `owner` or descends from it."""
    return [_GUARD, "enter", str(owner), str(process), *kinds, "--"]


def require_own(*kinds: str) -> None:
    if subprocess.run([_GUARD, "is-own", *kinds]).returncode != 0:
        sys.exit(f"This is not a namespace of the tests ({' '.join(kinds)}). Nothing was changed.")


def will_restart() -> bool:
    """Says whether enter_own_network has yet to run the script again. This is no proof of where the script is."""
    return _RESTARTED not in os.environ


def enter_own_network(*options: str, environment: Mapping[str, str] = os.environ) -> None:
    """Runs the script again in a new network, and returns only there. The options name further namespaces.

    The caller's network is never used, even if a test has made it: other tests may use the same ports in it."""
    if will_restart():
        command = [*new("--net", *options), sys.executable, *sys.argv]
        os.execve(_GUARD, command, {**environment, _RESTARTED: "1", "PATH": f"{environment['PATH']}:/usr/sbin:/sbin"})
    del os.environ[_RESTARTED]
    require_own("--net", *options)
    raise_descriptor_limit()
    # By default, Python would leave the `with` blocks open, and their servers running.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
