"""A dsync stalls, and keeps its user's lock. With the lines of docs/standby.md, the standby catches up all the same."""
import argparse
import contextlib
import os
import subprocess
from collections.abc import Iterator

from rigs.checks import require
from rigs.waiting import wait_for

from .proxies import Cluster
from .standby import OTHER, USERS, start_pair
from .traffic import require_all_there, send

# Half of the time after which Dovecot ends a stalled dsync by default.
_CATCH_UP_SECONDS = 300
_STALLED = "I/O has stalled"


@contextlib.contextmanager
def next_dsync_stalls(site: Cluster, user: str, cleanup: contextlib.ExitStack) -> Iterator[None]:
    """The standby's end of this user's next dsync reads the subscriptions from a silent pipe. Its connection stays up."""
    pipe = site.folder / f"mail-2/vmail/{user}/Maildir/subscriptions"
    os.mkfifo(pipe, 0o644)
    yield

    # Opening fails until the pipe has a reader.
    wait_for(f"a dsync of {user}", lambda: cleanup.callback(os.close, os.open(pipe, os.O_WRONLY | os.O_NONBLOCK)))
    pipe.unlink()
    wait_for(f"the lock of {user}", (site.folder / f"mail-1/vmail/{user}/.dovecot-sync.lock").exists)


def is_replicator_idle(site: Cluster, server: str) -> bool:
    ask = [*site.inside(server), "doveadm", "-f", "flow", "replicator"]
    users = subprocess.check_output([*ask, "status", "*"], text=True)
    running = subprocess.check_output([*ask, "dsync-status"], text=True)
    return users.count("priority=none") == len(USERS) and "@" not in running


def record_sync_errors(site: Cluster) -> None:
    """The proxies' log need not have them, because 'doveadm sync -A' can end with 0 although one user has failed."""
    head, _, script = site.read("bin/mail-standby").partition("\n")
    site.write("bin/mail-standby", f"{head}\nexec 2>>{site.folder}/sync.log\n{script}", 0o755)


def run(site: Cluster, options: argparse.Namespace) -> None:
    pair = start_pair(site, {})
    record_sync_errors(site)
    wait_for("the end of the first replications", lambda: all(is_replicator_idle(site, server) for server in OTHER))
    pair.fail("mail-2", "cut")
    wait_for("the standby to count as behind", lambda: not pair.is_ready())
    pair.repair("mail-2", "cut")

    # The catch-up takes the users in their order, so both dsyncs stall at the same time.
    first, last = USERS[0], USERS[-1]
    with contextlib.ExitStack() as cleanup:
        with next_dsync_stalls(site, last, cleanup):
            require(send([last], "replicator") == {last: 250}, "no mail is taken")
        with next_dsync_stalls(site, first, cleanup):
            (site.folder / "stalled").unlink()
        require(send([first], "catch-up") == {first: 250}, "no mail is taken during the stall")
        wait_for("the standby to catch up", pair.is_ready, _CATCH_UP_SECONDS)
    require(_STALLED in site.read("mail-1/etc/log"), "no dsync of the replicator has ended by its limit")

    # A proxy's timeout also ends the catch-up's dsync here. Through a real ssh, it would not.
    require(_STALLED in site.read("sync.log"), "no dsync of the catch-up has ended by its limit")
    site.must_run("servers", "switch", "mail", "mail-2")
    require_all_there([(last, "replicator"), (first, "catch-up")])
    print("The standby caught up after the replicator's dsync and the catch-up's own had stalled.")
