"""The proxy in front of the twin, and of its standby if there is one."""
import json
import re
import subprocess
from collections.abc import Iterator, Sequence

from rigs import certificates, processes
from rigs.consul import running_consul
from rigs.program import tested_command
from rigs.site import MASTER_USER, PASSWORD, Site
from rigs.waiting import TIMEOUT_SECONDS, wait_for

from . import population as the
from .actions import Attempt
from .answers import Verdict
from .choices import Choices
from .clients import PORTS, Clients
from .stores import Store


class Proxy:
    def __init__(self, site: Site, choices: Choices, servers: Sequence[Store]) -> None:
        self._site, self._choices, self._servers = site, choices, servers
        self._users = the.users_of(choices) | {name: the.User(name) for name in (the.GHOST, the.STALE)}
        del self._users[the.UNLISTED]
        self._markers: list[str] = []
        self.clients = Clients(site.own_address)

    def start(self) -> None:
        site = self._site
        certificates.issue(site.folder / "proxy", "mail.example.org", "DNS:mail.example.org", days=site.certificate_days, is_leaf=True)
        site.write("admin.token", "token-of-the-operator-of-this-site", 0o600)
        site.write("proxy.json", json.dumps(self._configuration()))
        self._write_users()
        if self._choices.has_standby:
            self._register()
        site.start("proxy", *tested_command(), "proxy", "--config", "proxy.json")
        for port in PORTS.values():
            processes.wait_for_port(port, site.processes["proxy"], site.folder / "proxy.log", site.own_address)
        if self._choices.has_standby:
            wait_for("the standby", lambda: self._command("servers", "caught-up", "mail", "standby").returncode == 0, interval=1)

    def change(self, user: the.User) -> None:
        """Returns once the proxy has read the new file, which a new, disabled account in it shows."""
        if self._choices.provider != "file":
            return
        self._users[user.name] = user
        self._markers.append(f"marker-{len(self._markers)}@{the.DOMAIN}")
        self._write_users()
        probe = Attempt("imap", the.OPERATOR, self._markers[-1])
        wait_for("the new users' file", lambda: self.clients.run(probe)[0].verdict is Verdict.REFUSED, interval=0.5)

    def status_faults(self) -> Iterator[str]:
        status = self._command("status")
        if status.returncode != 0:
            yield f"status is not OK:\n{status.stdout}"

    def failover_faults(self) -> Iterator[str]:
        if self._choices.has_standby:
            servers = self._command("servers").stdout
            if not re.search(r"(?m)^twin .*\bup\b", servers) or not re.search(r"(?m)^standby .*\bstandby\b", servers):
                yield f"the servers have changed their roles:\n{servers}"

    def log_about(self, attempt: Attempt) -> list[str]:
        about = rf"(?m)^\S+ \w+ {attempt.protocol} (?!session).*{re.escape(attempt.client)}\b.*"
        return re.findall(about, self._site.read("proxy.log"))

    def _command(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*tested_command(), *words, "--config", "proxy.json"], cwd=self._site.folder, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIMEOUT_SECONDS)

    def _transport(self) -> dict[str, str]:
        return {"Tls": "none" if self._choices.is_same_machine else "starttls",
                "Proxy": "v2" if self._choices.uses_proxy_protocol else "none"}

    def _register(self) -> None:
        consul = self._site.cleanup.enter_context(running_consul(self._site.folder))
        for server, role in zip(self._servers, [{}, {"role": "standby"}]):
            meta = {**server.ports_for_proxy(), **self._transport(), "spread": "standby", **role}
            self._site.register_server("mail", server.name, {key.lower(): str(value) for key, value in meta.items()})
        consul.put({f"mailproxy/domains/{domain}": "mail" for domain in the.domains_of(self._choices)})

    def _configuration(self) -> dict[str, object]:
        choices, address, twin = self._choices, self._site.own_address, self._servers[0]
        # The short delays of Guard and Limits only save time.
        directory: dict[str, object] = {"Provider": choices.provider, "Guard": {"LongestWait": "2s"}}
        if choices.provider == "file":
            directory["File"] = {"Path": "users.json"}
        else:
            directory["Store"] = {"Domains": the.domains_of(choices)}
        if choices.relays and choices.provider == "store":
            directory["Cache"] = {"Positive": "0s"}
        routing: dict[str, object] = {"LastGood": {"File": "routing.json"}}
        if not choices.has_standby:
            store = {"Id": "mail", "Address": twin.address, "Ports": twin.ports_for_proxy(), **self._transport()}
            routing = {"Mode": "static", "Stores": [store]}
        tls = {"Authorities": "ca.crt"}
        if choices.server == "cyrus":
            tls |= {"ClientCertificate": "client.crt", "ClientKey": "client.key"}
        return {
            "Node": {"Name": "proxy-1", "HostName": "mail.example.org", "Address": address},
            "Rehearsal": "0s",
            "Tls": {"Certificate": "proxy.crt", "Key": "proxy.key"},
            "Listeners": [{"Protocol": protocol, "Address": address, "Port": port} for protocol, port in PORTS.items()],
            "Http": {"Admin": "127.0.0.1:8081"},
            "Admin": {"Port": 8083, "TokenFile": "admin.token", "AuditFile": "audit"},
            "Log": {"Format": "console"},
            "Limits": {"FailureDelay": "0s"},
            # The speed of the test's machine is not under test.
            "Watch": {"SlowLogin": "1m", "SlowMail": "1m"},
            "Directory": directory,
            "Routing": routing,
            "Stores": {"Login": choices.login, "MasterUser": MASTER_USER, "MasterPasswordFile": "master.password", "Tls": tls},
            "Submission": {"Mode": "relay" if choices.submission == "relay" else "splice"},
            "Relay": {"Smarthost": f"{twin.outside.address}:25", "SmarthostTls": "none"}}

    def _write_users(self) -> None:
        aliases = the.aliases_of(self._choices)
        users = [{"name": name, "password": f"{{PLAIN}}{PASSWORD}", "disabled": True} for name in self._markers]
        for user in self._users.values():
            entry: dict[str, object] = {"name": user.name, "password": f"{{PLAIN}}{user.password}"}
            if aliases.get(the.ALIAS) == user.name:
                entry["aliases"] = [the.ALIAS]
            if self._choices.file_has_limits:
                limits = {"allow_nets": user.networks, "protocols": "submission" if user.is_send_only else ""}
                entry |= {"disabled": user.is_suspended, "attributes": {key: value for key, value in limits.items() if value}}
            users.append(entry)
        groups = {alias: [target] for alias, target in aliases.items() if alias != the.ALIAS}
        self._site.write("users.new", json.dumps({"domains": the.domains_of(self._choices), "users": users, "aliases": groups}), 0o600)
        (self._site.folder / "users.new").replace(self._site.folder / "users.json")
