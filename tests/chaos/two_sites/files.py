"""The configuration files of the machines. What concerns two sites is taken from the manual as printed."""
import json
import re
from pathlib import Path
from typing import Any

from rigs import dovecot
from rigs.consul import ACLS
from rigs.manual import block_with, blocks
from rigs.paths import ROOT
from rigs.site import MASTER_USER, PROXIES

from .layout import HOSTS, PAGE, REFERENCE_STORE, Host, addresses_of, names_of

# Stands in for ssh. It needs the DNS and the network as ssh would. No machine listens on port 22, so a refusal shows that it is there.
# The keys have forced commands, which get no arguments.
SSH = """#!/bin/bash
while [ "${1#root@}" = "$1" ]; do shift; done
host=${1#root@}
shift
LC_ALL=C timeout 5 bash -c ": </dev/tcp/$host/22" 2>&1 | grep -q refused || { echo "ssh: cannot reach $host" >&2; exit 255; }
export SSH_ORIGINAL_COMMAND="$*"
eval "exec $(cat "$SITE_FOLDER/${host%%.*}/way")" '${SSH_ORIGINAL_COMMAND%% *}'
"""
# Stands in for a power switch that works whatever has failed. The request is deleted when it has been carried out.
POWER_SWITCH = """#!/bin/bash
[[ $* =~ --ip=(.*)-ipmi.*--action=(on|off) ]] || exit 2
request=$SITE_FOLDER/power/${BASH_REMATCH[1]}.${BASH_REMATCH[2]}
touch "$request"
while [ -e "$request" ]; do sleep 0.1; done
"""


def fence_host_script(folder: Path) -> str:
    script = block_with("shared-storage.md", "# mail-fence fence|lift")
    branches = block_with("shared-storage.md", "fence) fence_ipmilan")
    script = re.sub(r"(?s)(case \$1 in\n).*(esac\n)", lambda found: found[1] + branches + found[2], script)
    return script.replace("/var/lib/mail-fence", str(folder / "witness/epochs"))


def consul_settings(host: Host, address: str) -> dict[str, Any]:
    of_page = json.loads(blocks(PAGE, "Consul", "json")[0])
    common = {"node_name": host.name, "bind_addr": address, "data_dir": "consul", "disable_update_check": True, **ACLS}
    if host.role in ("control", "witness"):
        return {**common, **of_page, "client_addr": "0.0.0.0"}
    return {**common, **dict(list(of_page.items())[:4])}


def proxy_settings(host: Host, folder: Path, has_fence: bool) -> dict[str, Any]:
    """Also those of an operations node, which has no listeners."""
    of_page = blocks(PAGE, "Proxies and operations nodes", "json")[0]
    of_page = of_page.replace("/var/lib/mailproxy", str(folder / host.name)).replace("/etc/mailproxy", str(folder))
    address = host.first_address
    settings: dict[str, Any] = {
        **json.loads(f"{{{of_page}}}"),
        "Node": {"Name": host.name, "HostName": "mail.example.org", "Address": address},
        "Consul": {"TokenFile": "../proxy.token"},
        "Rehearsal": "0s",  # All machines share the processors, and many start at once.
        "Directory": {"Provider": "file", "File": {"Path": "../users.json"}},
        "Stores": {"Login": "external", "MasterUser": MASTER_USER, "MasterPasswordFile": "../master.password",
                   "Tls": {"Authorities": "../ca.crt", "ClientCertificate": "../client.crt", "ClientKey": "../client.key"}},
        "Http": {"Admin": f"{address}:8081"},
        "Admin": {"Address": address, "Port": 8083, "TokenFile": "../admin.token", "AuditFile": "audit",
                  "Certificate": "../admin.crt", "Key": "../admin.key", "Authorities": "../ca.crt"},
        "Log": {"Format": "console"}}
    if has_fence:
        settings["Routing"]["Servers"]["Fence"] = str(folder / "fence")
    if host.role == "control":
        settings["Admin"] |= {"ConsulTokenFile": "../operator.token", "DoveadmPasswordFile": "../doveadm.password",
                              "SetAsideFolder": "set-aside"}
        return settings
    from_balancers = {"ProxyHeader": "trusted", "TrustedPeers": addresses_of("balancer")}
    settings["Listeners"] = [{"Protocol": "imap", "Port": 993, "Tls": "implicit", **from_balancers},
                             {"Protocol": "mx", "Port": 25, "Tls": "starttls", **from_balancers}]
    settings["Tls"] = {"Certificate": "../tls.crt", "Key": "../tls.key"}
    settings["Http"]["AgentCheck"] = f"{address}:8082"
    settings["History"] = {"Folder": "history"}
    return settings


def store_settings(host: Host) -> dict[str, Any]:
    ports = {"imap": 993, "lmtp": 24, "http": 8443}
    return {
        "Node": {"Name": REFERENCE_STORE, "HostName": "mail.example.org", "Address": host.dns_name},
        "Pair": {"Role": "first" if host.site == "A" else "second"},
        "Store": {"Data": "data"},
        "Consul": {"TokenFile": "../store.token"},
        "Listeners": [{"Protocol": protocol, "Port": port, "Tls": "implicit"} for protocol, port in ports.items()],
        "Tls": {"Certificate": "store.crt", "Key": "store.key", "ClientAuthorities": "../ca.crt", "RequireClientCertificate": True},
        "Access": {"TrustedClients": [MASTER_USER], "TrustedStores": [HOSTS[name].dns_name for name in names_of("store")]},
        "Moves": {"Authorities": "../ca.crt", "ClientCertificate": "store.crt", "ClientKey": "store.key"},
        "Log": {"Format": "console"}}


def consul_policies() -> dict[str, str]:
    proxy, store, operator = blocks("routing.md", "Running Consul", "hcl")
    of_pair = f'key "mailproxy/pairs/{REFERENCE_STORE}" {{ policy = "write" }}\n'
    return {"proxy": proxy, "store": store + of_pair, "operator": operator}


def dovecot_lines(host: Host) -> str:
    [other] = [HOSTS[name] for name in names_of("dovecot") if name != host.name]
    replication = blocks("standby.md", "With the replicator of Dovecot 2.3")[0].replace("mail-2.example.org", other.dns_name)
    store = dovecot.manual_lines().replace(" ".join(PROXIES), " ".join(addresses_of("proxy")))

    # The users' sessions ask by ID which server they have reached.
    return f"{replication}{store}imap_id_send = name {host.name}\n"


def haproxy_configuration() -> str:
    """The shipped file with a fourth proxy, and only the two services that the proxies offer."""
    head, *sections = re.split(r"(?m)^(?=listen |frontend )", (ROOT / "deploy/haproxy/haproxy.cfg").read_text())
    kept = "".join(section for section in sections if section.split()[1] in ("imaps", "mx"))
    fourth = rf"\g<0>    server proxy-4 {HOSTS['proxy-4'].first_address}:\1\n"

    # That many connections need more descriptors than some machines allow.
    return head.replace("maxconn 50000", "maxconn 400") + re.sub(r"    server proxy-3 .*:(\d+)\n", fourth, kept)
