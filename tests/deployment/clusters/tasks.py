"""Runs the manual's task pages on a cluster with the machines of docs/cluster.md, and judges each by its effect."""
import contextlib
import json
import re

from rigs.checks import Fault, require
from rigs.manual import block_with, blocks
from rigs.waiting import wait_for

from .shapes import PAGE, Host
from .site import ALICE, BOB, Site
from .users import Users

_TOKEN = "-token-file /etc/mailproxy/operator.token"
_CERTIFICATES = [("control-1", 8501, "mailproxy-consul/consul"), ("proxy-1", 8083, "mailproxy/admin"), ("store-1", 993, "mailproxy/store"),
                 ("store-1", 8443, "mailproxy/store"), ("old", 2480, "dovecot/mailproxy/dovecot")]


def restore_routes(site: Site, users: Users) -> None:
    site.expect("control-1", block_with("routing.md", "consul kv export"))
    site.expect("control-1", f"consul kv delete {_TOKEN} mailproxy/users/{ALICE}")
    require(site.store_of(ALICE) == "old", "Alice's pin is still there")
    site.expect("control-1", block_with("routing.md", "consul kv import @"))
    require(site.store_of(ALICE) == "store-1", "the backup lacks Alice's pin")
    users.require_served()


def wait_for_proxy_without_routes(site: Site, users: Users) -> None:
    """A proxy is listed in Consul before it reads the routes, and opens its ports only afterwards."""
    token = "-token " + site.run("desk", "cat cluster/secrets/consul-management.token").strip()
    own = json.loads(site.run("proxy-2", "consul acl token read -self -format json -token-file /etc/mailproxy/consul.token"))
    rules = 'key "mailproxy/slots" { policy = "deny" }'
    site.run("control-1", f"consul acl policy create {token} -name no-slots -rules '{rules}'")
    site.run("control-1", f"consul acl token update {token} -id {own['AccessorID']} -merge-policies -policy-name no-slots")
    read_slots = "consul kv get -token-file /etc/mailproxy/consul.token mailproxy/slots 2>&1"
    wait_for("the token to lose its right", lambda: "403" in site.attempt("proxy-2", read_slots).stdout)
    site.run("proxy-2", "systemctl stop mailproxy-proxy; rm -r /var/lib/mailproxy/*; systemctl start --no-block mailproxy-proxy")
    read_listing = f"consul kv get {token} mailproxy/proxies/proxy-2"
    wait_for("proxy-2 to be listed", lambda: ":8083" in site.attempt("control-1", read_listing).stdout)
    site.expect("desk", "mailproxy init consul cluster.json --wait 1", "not in Consul yet: proxy-2.", 1)

    # Proxies without a health port never register their service, so the command must not wait for that.
    file = site.run("desk", "cat cluster.json")
    site.run("desk", "cat >cluster.json", given=json.dumps(json.loads(file) | {"Proxy": {"Http": {"Admin": ""}}}))
    site.expect("desk", "mailproxy init consul cluster.json", "These nodes are in Consul")
    site.run("desk", "cat >cluster.json", given=file)

    site.run("control-1", f"consul acl policy delete {token} -name no-slots")
    site.expect("desk", "mailproxy init consul cluster.json", "These nodes are in Consul")
    users.require_served()


def recover_stolen_account(site: Site, users: Users) -> None:
    lock, change, unlock = blocks("runbooks.md", "A compromised account", "sh")
    stolen = users.passwords[ALICE]
    steps = []
    with contextlib.suppress(Fault), users.session("proxy-2", ALICE) as thief:
        site.expect("control-1", lock)
        steps.append("locked")
        thief.noop()
        steps.append("the thief goes on")
    require(steps == ["locked"], f"the lock has not ended the thief's session: {steps}")
    refusal = users.refusal_of("proxy-1", ALICE, stolen)
    require("UNAVAILABLE" not in refusal, f"the locked account gets: {refusal}")

    users.passwords[ALICE] = "a new password"
    site.expect("desk", change, given=users.passwords[ALICE] + "\n")
    site.start_it()
    site.expect("control-1", unlock)
    for proxy in site.names("proxy"):
        require("AUTHENTICATIONFAILED" in users.refusal_of(proxy, ALICE, stolen), f"{proxy} does not refuse the stolen password")
    users.require_served()


def add_and_remove_proxy(site: Site, users: Users) -> None:
    site.hosts["proxy-3"] = Host("proxy-3", ("proxy",))
    site.boot(site.hosts["proxy-3"])
    if site.shape.has_certbot:
        site.run("desk", "ssh proxy-1 tar -c /etc/mailproxy/{fullchain,privkey}.pem | ssh proxy-3 tar -xC /")
    with users.session("proxy-1", ALICE), users.session("proxy-2", BOB):
        site.start_it("Tokens: 2 made")
    users.require_served()

    site.expect("desk", blocks(PAGE, "Remove a machine", "sh")[0].replace("proxy-2", "proxy-3"))
    del site.hosts["proxy-3"]
    site.start_it("Tokens of proxy-3: 2 deleted", for_consul="--revoke proxy-3")
    left = site.run("proxy-3", "find /etc /var/lib -type f '(' -path '/etc/mailproxy*' -o -path '*/mailproxy-consul/*' ')'")
    require(not left, f"the removed machine still has {left}")
    status = site.attempt("control-1", "mailproxy status").stdout
    require("problems=" in status and "proxy-3" not in status, f"after the removal, status says: {status}")
    users.require_served()


def renew_certificates(site: Site, users: Users) -> None:
    with users.session("proxy-1", ALICE), users.session("proxy-2", BOB):
        site.start_it("dovecot is reloaded", for_cluster="--renew")
        wait_for_certificates(site)
    users.require_served()


def wait_for_certificates(site: Site) -> None:
    for name, port, path in _CERTIFICATES:
        _wait_for_success(site, "desk", f"openssl s_client -connect {name}:{port} 2>/dev/null | openssl x509 | cmp - cluster/{name}/{path}.crt")


def renumber_stores(site: Site, users: Users) -> None:
    for name in "store-1", "old":
        for address in site.addresses(name):
            site.machines[name].remove_address(address)
        site.numbers[name] += 100
        for address in site.addresses(name):
            site.machines[name].add_address(address)
    for name in site.machines:
        site.write_names(name)
    site.start_it("These nodes are in Consul")
    register = f"mailproxy stores add old {site.address('old')}"
    advice = re.search(r"add: (--replace .*)", site.expect("control-1", register, exit_code=1))
    require(advice, "stores add names no options")
    site.expect("control-1", f"{register} {advice[1] if advice else ''}")
    users.wait_until_served()
    site.expect("control-1", "mailproxy check --connect")


def move_bob(site: Site, users: Users) -> None:
    site.expect("control-1", f"mailproxy user move {BOB} store-1")
    require(site.store_of(BOB) == "store-1", "Bob has not moved")
    users.require_served()


def _wait_for_success(site: Site, name: str, script: str) -> None:
    wait_for(script, lambda: site.attempt(name, script).returncode == 0, interval=0.5)
