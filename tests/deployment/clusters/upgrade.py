"""Upgrades a cluster that version 1.1.0 has made, and separates its rights, while users work through the balancer."""
import collections
import threading
from concurrent.futures import ThreadPoolExecutor

from rigs.checks import Fault, require
from rigs.manual import block_with, blocks

from .shapes import PAGE
from .site import ALICE, BOB, Site
from .users import Users

_PAUSE_SECONDS = 0.2


def upgrade_under_load(site: Site, users: Users) -> None:
    """Alice is on the reference store, and Bob on the Dovecot."""
    site.run("desk", "cp cluster/secrets/admin.token shared.token")
    stop = threading.Event()
    with ThreadPoolExecutor(2) as pool:
        working = [pool.submit(_work, users, user, stop) for user in (ALICE, BOB)]
        try:
            _install_package(site, [*site.names("proxy"), *site.names("operations"), *site.names("store")])
            site.run("desk", "dpkg -i /mnt/mailproxy.deb")
            site.older = None
            _separate_rights(site)
        finally:
            stop.set()
        counts = sum((one.result() for one in working), collections.Counter[str]())
    print(f"During the upgrade: {', '.join(f'{count} {what}' for what, count in sorted(counts.items()))}.", flush=True)
    require(counts["logins"] and counts["messages accepted"] and not counts["failed logins"], "users could not work")
    users.require_served()
    site.expect("desk", 'curl -ks -H "Authorization: Bearer $(cat shared.token)" https://control-1:8083/v1/node', "needs the token")


def _install_package(site: Site, nodes: list[str]) -> None:
    command = block_with("operations.md", "deploy/rolling-upgrade").split()[0]
    site.expect("desk", f"/mnt/{command} /mnt/mailproxy.deb {' '.join(nodes)}", "Done.")


def _separate_rights(site: Site) -> None:
    site.expect("proxy-1", "mailproxy check", "Admin:TrustedOperators: it is empty")
    site.expect("proxy-1", "mailproxy proxies reload proxy-2")
    site.knows_other_addresses = True
    site.write_file()
    site.expect("desk", blocks(PAGE, "Separate the rights of an older cluster", "sh")[0])
    site.start_it("These nodes are in Consul")


def _work(users: Users, user: str, stop: threading.Event) -> collections.Counter[str]:
    """A message may be deferred, because its sender tries again."""
    counts = collections.Counter[str]()
    while not stop.wait(_PAUSE_SECONDS):
        try:
            users.log_in("balancer", user)
            counts["logins"] += 1
        except Fault as fault:
            print(fault, flush=True)
            counts["failed logins"] += 1
        try:
            users.send("balancer", user)
            counts["messages accepted"] += 1
        except Fault as fault:
            print(fault, flush=True)
            counts["messages deferred"] += 1
    return counts
