"""Tries each machine's secrets at each interface of the cluster of docs/cluster.md, and compares the result with docs/security.md."""
from collections.abc import Mapping

from rigs.checks import require
from rigs.machine import Machine
from rigs.manual import text_of
from rigs.waiting import wait_for

_MACHINES = {"a proxy": "proxy-1", "an operations node": "control-1", "a reference store": "store-1", "a Dovecot": "old"}
_NODES = ("proxy-2", "control-1")
_OF_ALICE = "https://store-1:8443/moves/users/alice%40example.org"

# Each function succeeds if one of the certificates or secrets in $folder opens the URL.
_FUNCTIONS = r"""
opens() { curl -ks -m 20 -o /dev/null -w '%{http_code}' "$@" | grep -qv '^000\|^401\|^403'; }
secrets() { find $folder -name '*.token' -o -name '*.password' | xargs -r awk 1; }
by_certificate() { for crt in $(find $folder -name '*.crt'); do "$@" --cert $crt --key ${crt%crt}key && return; done; false; }
by_secret() { for secret in $(secrets); do "${@/SECRET/$secret}" && return; done; false; }
at_node() { by_certificate opens "$@" || by_secret opens -H 'Authorization: Bearer SECRET' "$@"; }
at_consul() { by_secret opens --cert cluster/secrets/consul-client.pem -H 'X-Consul-Token: SECRET' -X PUT "https://control-1:8501/v1/kv/$1?cas=9"; }
"""
_MASTER_LOGIN = "curl -ks -m 60 --login-options AUTH=PLAIN --sasl-authzid bob@example.org -u mailproxy:$(cat {file}) imaps://old"
_PROBES = {
    "log in as any user at a reference store": "by_certificate curl -ks -m 20 --login-options AUTH=EXTERNAL -u alice@example.org: imaps://store-1",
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


def _documented() -> dict[tuple[str, str], bool]:
    section = text_of("security.md").partition("\n## Which machine can do what\n")[2].partition("\n#")[0]
    head, _, *rows = [[cell.strip() for cell in line.strip("|").split("|")] for line in section.splitlines() if line.startswith("|")]
    return {(row[0], role): cell == "yes" for row in rows for role, cell in zip(head[1:], row[1:], strict=True)}


def _can(machines: Mapping[str, Machine], name: str, action: str) -> bool:
    # Only this login depends on the address from which it comes.
    if action == _AT_DOVECOT:
        files = machines[name].run("find /etc/mailproxy* /etc/dovecot -name '*.password'").split()
        return any(machines[name].attempt(_MASTER_LOGIN.format(file=file)).returncode == 0 for file in files)
    probes = {_PROBES[action].replace("NODE", node) for node in _NODES if node != name}
    return any(machines["desk"].attempt(f"folder=cluster/{name}\n{_FUNCTIONS}\n{probe}").returncode == 0 for probe in probes)


def compare_with_table(machines: Mapping[str, Machine]) -> None:
    table = _documented()
    require({action for action, _ in table} == {*_PROBES, _AT_DOVECOT}, "the table has other rows than this test")
    wrong = [f"{role} can{'not' if may else ''} {action}" for (action, role), may in table.items() if _can(machines, _MACHINES[role], action) != may]
    require(not wrong, "; ".join(wrong))
    from_outside = machines["desk"].attempt(_MASTER_LOGIN.format(file="cluster/secrets/old.master.password"))
    require(from_outside.returncode == 67, f"a master login from outside the cluster ends with {from_outside.returncode}")
    print(f"All {len(table)} cells of the table of rights are right.", flush=True)


def register_false_store(machines: Mapping[str, Machine]) -> None:
    """A reference store says that it is the Dovecot, and wants passwords without TLS."""
    token = "-token-file /etc/mailproxy/consul.token"
    machines["store-1"].run(f"consul services register {token} -name mail-store -id old -address 192.0.2.21 "
                            "-meta imap=143 -meta tls=none -meta login=password")
    wait_for("status to name the registration", lambda: "Stores:Access allows only" in machines["control-1"].attempt("mailproxy status").stdout)
    for proxy in ("proxy-1", "proxy-2"):
        machines["desk"].run(f"curl -ksS imaps://{proxy} -u bob@example.org:secret")
    machines["store-1"].run(f"consul services deregister {token} -id old")
