"""Makes the Debian 13 in TestResults, and runs commands in such a system. Needs root, debootstrap, and access to this machine's Debian mirror."""
import os
import shlex
import subprocess
import tempfile
from pathlib import Path

from . import namespaces
from .paths import DEBIAN_13, RESULTS, ROOT


def within(system: Path, *folders: Path) -> list[str]:
    """Returns the words that run a command in that system. The command sees the folders at the same paths."""
    return [str(ROOT / "tests/tools/in-system"), str(system), *map(str, folders), "--"]


def make_debian_13(commands: str) -> None:
    """The commands run in the new system, where they can install packages."""
    query = ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian"]
    mirrors = subprocess.check_output(query, text=True).split()
    if not mirrors:
        raise SystemExit("apt knows no mirror of Debian. Run apt-get update.")
    print("Making a Debian 13 ...", flush=True)
    RESULTS.mkdir(exist_ok=True)
    log = RESULTS / "debian-13.log"
    # debootstrap's mounts exist only in its namespace, so the removal of the folder cannot follow them.
    with tempfile.TemporaryDirectory(prefix="debian-13.", dir=RESULTS) as folder, log.open("w") as output:
        script = f"""
            eval "$(apt-config shell http_proxy Acquire::http::Proxy)"
            export http_proxy
            debootstrap --variant=minbase --include=systemd,dbus trixie system {shlex.quote(mirrors[0])}
            printf '#!/bin/sh\\nexit 101\\n' | install -m 755 /dev/stdin system/usr/sbin/policy-rc.d
            chroot system sh -ec {shlex.quote(commands)}"""
        environment = os.environ | {"DEBIAN_FRONTEND": "noninteractive", "PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin"}
        done = subprocess.run([*namespaces.new("--mount"), "sh", "-ec", script], cwd=folder, env=environment,
                              stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        if done.returncode != 0:
            raise SystemExit(log.read_text(errors="replace")[-2000:])
        Path(folder, "system").rename(DEBIAN_13)
