"""Follows docs/cluster.md to the first mail and the first move. After an error, the operator does what it says."""
import shlex

from rigs import certificates
from rigs.checks import require
from rigs.manual import block_with, blocks
from rigs.waiting import wait_for

from .shapes import HOST_NAME, PAGE
from .site import ALICE, BOB, PASSWORD, Site, with_machines
from .users import Users

_LINEAGE = f"/etc/letsencrypt/live/{HOST_NAME}"
_HOSTS_ADVICE = "add this line to /etc/hosts at the Dovecot 2.3:"


def follow_page(site: Site, users: Users) -> None:
    _write_users(site)
    _let_consul_crash_once(site)
    if not site.shape.skips_lmtp_step:
        _keep_domain_in_lmtp(site)
    if site.shape.has_mta:
        site.run("proxy-1", "systemctl start postfix@-")
    if site.shape.has_certbot:
        _name_files_of_certbot(site)
    if site.shape.has_mta:
        site.start_it(":25: another program uses this port", exit_code=1)
        site.run("proxy-1", "systemctl stop postfix@-")
    site.start_it("These nodes are in Consul")
    users.trust_proxies()

    target = _connect_dovecots(site) if "old" in site.hosts else _make_slots(site)
    script = blocks(PAGE, "The first mail and the first move", "sh")[0]
    script = script.replace("192.0.2.11", site.address("proxy-1")).replace("store-1", target)
    if _needs_host_name(site, target):
        said = site.expect("desk", script, _HOSTS_ADVICE, exit_code=1)
        address, name = said.partition(_HOSTS_ADVICE)[2].split()[:2]
        site.run(target, "cat >>/etc/hosts", given=f"{address} {name.rstrip('.;')}\n")
    site.expect("desk", script)
    require(site.store_of(ALICE) == target, f"Alice is not at {target}")
    require(any(subject.startswith("test ") for subject in users.read("proxy-1", ALICE)), "the first mail is lost")
    users.require_served()
    if site.shape.has_balancer:
        wait_for("the balancer", lambda: users.read("balancer", BOB), tolerated=Exception)
    if site.shape.late:
        _boot_before_address(site, site.shape.late)
        users.wait_until_served()


def issue_public_certificate(site: Site) -> None:
    """Puts it where certbot does, for root alone."""
    certificates.issue(site.folder / "public", HOST_NAME, f"DNS:{HOST_NAME}", days=90, is_leaf=True)
    chain, key = ((site.folder / f"public.{ending}").read_text() for ending in ("crt", "key"))
    site.run("desk", "cat >fullchain.pem", given=chain)
    for proxy in site.names("proxy"):
        site.run(proxy, f"umask 077; mkdir -p {_LINEAGE}; cat >{_LINEAGE}/privkey.pem", given=key)
        site.run(proxy, f"cat >{_LINEAGE}/fullchain.pem", given=chain)


def run_hook_of_certbot(site: Site) -> None:
    hook = shlex.split(block_with("tls.md", "--deploy-hook"))[-1]
    for proxy in site.names("proxy"):
        site.expect(proxy, f"RENEWED_LINEAGE={_LINEAGE}; {hook}")


def _write_users(site: Site) -> None:
    if "old" in site.hosts:
        site.expect("desk", blocks(PAGE, "Describe the cluster", "sh")[0])
        return
    for user in ALICE, BOB:
        site.expect("desk", f"mailproxy user add {user} --users users.json", given=f"{PASSWORD}\n")


def _let_consul_crash_once(site: Site) -> None:
    """Consul 1.7.3 does that now and then, and no operator can correct it. The install of an earlier release fails then."""
    if site.older:
        return
    folder = "/etc/systemd/system/mailproxy-consul.service.d"
    lines = "[Service]\nExecStartPre=+/bin/sh -c 'test -e /run/crashed || { touch /run/crashed; false; }'\n"
    site.run("proxy-1", f"mkdir -p {folder} && cat >{folder}/crash.conf && systemctl daemon-reload", given=lines)


def _keep_domain_in_lmtp(site: Site) -> None:
    for name, host in site.hosts.items():
        if host.dovecot == "2.4":
            site.expect(name, blocks(PAGE, "What you need", "sh")[0])


def _name_files_of_certbot(site: Site) -> None:
    issue_public_certificate(site)
    site.settings["Proxy"] = {"Tls": {"Certificate": f"{_LINEAGE}/fullchain.pem", "Key": f"{_LINEAGE}/privkey.pem"}}
    site.start_it("docs/tls.md", exit_code=1)
    run_hook_of_certbot(site)
    site.settings["Proxy"] = {"Tls": {"Certificate": "/etc/mailproxy/fullchain.pem", "Key": "/etc/mailproxy/privkey.pem"}}


def _connect_dovecots(site: Site) -> str:
    """Returns the store to which Alice is to move."""
    script = with_machines(blocks(PAGE, "Connect the Dovecot", "sh")[0], ["control-1", *site.names("proxy")])
    add, route, checks = script.split("\n", 2)
    for name in "old", "new":
        if name in site.hosts:
            site.expect("desk", add.replace("old 192.0.2.7", f"{name} {site.shape.spelled(site.address(name))}"))
        if name == "old":
            site.expect("desk", route)
    if site.shape.skips_lmtp_step:
        site.expect("desk", checks, "auth_username_format", exit_code=1)
        _keep_domain_in_lmtp(site)
        for name in site.names("dovecot"):
            site.run(name, "systemctl reload dovecot")
    said = site.expect("desk", checks)
    require("login_trusted_networks" not in said, "check asks for a line that the Dovecots have")
    return "new" if "new" in site.hosts else "store-1"


def _needs_host_name(site: Site, target: str) -> bool:
    """Dovecot 2.3 reaches a Dovecot 2.4 by IPv6 only by a host name."""
    if "old" not in site.hosts or site.shape.dovecot_family != 6:
        return False
    return site.hosts["old"].dovecot == "2.4" and site.hosts[target].dovecot == "2.3"


def _make_slots(site: Site) -> str:
    """Returns the store to which Alice is to move."""
    site.expect("control-1", "mailproxy slots rebalance --add store-1,store-2")
    for name in "control-1", *site.names("proxy"):
        site.expect(name, "mailproxy check --connect")
    return "store-2" if site.store_of(ALICE) == "store-1" else "store-1"


def _boot_before_address(site: Site, name: str) -> None:
    """Nobody touches the machine after its address has come."""
    units_of_roles = {"proxy": "mailproxy-proxy", "operations": "mailproxy-proxy", "store": "mailproxy-store", "dovecot": "dovecot"}
    roles = site.hosts[name].roles
    units = [units_of_roles[role] for role in roles if role != "consul"] + ([] if roles == ("dovecot",) else ["mailproxy-consul"])
    site.run(name, f"systemctl stop {' '.join(units)}")
    for address in site.addresses(name):
        site.machines[name].remove_address(address)
    site.run(name, f"systemctl --no-block start {' '.join(units)}")

    # By default, systemd gives a unit up after five starts.
    restarts = f"systemctl show -p NRestarts --value {units[-1]}"
    wait_for(f"{units[-1]} to be tried again and again", lambda: int(site.run(name, restarts)) > 5, interval=1)
    for address in site.addresses(name):
        site.machines[name].add_address(address)
    is_active = " && ".join(f"systemctl is-active {unit}" for unit in units)
    wait_for(f"the services of {name}", lambda: site.attempt(name, is_active).returncode == 0, interval=1)
    has_leader = "consul kv get -keys -token-file /etc/mailproxy/operator.token mailproxy/"
    wait_for("Consul", lambda: site.attempt("control-1", has_leader).returncode == 0, interval=1)
    print(f"{name} has got its address late, and runs {' and '.join(units)}.", flush=True)
