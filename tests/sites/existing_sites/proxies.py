"""Proxies, a Consul with ACLs, and servers that each have a network namespace of their own on one bridge.

The addresses are those of the manual. Needs root, in a network of its own.
"""
import json
import subprocess
import urllib.request

from rigs.checks import require
from rigs.consul import ACLS, LOCAL_AGENT, running_consul
from rigs.manual import blocks
from rigs.paths import ROOT
from rigs.ports import listens
from rigs.program import tested_command
from rigs.site import MASTER_USER, PROXIES, BridgedSite
from rigs.waiting import wait_for

ADMIN_TOKEN = "t" * 32
LISTENERS = [("imap", 993, "implicit"), ("pop3", 995, "implicit"), ("submission", 465, "implicit"), ("mx", 25, "none")]
consul = LOCAL_AGENT.request


def get(url: str, headers: dict[str, str]) -> str:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(urllib.request.Request(url, headers=headers)) as answer:
        return answer.read().decode()


class Cluster(BridgedSite):
    program = tested_command()

    def open(self) -> None:
        super().open()
        self.write("admin.token", ADMIN_TOKEN, 0o600)
        agent = self.cleanup.enter_context(running_consul(self.folder, ACLS))
        proxy, _, operator = blocks("routing.md", "Running Consul", "hcl")
        for name, rules in {"proxy": proxy, "operator": operator}.items():
            self.write(f"{name}.token", agent.make_token(name, rules), 0o600)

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
            return listens(993, address)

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


def table_of(store: str) -> dict[str, dict]:
    """Returns the servers in the store's table of places, by name."""
    table = json.loads(consul(f"kv/mailproxy/places/{store}?raw"))
    return {server["name"]: server for server in table.get("nodes") or table["servers"]}


def shipped(path: str) -> str:
    return (ROOT / "deploy" / path).read_text()
