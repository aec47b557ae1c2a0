"""The settings of PostgreSQL for the benchmarks of stores."""
import contextlib
import pathlib
import re

from rigs import postgres

LOG_FILES = 64  # number of write-ahead log files, of 16 MB each


@contextlib.contextmanager
def server(folder: pathlib.Path, has_log_files: bool = False):
    """Starts the server. Yields the connection string, or None if PostgreSQL is not installed.

    With has_log_files, the write-ahead log files are created in advance. The server then reuses them, like a server that has run for a while.
    A new server must first fill each log file with zeros.
    """
    if not postgres.is_installed():
        print("postgresql is not installed: the engine database is left out")
        yield None
        return

    with postgres.running(folder, "store", ["--no-sync", "-E", "UTF8", "--locale=C"], ["min_wal_size=1GB"]) as port:
        if has_log_files:
            script = "SELECT txid_current(), pg_switch_wal();\n" * LOG_FILES + "CHECKPOINT;\n"
            postgres.sql(port, "store", script)
        yield f"Host=127.0.0.1;Port={port};Username=store;Database=postgres;SSL Mode=Disable"


def sql(connection: str, script: str) -> str:
    return postgres.sql(int(re.search(r"Port=(\d+)", connection)[1]), "store", script)
