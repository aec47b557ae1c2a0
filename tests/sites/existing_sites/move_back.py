"""A user moves back to two Dovecots 2.3 with their replicator, before and after a purge there. No replication deletes that mail."""
import argparse
import subprocess

from rigs import dovecot
from rigs.checks import require
from rigs.dovecot import DOVEADM_PORTS
from rigs.manual import blocks
from rigs.processes import shell
from rigs.site import PORTS
from rigs.waiting import wait_for

from .proxies import Cluster
from .standby import USERS, start_pair
from .traffic import send

USER = USERS[0]


def replicate(site: Cluster) -> None:
    # The exit code is 2 if the replicator has changed mail meanwhile.
    shell(f"doveadm sync -u {USER} -d -l 30 || test $? = 2", *site.inside("mail-1"))


def signal_replicators(site: Cluster, name: str) -> None:
    pid = "$(doveadm -f tab process status replicator | tail -n +2 | cut -f 2)"
    for server in ("mail-1", "mail-2"):
        shell(f"kill -{name} {pid}", *site.inside(server))


def is_dsync_running(site: Cluster) -> bool:
    # A dsync holds the user's lock at one of the two servers, and deletes that file in the end.
    has_lock = ["sh", "-c", f'test -e "$(doveadm user -f home {USER})/.dovecot-sync.lock"']
    return any(subprocess.run([*site.inside(server), *has_lock]).returncode == 0 for server in ("mail-1", "mail-2"))


def subjects_at(site: Cluster, server: str) -> list[str]:
    fetch = ["doveadm", "-f", "tab", "fetch", "-u", USER, "hdr.subject", "all"]
    lines = subprocess.check_output([*site.inside(server), *fetch], text=True).splitlines()
    return sorted(line for line in lines[1:] if line)


def require_after_move_back(site: Cluster, subject: str, earlier: list[str]) -> None:
    require(send([USER], subject) == {USER: 250}, "no mail is taken after the move back")
    replicate(site)
    for server in ("mail-1", "mail-2"):
        found = subjects_at(site, server)
        require(found == sorted([subject, *earlier]), f"{server} has {found}")


def purge_returned_folder(site: Cluster) -> None:
    homes = [subprocess.check_output([*site.inside(server), "doveadm", "user", "-f", "home", USER], text=True).strip()
             for server in ("mail-2", "mail-1")]
    folder = subprocess.check_output([*site.inside("mail-2"), "tar", "-C", f"{homes[0]}/Maildir", "-c", ".Job"])
    subprocess.run([*site.inside("mail-1"), "tar", "-C", f"{homes[1]}/Maildir", "-x"], input=folder, check=True)
    require(subjects_at(site, "mail-1") == ["filed"], "the folder has not come back")
    code, said = site.run("locate", USER)
    require(code == 1 and "--from mail" in said, f"locate does not report the folder: {said}")
    site.must_run("user", "purge", USER)


def run(site: Cluster, options: argparse.Namespace) -> None:
    start_pair(site, DOVEADM_PORTS)
    dovecot.start_by_manual(site, "other", dovecot.manual_lines())
    site.register("other", PORTS | DOVEADM_PORTS)
    shell(f"doveadm mailbox create -u {USER} Work", *site.inside("mail-1"))
    shell(f"printf 'Subject: filed\\n\\n' | doveadm save -u {USER} -m Work", *site.inside("mail-1"))

    site.must_run("user", "move", USER, "other")
    require(send([USER], "away") == {USER: 250}, "no mail is taken after the move")
    shell(f"doveadm mailbox rename -u {USER} Work Job", *site.inside("other"))
    replicate(site)
    site.must_run("user", "move", USER, "mail")
    require_after_move_back(site, "back", ["first", "filed", "away"])

    # A replication beside a purge brings a folder back by chance. So the replicators wait, and the test brings it back.
    signal_replicators(site, "STOP")
    wait_for("the end of the replicators' dsyncs", lambda: not is_dsync_running(site))
    replicate(site)
    site.must_run("user", "move", USER, "other", "--purge")
    purge_returned_folder(site)
    replicate(site)
    signal_replicators(site, "CONT")
    require(subjects_at(site, "mail-2") == [], f"the purge has left {subjects_at(site, 'mail-2')} at the standby")
    code, said = site.run("user", "move", USER, "mail", "--purge")
    require(code == 1 and "standby.md#moving-a-user-back" in said, f"a move back after the purge: {said}")

    recipe = blocks("standby.md", "Moving a user back", "sh")[0].replace("alice@example.org", USER)
    for server in ("mail-1", "mail-2"):
        shell(recipe, *site.inside(server))
    site.must_run("user", "move", USER, "mail", "--purge")
    require_after_move_back(site, "again", ["first", "filed", "away", "back"])
    print("Both servers have all mail after each move back, and nothing else.")
