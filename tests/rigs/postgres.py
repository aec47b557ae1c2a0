"""Runs Debian's PostgreSQL with a separate data folder. It syncs to disk before it confirms a commit."""
import contextlib
import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from .ports import free_port
from .processes import Command

_INSTALLED = sorted(initdb.parent for initdb in Path("/usr/lib/postgresql").glob("*/bin/initdb"))


def is_installed() -> bool:
    return bool(_INSTALLED)


@contextlib.contextmanager
def running(folder: Path, user: str, initdb_options: Sequence[str] = (), settings: Sequence[str] = ()) -> Iterator[int]:
    """Yields the port. The user needs no password. Each setting is NAME=VALUE."""
    data, port = folder / "postgres", free_port()
    owner = "postgres" if os.geteuid() == 0 else None

    def run(program: str, *arguments: str | Path) -> None:
        command: Command = [_INSTALLED[-1] / program, "-D", data, *arguments]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL, cwd="/", user=owner)

    data.mkdir()
    if owner:
        folder.chmod(0o755)
        shutil.chown(data, owner)
    run("initdb", "-U", user, "--auth=trust", *initdb_options)
    settings = [f"port={port}", "listen_addresses=127.0.0.1", "unix_socket_directories=", *settings]
    run("pg_ctl", "start", "-w", "-l", data / "log", "-o", " ".join(f"-c {setting}" for setting in settings))
    try:
        yield port
    finally:
        run("pg_ctl", "stop", "-m", "immediate")


def sql(port: int, user: str, script: str) -> str:
    options = ["-qAt", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", str(port), "-U", user]
    return subprocess.check_output([_INSTALLED[-1] / "psql", *options, "postgres"], input=script, text=True)
