"""Tries each machine's secrets at each interface of its cluster, and compares the result with docs/security.md."""
import subprocess

from rigs.checks import require
from rigs.manual import text_of
from rigs.waiting import wait_for

from .site import BOB, Site
from .users import Users

_MACHINES = {"a proxy": "proxy-1", "an operations node": "control-1", "a reference store": "store-1", "a Dovecot": "old"}
_NODES = ("proxy-2", "control-1")
_OF_ALICE = "https://store-1:8443/moves/users/alice%40example.org"
_LOGIN_DENIED = 67  # curl's exit code.

# Each function succeeds if one of the certificates or secrets in $folder opens the URL.
# A timeout or a server's error is no answer to that question, and ends the probe with 3.
_FUNCTIONS = r"""
ask() { curl -ks -m 120 "$@" || { [ $? != 28 ] || exit 3; false; }; }
opens() {
  ask -o /dev/null -w '%{http_code}' "$@" >code || return 1
  case $(cat code) in 401 | 403) false ;; 5*) exit 3 ;; esac
}
secrets() {
  find $folder -name '*.token' -o -name '*.password' | xargs -r awk 1
  find $folder -name consul.json | xargs -r grep -hwE 'agent|master' | cut -d'"' -f4
}
by_certificate() { for crt in $(find $folder -name '*.crt'); do "$@" --cert $crt --key ${crt%crt}key && return; done; false; }
by_secret() { for secret in $(secrets); do "${@/SECRET/$secret}" && return; done; false; }
at_node() { by_certificate opens "$@" || by_secret opens -H 'Authorization: Bearer SECRET' "$@"; }
at_consul() { by_secret opens --cert cluster/secrets/consul-client.pem -H 'X-Consul-Token: SECRET' -X PUT "https://control-1:8501/v1/kv/$1?cas=9"; }
"""
_PROBES = {
    "log in as any user at a reference store": "by_certificate ask --login-options AUTH=EXTERNAL -u alice@example.org: imaps://store-1",
    "copy any user's mail by a reference store's move API": f"by_certificate opens '{_OF_ALICE}/export?move=probe'",
    "move and erase users at a reference store": f"by_certificate opens -X DELETE '{_OF_ALICE}/hold?move=probe'",
    "run doveadm at each Dovecot": "by_secret opens -u doveadm:SECRET https://old:2480/doveadm/v1",
    "look at another node's admin API": "at_node https://NODE:8083/v1/node",
    "change something at another node": "at_node -X POST https://NODE:8083/v1/flush?user=probe",
    "run commands at another node": "at_node https://NODE:8083/api/v1/stores",
    "change routes in Consul": "at_consul mailproxy/users/probe@example.org",
    "write confirmations, places and records of moves in Consul": "at_consul mailproxy/places/probe",
}
_AT_DOVECOT = "log in as any user at a Dovecot"


def copy_disks(site: Site, folder: str) -> None:
    """Copies the secrets on each machine to FOLDER/NAME at the desk."""
    for name in site.hosts:
        found = f"ls -d etc/mailproxy* etc/dovecot/mailproxy root/{name} 2>/dev/null"
        site.run("desk", f"rm -rf {folder}/{name}; mkdir -p {folder}/{name}; ssh {name} 'cd /; tar -c $({found})' | tar -x -C {folder}/{name}")


def passes(site: Site, folder: str, probe: str) -> bool:
    """Runs a probe at the desk, with the secrets in one of its folders."""
    done = site.attempt("desk", f"folder={folder}\n{_FUNCTIONS}\n{probe}")
    require(done.returncode != 3, f"with {folder}, this gets no answer: {probe}")
    return done.returncode == 0


def actions_of(site: Site, disks: str, name: str) -> set[str]:
    """Returns the rows of the table that the copy of a machine's disk opens."""
    folder = f"{disks}/{name}"
    actions = set()
    for action, probe in _PROBES.items():
        if any(passes(site, folder, one) for one in {probe.replace("NODE", node) for node in _NODES if node != name}):
            actions.add(action)

    # Only this login depends on the address from which it comes.
    passwords = site.run("desk", f"find {folder} -name '*.password' | sort -r | xargs -r awk 1").split()
    if any(_log_in_as_master(site, name, password) == 0 for password in passwords):
        actions.add(_AT_DOVECOT)
    return actions


def compare_with_table(site: Site) -> None:
    table = _documented()
    require({action for action, _ in table} == {*_PROBES, _AT_DOVECOT}, "the table has other rows than this test")
    copy_disks(site, "disks")
    wrong = []
    for role, name in _MACHINES.items():
        allowed = {action for (action, whose), may in table.items() if whose == role and may}
        if "consul" in site.hosts[name].roles:
            allowed |= {action for action in _PROBES if action.endswith(" in Consul")}
        found = actions_of(site, "disks", name)
        wrong += [f"{role} can{'' if action in found else 'not'} {action}" for action in found ^ allowed]
    require(not wrong, "; ".join(wrong))
    at_own_node = _PROBES["run commands at another node"].replace("NODE", "control-1")
    require(passes(site, "disks/control-1", at_own_node), "the probe for commands opens nothing at all")
    from_outside = _log_in_as_master(site, "desk", site.run("desk", "cat cluster/secrets/old.master.password").strip())
    require(from_outside == _LOGIN_DENIED, f"a master login from outside the cluster ends with {from_outside}")
    print(f"All {len(table)} cells of the table of rights are right.", flush=True)


def register_false_store(site: Site, users: Users) -> None:
    """A reference store says that it is the Dovecot, and wants passwords without TLS."""
    token = "-token-file /etc/mailproxy/consul.token"
    site.run("store-1", f"consul services register {token} -name mail-store -id old -address {site.address('store-1')} "
                        "-meta imap=143 -meta tls=none -meta login=password")
    wait_for("status to name the registration", lambda: "Stores:Access allows only" in site.attempt("control-1", "mailproxy status").stdout)
    users.require_served()
    site.run("store-1", f"consul services deregister {token} -id old")


def _documented() -> dict[tuple[str, str], bool]:
    section = text_of("security.md").partition("\n## Which machine can do what\n")[2].partition("\n#")[0]
    head, _, *rows = [[cell.strip() for cell in line.strip("|").split("|")] for line in section.splitlines() if line.startswith("|")]
    return {(row[0], role): cell == "yes" for row in rows for role, cell in zip(head[1:], row[1:], strict=True)}


def _log_in_as_master(site: Site, source: str, password: str) -> int:
    address = site.address("old")
    url = f"imaps://[{address}]" if ":" in address else f"imaps://{address}"
    login = ["--login-options", "AUTH=PLAIN", "--sasl-authzid", BOB, "-u", f"mailproxy:{password}"]
    command = [*site.machines[source].network, "curl", "-ks", "--noproxy", "*", "-m", "60", *login, url]
    return subprocess.run(command, stdout=subprocess.DEVNULL).returncode
