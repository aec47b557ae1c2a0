"""A throwaway machine with systemd, from tests/tools/machine."""
import contextlib
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from . import namespaces
from .checks import Fault, require
from .networks import Bridge, adding, with_prefix
from .paths import ROOT
from .processes import shell


@dataclass(frozen=True)
class Machine:
    name: str
    way: list[str]
    network: list[str]  # The way into its network alone, for the host's programs.

    def add_address(self, address: str) -> None:
        shell(adding(address, "eth0"), *self.network)

    def remove_address(self, address: str) -> None:
        shell(f"ip address delete {with_prefix(address)} dev eth0", *self.network)

    def attempt(self, script: str, given: str = "") -> subprocess.CompletedProcess[str]:
        """Runs a script in root's home, with this input. Its errors are part of its output."""
        environment = ["env", "-i", "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "HOME=/root"]
        return subprocess.run([*self.way, *environment, "bash", "-ec", f"cd\n{script}"], input=given,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900)

    def run(self, script: str, given: str = "", exit_code: int = 0) -> str:
        done = self.attempt(script, given)
        require(done.returncode == exit_code, f"on {self.name}, this ended with {done.returncode}:\n{script}\n{done.stdout}")
        return done.stdout


@contextlib.contextmanager
def booted(folder: Path, system: Path, bridge: Bridge, address: str, *options: str) -> Iterator[Machine]:
    """Makes the folder, whose name becomes the host name. The options are those of systemd-nspawn."""
    folder.mkdir()
    command = [str(ROOT / "tests/tools/machine"), str(system), str(folder), "--private-network", f"--hostname={folder.name}"]
    with subprocess.Popen([*command, *options], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        said = process.stdout.readline() if process.stdout else ""
        found = re.fullmatch(r"Its init is process (\d+)\.\n", said)
        if not found:
            raise Fault(f"{folder.name} did not boot: {said}")
        init = int(found[1])
        bridge.connect(process.pid, init, address)
        yield Machine(folder.name, namespaces.enter(process.pid, init, "--all", "--net"), namespaces.enter(process.pid, init, "--net"))
