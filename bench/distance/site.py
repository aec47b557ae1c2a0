"""A proxy with two Dovecots, two reference stores, OpenLDAP, Consul, a milter and Redis, each on a machine of its own."""
import contextlib
import itertools
import json
import secrets
import subprocess
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

from rigs import consul, dovecot, processes
from rigs.manual import block_with
from rigs.program import tested_command
from rigs.site import MASTER_PASSWORD, MASTER_USER, PASSWORD, PROXIES, Site
from rigs.waiting import wait_for
from rigs.wan import Wan

DOVECOTS = "dovecot-1", "dovecot-2"
REFERENCE_STORES = "store-1", "store-2"
HOSTS = ("client", "proxy", "directory", "consul", "milter", "redis", *DOVECOTS, *REFERENCE_STORES)
LINKS = {"client": "client", "store": DOVECOTS[0], "directory": "directory", "Consul": "consul", "milter": "milter", "Redis": "redis"}
GROUP, GROUP_MEMBERS = "all@example.org", 5000
USERS = [f"user{number}@example.org" for number in range(GROUP_MEMBERS)]
_MILTER_PORT, _REDIS_PORT, _LDAP_PORT = 8891, 6379, 389


class WanSite(Site):
    own_address = "192.0.2.2"
    _subnet = "192.0.2"
    _first_host = 21

    def __init__(self, folder: str | Path) -> None:
        super().__init__(folder)
        self.addresses = {"client": self.own_address, "proxy": PROXIES[0]}
        self.consul = consul.Consul(address=self.address_of("consul"))
        self._wan = self.cleanup.enter_context(contextlib.closing(Wan(HOSTS)))
        self._wan.connect_script("client", self.own_address)
        for host in HOSTS[1:]:
            self._wan.connect(host, self.address_of(host))
        self._set_round_trip(list(itertools.combinations(HOSTS, 2)), 0)

    def way_to(self, name: str) -> list[str]:
        return self._wan.way_to(name)

    def open(self) -> None:
        super().open()
        self._start_consul()
        self._start_directory()
        self.start_at("milter", _MILTER_PORT, sys.executable, str(Path(__file__).with_name("milter.py")), str(_MILTER_PORT))
        self.start_at("redis", _REDIS_PORT, "redis-server", "--protected-mode", "no", "--save", "")
        for name in DOVECOTS:
            self._start_dovecot(name)
        self._start_proxy()

    def start_at(self, host: str, port: int, *words: str, name: str = "") -> None:
        name = name or host
        self.start(name, *self.way_to(host), *words)
        processes.wait_for_port(port, self.processes[name], self.folder / f"{name}.log", self.address_of(host))

    def run_command(self, *words: str) -> str:
        """Runs an operator's command at the proxy, and returns its output."""
        command = [*self.way_to("proxy"), *tested_command(), *words, "--config", str(self.folder / "proxy.json")]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode:
            raise SystemExit(f"mailproxy {' '.join(words)} failed: {done.stdout[-1000:]}{done.stderr[-1000:]}")
        return done.stdout

    def delaying(self, one: str, other: str, seconds: float) -> contextlib.AbstractContextManager[None]:
        return self._delaying([(one, other)], seconds)

    def delaying_all(self, seconds: float) -> contextlib.AbstractContextManager[None]:
        return self._delaying(list(itertools.combinations(HOSTS, 2)), seconds)

    def start_reference_store(self, name: str) -> None:
        listeners = [{"Protocol": protocol, "Port": port, "Tls": "implicit"}
                     for protocol, port in (("imap", 993), ("pop3", 995), ("lmtp", 24), ("http", 8443))]
        self.write(f"{name}.json", json.dumps({
            "Node": {"Name": name, "HostName": "store", "Address": self.address_of(name)},
            "Store": {"Data": f"{name}.data", "MinFreeOctets": 1_000_000},
            "Listeners": listeners,
            "Tls": {"Certificate": "tls.crt", "Key": "tls.key", "ClientAuthorities": "ca.crt", "RequireClientCertificate": False},
            "Access": {"TrustedClients": [MASTER_USER], "TrustedStores": ["store"], "MasterUser": MASTER_USER, "MasterPasswordFile": "master.password"},
            "Consul": {"Address": f"{self.consul.address}:{self.consul.port}"}}))
        self.start_at(name, 8443, *tested_command(), "store", "--config", str(self.folder / f"{name}.json"))

    @contextlib.contextmanager
    def _delaying(self, links: Sequence[tuple[str, str]], seconds: float) -> Iterator[None]:
        self._set_round_trip(links, seconds)
        yield
        self._set_round_trip(links, 0)

    def _set_round_trip(self, links: Sequence[tuple[str, str]], seconds: float) -> None:
        for one, other in links:
            self._wan.set_delay(one, other, seconds / 2)
            self._wan.set_delay(other, one, seconds / 2)

    def _start_consul(self) -> None:
        self.write("consul.json", json.dumps({"bind_addr": self.consul.address, "client_addr": "0.0.0.0", "disable_update_check": True}))
        self.start_at("consul", self.consul.port, consul.binary(), "agent", "-dev", "-log-level", "err", "-config-file", str(self.folder / "consul.json"))
        self.consul.wait_for_service("consul")
        self.consul.put({"mailproxy/domains/example.org": DOVECOTS[0]})

    def _start_directory(self) -> None:
        schemas = "".join(f"include /etc/ldap/schema/{name}.schema\n" for name in ("core", "cosine", "inetorgperson"))
        self.write("ldap/slapd.conf", f"{schemas}moduleload back_mdb\ndatabase mdb\nmaxsize 200000000\nsuffix dc=example\n"
                   f"directory {self.folder}/ldap\nindex mail,objectClass eq\n")
        entries = ["dn: dc=example\nobjectClass: domain\ndc: example\n"]
        entries += [f"dn: cn={user},dc=example\nobjectClass: inetOrgPerson\ncn: {user}\nsn: user\nmail: {user}\nuserPassword: {PASSWORD}\n" for user in USERS]
        members = "".join(f"member: cn={user},dc=example\n" for user in USERS)
        entries.append(f"dn: cn=all,dc=example\nobjectClass: groupOfNames\nobjectClass: extensibleObject\ncn: all\nmail: {GROUP}\n{members}")
        configuration = str(self.folder / "ldap/slapd.conf")
        subprocess.run(["slapadd", "-q", "-f", configuration], input="\n".join(entries), text=True, check=True, capture_output=True)
        self.start_at("directory", _LDAP_PORT, "slapd", "-d", "0", "-f", configuration, "-h", "ldap://")

    def _start_dovecot(self, name: str) -> None:
        imapc = block_with("moving-in.md", "imapc_features = fetch-headers modseq")
        imapc = imapc.replace("old.example.org", self.address_of(REFERENCE_STORES[0])).replace("MASTER-PASSWORD", MASTER_PASSWORD)
        lines = dovecot.manual_lines().replace("SOMETHING-LONG-AND-RANDOM", PASSWORD)
        dovecot.start_by_manual(self, name, lines + block_with("moving-in.md", "separator = /") + imapc)
        meta = {"imap": "143", "pop3": "110", "lmtp": "24", "sieve": "4190", "login": "master", **dovecot.DOVEADM_PORTS}
        service = {"ID": name, "Name": "mail-store", "Address": self.address_of(name), "Meta": meta}
        self.consul.request("agent/service/register", json.dumps(service))

    def _start_proxy(self) -> None:
        listeners = [{"Protocol": protocol, "Port": port, "Tls": tls} for protocol, port, tls in (
            ("imap", 993, "implicit"), ("pop3", 995, "implicit"), ("submission", 465, "implicit"), ("mx", 25, "none"))]
        ldap = {"Servers": [f"ldap://{self.address_of('directory')}"], "Base": "dc=example", "Domains": ["example.org"], "Member": "member"}
        self.write("shared.key", secrets.token_hex(32), 0o600)
        self.write("proxy.json", json.dumps({
            "Node": {"Name": "proxy", "HostName": "mail.example.org", "Address": self.address_of("proxy")},
            "Rehearsal": "0s",
            "Listeners": listeners,
            "Tls": {"Certificate": "tls.crt", "Key": "tls.key"},
            "Directory": {"Provider": "ldap", "Ldap": ldap, "Cache": {"Positive": "0s", "Negative": "0s"}},
            "Shared": {"Servers": [f"{self.address_of('redis')}:{_REDIS_PORT}"], "KeyFile": "shared.key", "Timeout": "1s"},
            "Consul": {"Address": f"{self.consul.address}:{self.consul.port}"},
            "Stores": {"Login": "master", "MasterUser": MASTER_USER, "MasterPasswordFile": "master.password",
                       "Tls": {"Authorities": "ca.crt", "ClientCertificate": "client.crt", "ClientKey": "client.key"}},
            "Submission": {"Mode": "relay", "MessagesPerHour": 100_000, "RecipientsPerHour": 100_000},
            "Milter": {"Servers": [{"Name": "filter", "Address": f"{self.address_of('milter')}:{_MILTER_PORT}"}]},
            "Admin": {"DoveadmPasswordFile": "doveadm.password", "SetAsideFolder": "set-aside"}}))
        self.start_at("proxy", 25, *tested_command(), "proxy", "--config", str(self.folder / "proxy.json"))
        wait_for("the proxy's entry in Consul", lambda: self.consul.ask("kv/mailproxy/proxies/proxy"))
