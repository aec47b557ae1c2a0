"""Proxies, a Consul with ACLs, and servers that each have a network namespace of their own on one bridge.

The addresses are those of the manual. Needs root, in a network of its own.
"""
import contextlib
import json
import os
import socket
import subprocess
import urllib.request
from pathlib import Path

from servers import CONSUL_TOKEN, MASTER_USER, ROOT, Site, blocks, consul, listens, wait_for

PROXIES = ["192.0.2.11", "192.0.2.12"]
ADMIN_TOKEN = "t" * 32
LISTENERS = [("imap", 993, "implicit"), ("pop3", 995, "implicit"), ("submission", 465, "implicit"), ("mx", 25, "none")]
POSTFIX = """
compatibility_level = 3.6
myhostname = {name}.example.org
inet_protocols = ipv4
mydestination =
alias_maps =
smtpd_peername_lookup = no
smtp_dns_support_level = disabled
smtpd_tls_security_level = may
smtpd_tls_chain_files = /etc/postfix/tls.pem
maillog_file = /var/mail/log
virtual_mailbox_base = /var/mail
virtual_uid_maps = static:65534
virtual_gid_maps = static:65534
"""


class Fault(Exception):
    """The product has done something wrong."""


def require(is_so: object, fault: str) -> None:
    if not is_so:
        raise Fault(fault)


def shell(script: str, *way: str) -> None:
    subprocess.run([*way, "sh", "-ec", script], check=True)


def get(url: str, headers: dict[str, str]) -> str:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(urllib.request.Request(url, headers=headers)) as answer:
        return answer.read().decode()


def dovecot_lines() -> str:
    return blocks("dovecot.md", "In Dovecot")[0] + blocks("dovecot.md", "For moves")[0]


class Cluster(Site):
    def __init__(self, folder: str) -> None:
        super().__init__(folder, [])
        self.networks: dict[str, int] = {}

    def open(self) -> None:
        shell("ip link add name site type bridge; ip link set site up")
        for address in PROXIES:
            shell(f"ip address add {address}/24 dev site")
        self.make_keys("192.0.2")
        self.write("admin.token", ADMIN_TOKEN, 0o600)
        acl = {"enabled": True, "default_policy": "deny", "tokens": {"master": CONSUL_TOKEN, "agent": CONSUL_TOKEN}}
        self.write("consul.json", json.dumps({"acl": acl, "disable_update_check": True, "bind_addr": "127.0.0.1", "log_level": "err"}))
        self.start("consul", os.environ.get("CONSUL_BINARY", "consul"), "agent", "-dev", "-config-file", "consul.json")
        wait_for("Consul", lambda: consul("kv/ready", "yes"))
        proxy, _, operator = blocks("routing.md", "Running Consul", "hcl")
        for name, rules in {"proxy": proxy, "operator": operator}.items():
            consul("acl/policy", json.dumps({"Name": name, "Rules": rules}))
            token = json.loads(consul("acl/token", json.dumps({"Policies": [{"Name": name}]})))
            self.write(f"{name}.token", token["SecretID"], 0o600)

    def close(self) -> None:
        super().close()
        shell("ip link delete site")

    def start_proxy(self, number: int, settings: dict, listener: dict | None = None) -> None:
        """Starts or restarts a proxy. Commands use the configuration of number 0."""
        name, address = f"proxy-{number}", PROXIES[number]
        routing = {"LastGood": {"File": f"{name}.routes"}} | settings.get("Routing", {})
        self.write(f"{name}.json", json.dumps({
            "Node": {"Name": name, "HostName": "mail.example.org", "Address": address},
            "Rehearsal": "0s",
            "Tls": {"Certificate": "tls.crt", "Key": "tls.key"},
            "Listeners": [{"Protocol": protocol, "Address": address, "Port": port, "Tls": tls, **(listener or {})} for protocol, port, tls in LISTENERS],
            "Http": {"Admin": f"{address}:8081", "AgentCheck": f"{address}:8082"},
            "Admin": {"Port": 8083 + number, "TokenFile": "admin.token", "AuditFile": f"{name}.audit"},
            "History": {"Folder": f"{name}.history"},
            "Consul": {"TokenFile": "proxy.token"},
            "Stores": {"Login": "master", "MasterUser": MASTER_USER, "MasterPasswordFile": "master.password", "Tls": {"Authorities": "ca.crt"}},
            "Log": {"Format": "console"}} | settings | {"Routing": routing}))
        if running := self.processes.get(name):
            running.terminate()
            running.wait()
        self.start(name, *self.program, "proxy", "--config", f"{name}.json")

        def is_ready() -> bool:
            require(self.processes[name].poll() is None, f"{name} does not start")
            get(f"http://{address}:8081/readyz", {})
            return listens(address, 993)

        wait_for(name, is_ready)

    def run(self, *words: str, typed: str = "") -> tuple[int, str]:
        """Returns the exit code and the output of an operator's command."""
        settings = ["--set", "Consul:TokenFile=operator.token", "--set", "Admin:DoveadmPasswordFile=doveadm.password"]
        done = subprocess.run(
            [*self.program, *words, "--config", "proxy-0.json", *settings], cwd=self.folder, text=True, input=typed,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300)
        return done.returncode, done.stdout

    def ask(self, proxy: int, path: str) -> str:
        return get(f"http://127.0.0.1:{8083 + proxy}/v1/{path}", {"Authorization": f"Bearer {ADMIN_TOKEN}"})

    def must_run(self, *words: str) -> str:
        code, output = self.run(*words)
        require(code == 0, f"{' '.join(words)}: exit code {code}: {output}")
        return output

    def address_of(self, name: str) -> str:
        return self.addresses.setdefault(name, f"192.0.2.{21 + len(self.addresses)}")

    def way_to(self, name: str) -> list[str]:
        if name not in self.networks:
            self.start(f"{name}-network", "unshare", "--net", "sleep", "infinity")
            holder = self.networks[name] = self.processes[f"{name}-network"].pid
            wait_for(f"the network of {name}", lambda: os.readlink(f"/proc/{holder}/ns/net") != os.readlink("/proc/self/ns/net"))
            shell(f"ip link add name port{holder} type veth peer name eth0 netns {holder}; ip link set port{holder} master site up")
            shell(f"ip link set lo up; ip address add {self.address_of(name)}/24 dev eth0; ip link set eth0 up", *self.way_to(name))
        return ["nsenter", "--target", str(self.networks[name]), "--net"]

    def inside(self, name: str) -> list[str]:
        """Returns the words that run a command with the files and the network of a running server."""
        outer = self.processes[name].pid
        first = Path(f"/proc/{outer}/task/{outer}/children").read_text().split()[0]
        return ["nsenter", "--target", first, "--net", "--mount", "--pid"]

    def plug(self, name: str, is_in: bool) -> None:
        """While the plug is out, all packets to and from the server vanish."""
        shell(f"ip link set port{self.networks[name]} {'master site' if is_in else 'nomaster'}")

    def kill(self, name: str, port: int = 24) -> None:
        self.stop(name)

        def is_closed() -> bool:
            with contextlib.closing(socket.socket()) as probe:
                return probe.connect_ex((self.address_of(name), port)) != 0

        wait_for(f"the end of {name}", is_closed)

    def register_server(self, store: str, name: str, meta: dict[str, str]) -> None:
        service = {"ID": store, "Service": "mail-store", "Meta": meta}
        consul("catalog/register", json.dumps({"Node": name, "Address": self.address_of(name), "Service": service}))

    def postfix(self, name: str, lines: str) -> None:
        """Starts or restarts a Postfix. Its log and its Maildirs are in NAME/mail, and its queue outlives it."""
        self.write(f"{name}/etc/main.cf", POSTFIX.format(name=name) + lines)
        self.write(f"{name}/etc/tls.pem", self.read("tls.key") + self.read("tls.crt"), 0o600)
        self.start_apart(name, f"""
            mkdir -p {name}/spool {name}/lib {name}/mail
            chown postfix {name}/lib
            chmod 777 {name}/mail
            cp /usr/share/postfix/master.cf.dist {name}/etc/master.cf
            cp /etc/postfix/postfix-files /etc/postfix/dynamicmaps.cf /etc/postfix/post-install /etc/postfix/postfix-script {name}/etc
            mount --bind {name}/etc /etc/postfix
            mount --bind {name}/spool /var/spool/postfix
            mount --bind {name}/lib /var/lib/postfix
            mount --bind {name}/mail /var/mail
            postconf -F '*/*/chroot = n'
            postfix start
            sleep infinity""", 25)

    def print_logs(self) -> None:
        for pattern in "consul.log", "proxy-?.log", "*/etc/log", "*/mail/log", "balancer-?.log":
            for log in sorted(self.folder.glob(pattern)):
                lines = [line for line in log.read_text(errors="replace").splitlines() if not any(word in line for word in (" Info: ", " INF "))]
                print(f"--- {log.relative_to(self.folder)}", *(line[:300] for line in lines[-20:]), sep="\n")


def table_of(store: str) -> dict[str, dict]:
    """Returns the servers in the store's table of places, by name."""
    table = json.loads(consul(f"kv/mailproxy/places/{store}?raw"))
    return {server["name"]: server for server in table.get("nodes") or table["servers"]}


def shipped(path: str) -> str:
    return (ROOT / "deploy" / path).read_text()
