"""Two HAProxies with keepalived, with the files of deploy/ as they stand. The active one dies, in several ways."""
import argparse
import signal
import subprocess
import time

from rigs import dovecot, haproxy
from rigs.checks import require
from rigs.processes import OWN_SESSION
from rigs.site import PASSWORD, PORTS
from rigs.waiting import wait_for

from .proxies import Cluster, consul, shipped
from .traffic import login_answer

BALANCERS = {"balancer-1": "192.0.2.5", "balancer-2": "192.0.2.6"}
SHARED_ADDRESS = "192.0.2.4"
BAR_SECONDS = 10


def start(site: Cluster, name: str) -> None:
    site.stop(name)
    site.stop(f"{name}-haproxy")
    way = site.way_to(name)
    subprocess.run([*way, "ip", "address", "flush", "to", SHARED_ADDRESS], check=True)
    site.plug(name, True)
    site.start(f"{name}-haproxy", *way, *OWN_SESSION, *haproxy.command("haproxy.cfg"))
    keepalived = f"mount -t tmpfs run /run; keepalived --dont-fork --log-console --vrrp -f {site.folder}/keepalived.conf"
    site.write(f"{name}.log", "")
    site.start_apart(name, keepalived)
    wait_for(name, lambda: "VRRP_Script(haproxy) succeeded" in site.read(f"{name}.log"))


def holders(site: Cluster) -> list[str]:
    return [name for name in BALANCERS if f" {SHARED_ADDRESS}/" in subprocess.check_output([*site.way_to(name), "ip", "address"], text=True)]


def logs_in() -> bool:
    return login_answer("alice@example.org", address=SHARED_ADDRESS, seconds=1) == "OK"


def fail(site: Cluster, name: str, how: str) -> None:
    if how == "machine dies":
        site.plug(name, False)
        site.stop(name)
    site.processes[f"{name}-haproxy"].send_signal(signal.SIGSTOP if how == "HAProxy freezes" else signal.SIGKILL)


def run(site: Cluster, options: argparse.Namespace) -> None:
    site.addresses |= BALANCERS
    site.write("haproxy.cfg", shipped("haproxy/haproxy.cfg").replace("maxconn 50000", "maxconn 1000"))
    site.write("keepalived.conf", shipped("keepalived/keepalived.conf"))
    dovecot.start_by_manual(site, "dovecot", dovecot.manual_lines())
    site.register("dovecot", PORTS)
    consul("kv/mailproxy/domains/example.org", "dovecot")
    directory = {"Provider": "static", "Static": {"Password": "{PLAIN}" + PASSWORD, "Domains": ["example.org"]}}
    site.start_proxy(0, {"Directory": directory}, {"ProxyHeader": "trusted", "TrustedPeers": list(BALANCERS.values())})
    for name in BALANCERS:
        start(site, name)
    for how in ["machine dies"] if options.small else ["machine dies", "HAProxy dies", "HAProxy freezes"]:
        wait_for("a login through one balancer", lambda: logs_in() and len(holders(site)) == 1)
        [active], began = holders(site), time.monotonic()
        fail(site, active, how)
        wait_for("a login through the other balancer", logs_in)
        took = time.monotonic() - began
        print(f"{how}: a user logged in again after {took:.1f} s")
        # The short form runs beside other tests, where times mean nothing.
        require(options.small or took <= BAR_SECONDS, f"that is more than {BAR_SECONDS} s")
        start(site, active)
        require(active not in holders(site), "the repaired balancer took the address back")
