"""Runs Debian's PostgreSQL server with a separate data folder. The server syncs to disk before it confirms a commit."""
import contextlib
import os
import pathlib
import shutil
import subprocess

import loopback

PROGRAMS = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=None)
LOG_FILES = 64  # number of write-ahead log files, of 16 MB each


@contextlib.contextmanager
def server(folder: pathlib.Path, has_log_files: bool = False):
    """Starts the server. Yields the connection string, or None if PostgreSQL is not installed.

    With has_log_files, the write-ahead log files are created in advance. The server then reuses them, like a server that has run for a while.
    A new server must first fill each log file with zeros.
    """
    if PROGRAMS is None:
        print("postgresql is not installed: the engine database is left out")
        yield None
        return

    def run(program, *arguments):
        subprocess.run([PROGRAMS.parent / program, "-D", data, *arguments], check=True, stdout=subprocess.DEVNULL, cwd="/", **owner)

    data, port, owner = folder / "postgres", loopback.free_port(), {"user": "postgres"} if os.geteuid() == 0 else {}
    data.mkdir()
    if owner:
        folder.chmod(0o755)
        shutil.chown(data, "postgres")
    run("initdb", "-U", "store", "--auth=trust", "--no-sync", "-E", "UTF8", "--locale=C")
    run("pg_ctl", "start", "-w", "-l", data / "log", "-o", f"-p {port} -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c min_wal_size=1GB")
    try:
        if has_log_files:
            script = "SELECT txid_current(), pg_switch_wal();\n" * LOG_FILES + "CHECKPOINT;\n"
            subprocess.run([PROGRAMS.parent / "psql", "-h", "127.0.0.1", "-p", str(port), "-U", "store", "postgres"], input=script, text=True, check=True, stdout=subprocess.DEVNULL)
        yield f"Host=127.0.0.1;Port={port};Username=store;Database=postgres;SSL Mode=Disable"
    finally:
        run("pg_ctl", "stop", "-m", "immediate")
