"""Follows the runbook for a compromised machine. The thief has the disks of all machines, so one run covers each role."""
import contextlib

from rigs.checks import Fault, require
from rigs.manual import block_with, blocks
from rigs.waiting import wait_for

from . import first_move, rights
from .site import ALICE, BOB, Site, with_machines
from .users import Users

# Each succeeds if it finds a use for something in $folder. $now has the disks as they are.
_FURTHER_PROBES = {
    "a certificate is trusted": """
        for ca in $(find $now -name '*-ca.pem'); do cat $ca; done >authorities.pem
        for crt in $(find $folder -name '*.crt'); do openssl verify -CAfile authorities.pem $crt && exit; done; false""",
    "a key is in use": "grep -rl 'PRIVATE KEY' $folder | xargs -r sed -sn 2p | grep -rqFf - $now",
    "a token or password is in use": "secrets | grep -rqFf - $now",
}
_OF_CONSUL = {
    "Consul takes a certificate": "by_certificate opens https://control-1:8501/v1/status/leader",
    "Consul knows a token": "by_secret opens --cert cluster/secrets/consul-client.pem -H 'X-Consul-Token: SECRET' "
                            "https://control-1:8501/v1/acl/token/self",
    "Consul takes the gossip key": """
        key=$(grep -w encrypt $folder/etc/mailproxy-consul/consul.json | cut -d'"' -f4)
        ssh control-1 cat /var/lib/mailproxy-consul/serf/local.keyring | grep -qF $key""",
}
_HAS_LEADER = "consul acl token read -self -token $(grep -w master /etc/mailproxy-consul/consul.json | cut -d'\"' -f4)"


def replace_all_secrets(site: Site, users: Users) -> None:
    rights.copy_disks(site, "stolen")
    for name in site.hosts:
        require(_uses_of(site, name, "stolen") == set(_probes_of(site, name)), f"a probe is blind at {name}")
    site.expect("control-1", f"mailproxy user lock {BOB} --reason stolen")

    site.expect("control-1", block_with("routing.md", "consul kv export"))
    if site.shape.has_certbot:
        first_move.issue_public_certificate(site)
        first_move.run_hook_of_certbot(site)
    agents = [name for name, host in site.hosts.items() if host.roles != ("dovecot",)]
    renew, drop_acme, register = blocks("security.md", "A compromised machine", "sh")
    site.expect("desk", with_machines(renew, agents))
    site.run("proxy-1", "rm -rf /var/lib/mailproxy/*")  # A new system has no saved routes.
    install, init_consul = site.starting_script().strip().rsplit("\n", 1)
    site.expect("desk", install)
    wait_for("Consul's leader", lambda: site.attempt("control-1", _HAS_LEADER).returncode == 0, interval=1)
    require(site.attempt("proxy-1", "systemctl is-active mailproxy-proxy").returncode != 0, "a proxy serves without routes and locks")
    site.expect("control-1", block_with("routing.md", "consul kv import @") + drop_acme)
    site.expect("desk", init_consul, "These nodes are in Consul")
    for user in ALICE, BOB:
        # This mail may be deferred, but must neither bounce nor go to the wrong store.
        with contextlib.suppress(Fault):
            users.send("proxy-1", user)
    site.expect("control-1", register.replace("192.0.2.7", site.address("old")))
    users.trust_proxies()
    site.expect("control-1", "mailproxy locks", BOB)
    site.expect("control-1", f"mailproxy user unlock {BOB}")
    users.wait_until_served()

    # This also shows that the interfaces are there to refuse the thief.
    rights.compare_with_table(site)
    for name in site.hosts:
        left = rights.actions_of(site, "stolen", name) | _uses_of(site, name, "disks")
        require(not left, f"with the old disk of {name}: {'; '.join(sorted(left))}")
    print(f"Nothing on the old disks of {len(site.hosts)} machines opens anything.", flush=True)


def _probes_of(site: Site, name: str) -> dict[str, str]:
    return _FURTHER_PROBES if site.hosts[name].roles == ("dovecot",) else _FURTHER_PROBES | _OF_CONSUL


def _uses_of(site: Site, name: str, now: str) -> set[str]:
    return {use for use, probe in _probes_of(site, name).items() if rights.passes(site, f"stolen/{name}", f"now={now}\n{probe}")}
