"""A proxy with many open sessions, each of another user."""
import subprocess
import time
from collections.abc import Mapping
from pathlib import Path

import directories
from rigs.checks import require
from rigs.paths import ROOT
from rigs.waiting import wait_for

from .site import ADMIN, Site, user

STATUS = "5 times `status`, at the proxy alone"
BENCHMARKS = ROOT / "bench/MailProxy.Benchmarks/bin/Release/net10.0/MailProxy.Benchmarks.dll"
REDIS = 6379
ROUND_SECONDS = 20  # Also how often Redis's entries are renewed.
ANY_STATUS = 0, 1, 2


def _open(site: Site, size: int, settings: Mapping[str, object]) -> None:
    site.register_fake_stores("imap")
    site.configure_proxy({**site.stack.enter_context(directories.users_file(site.folder, size)), **settings})
    # Each method is compiled once, at its first call. Compiling again in the background would hide what a look costs.
    node = site.start_node(["env", "DOTNET_TieredCompilation=0", "dotnet", BENCHMARKS, "sessions", site.folder / "proxy.json", str(size)], ADMIN, "proxy.log")
    wait_for("the sessions", lambda: node.poll() is not None or "ready\n" in Path("proxy.log").read_text(), 600)
    require(node.poll() is None, Path("proxy.log").read_text()[-2000:])


def look_and_kick(site: Site, size: int) -> None:
    with site.measuring("open the sessions"):
        _open(site, size, {})
    site.time_command("status", shows="proxies=1", exits=ANY_STATUS)
    site.time_command("proxies", shows=f"{size:,}|{size}")
    with site.measuring("the console's figures, 30 times by the API"):
        for _ in range(30):
            site.ask("/api/v1/status")
            site.ask("/api/v1/proxies")
    with site.measuring(STATUS, counts_commands=False):
        for _ in range(5):
            site.run("status", exits=ANY_STATUS)
    site.time_command("sessions", "--limit", str(size), shows=user(size - 1), row="`sessions`, all")
    site.time_command("user", "find", user(size - 1), "--details", shows=user(size - 1), row="`user find`")
    with site.measuring("end the sessions of a hundredth of the users, by name"):
        for number in range(size // 100):
            require(site.ask(f"/v1/sessions/kick?user={user(number)}", "POST")["sessions"] == 1, f"{user(number)} has no session")
    session = site.ask(f"/v1/sessions?user={user(size - 1)}")["sessions"][0]["id"]
    site.time_command("sessions", "kick", "--id", session, shows="1", row="`sessions kick --id`")


def check_and_renew(site: Site, size: int) -> None:
    site.start(["redis-server", "--port", str(REDIS), "--save", ""], REDIS)
    Path("shared.key").write_text("k" * 32)
    _open(site, size, {"Shared": {"Servers": [f"127.0.0.1:{REDIS}"], "KeyFile": "shared.key", "Timeout": "1s"},
                       "Limits:SessionsPerUser": 10, "Limits:AccountCheck": f"{ROUND_SECONDS}s"})
    with site.measuring("a round of `AccountCheck` and of renewals at Redis"):
        time.sleep(ROUND_SECONDS)
    keys = int(subprocess.check_output(["redis-cli", "-p", str(REDIS), "dbsize"]))
    require(keys >= size, f"Redis has {keys} keys for {size} sessions")
