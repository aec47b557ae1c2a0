"""A Consul, a proxy and real mail servers, set up with the lines of the manual as they stand.

Each server has an address of its own on loopback with the standard ports, and sees its own /etc and /var.
Needs root, in a network of its own.
"""
import json
import smtplib
import subprocess

from rigs import courier, cyrus, dovecot
from rigs.checks import require
from rigs.consul import LOCAL_AGENT, running_consul
from rigs.ports import listens
from rigs.program import tested_command
from rigs.site import MASTER_PASSWORD, MASTER_USER, PASSWORD, PORTS, Site
from rigs.waiting import TIMEOUT_SECONDS, wait_for

consul = LOCAL_AGENT.request


class MovingSite(Site):
    def __init__(self, folder, users):
        super().__init__(folder)
        self.users = users
        self.program = tested_command()

    def open(self):
        super().open()
        self.write("users.json", json.dumps({
            "domains": sorted({user.split("@")[1] for user in self.users}),
            "users": [{"name": user, "password": "{PLAIN}" + PASSWORD} for user in self.users]}))
        self.write("admin.token", "t" * 32, 0o600)
        self.write("proxy.json", json.dumps({
            "Node": {"Name": "proxy-1", "HostName": "localhost"},
            "Rehearsal": "0s",
            "Tls": {"Certificate": "tls.crt", "Key": "tls.key"},
            "Listeners": [{"Protocol": "imap", "Address": "127.0.0.1", "Port": 993, "Tls": "implicit"},
                          {"Protocol": "pop3", "Address": "127.0.0.1", "Port": 995, "Tls": "implicit"},
                          {"Protocol": "mx", "Address": "127.0.0.1", "Port": 25, "Tls": "none"}],
            "Admin": {"Port": 8083, "TokenFile": "admin.token", "AuditFile": "proxy.audit"},
            "Directory": {"Provider": "file", "File": {"Path": "users.json"}},
            "Stores": {"Login": "master", "MasterUser": MASTER_USER, "MasterPasswordFile": "master.password",
                       "Tls": {"Authorities": "ca.crt", "ClientCertificate": "client.crt", "ClientKey": "client.key"}}}))
        self.cleanup.enter_context(running_consul(self.folder))
        self.start("proxy", *self.program, "proxy", "--config", "proxy.json")

    def run(self, *words):
        """Returns the exit code and the output of a command of mailproxy."""
        settings = ["--set", "Admin:DoveadmPasswordFile=doveadm.password", "--set", "Admin:SetAsideFolder=set-aside"]
        done = subprocess.run(
            [*self.program, *words, "--config", "proxy.json", *settings], cwd=self.folder, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, done.stdout

    def follow(self, command):
        """Runs a command as the manual prints it. It must succeed."""
        code, output = self.run(*command.split()[1:])
        require(code == 0, f"{command}: exit code {code}: {output}")
        return output

    def way_into(self, name, version):
        """Returns the words that run a command beside a Dovecot."""
        return [*self.inside(name), "chroot", str(dovecot.SYSTEMS[version])]

    def deliver(self, user, content):
        with smtplib.SMTP("127.0.0.1", 25, "client.example.net", TIMEOUT_SECONDS) as mx:
            mx.sendmail("a@example.net", user, content)

    def dovecot(self, name, version, more="", registers=True):
        """Starts or restarts a Dovecot with the lines of its page, and these. Its mail is in NAME/vmail."""
        lines = dovecot.manual_lines(version).replace("192.0.2.11 192.0.2.12", self.own_address)
        dovecot.start_by_manual(self, name, lines + more, version)
        for port in 993, *map(int, dovecot.DOVEADM_PORTS.values()):
            wait_for(f"port {port} of {name}", lambda port=port: listens(port, self.address_of(name)))
        if registers:
            self.register(name, PORTS | dovecot.DOVEADM_PORTS | {"login": "master"})

    def cyrus(self, name, more=""):
        """Starts the Cyrus of docs/stores.md. The proxies' account also gets a password, for imapc."""
        cyrus.start_by_manual(self, name, {MASTER_USER: MASTER_PASSWORD}, more)
        self.register(name, PORTS | {"login": "external"})

    def courier(self, name, users, login="common"):
        """Starts Debian's Courier, whose users get the proxies' password by the commands of docs/stores.md."""
        courier.start(self, name, dict.fromkeys([*users, MASTER_USER], PASSWORD), courier.manual_lines(), courier.manual_commands())
        self.register(name, courier.PORTS | {"login": login})

    def reference(self, name, **store):
        """Starts a reference store, which registers itself."""
        address = self.address_of(name)
        ports = {"imap": 993, "pop3": 995, "sieve": 4190, "lmtp": 24, "http": 8443}
        self.write(f"{name}.json", json.dumps({
            "Node": {"Name": name, "HostName": "store", "Address": address},
            "Store": {"Data": f"{name}/data", **store},
            "Listeners": [{"Protocol": protocol, "Address": address, "Port": port, "Tls": "implicit"} for protocol, port in ports.items()],
            "Tls": {"Certificate": "tls.crt", "Key": "tls.key", "ClientAuthorities": "ca.crt", "RequireClientCertificate": False},
            "Access": {"TrustedClients": [MASTER_USER], "MasterUser": MASTER_USER, "MasterPasswordFile": "master.password"}}))
        self.start(name, *self.program, "store", "--config", f"{name}.json")
        wait_for(name, lambda: f'"{name}"' in consul("health/service/mail-store?passing"))
