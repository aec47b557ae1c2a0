"""A Consul, a proxy and real mail servers, set up with the lines of the manual as they stand.

Each server has an address of its own on loopback with the standard ports, and sees its own /etc and /var.
Needs root, in a network of its own.
"""
import json
import os
import re
import smtplib
import socket
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DEBIAN_13 = ROOT / "TestResults/debian-13"
CYRUS = ROOT / "TestResults/cyrus"
COURIER = ROOT / "TestResults/courier"
MASTER_USER = "mailproxy"
MASTER_PASSWORD = "password-of-the-proxies"
PASSWORD = "password-of-a-user"
VMAIL = 5000
PATIENCE_SECONDS = 120
CONSUL_TOKEN = "token-of-the-test"  # A Consul without ACLs ignores it.
PORTS = {"imap": "143", "pop3": "110", "lmtp": "24", "sieve": "4190"}
DOVEADM_PORTS = {"doveadm": "2480", "dsync": "2425"}


def blocks(page, heading, language=""):
    """Returns the code blocks of one section of the manual."""
    section = (ROOT / "docs" / page).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [text for kind, text in re.findall(r"(?ms)^```(\w*)\n(.*?)^```", section) if kind == language]


def wait_for(what, is_true, seconds=PATIENCE_SECONDS):
    deadline = time.monotonic() + seconds
    problem = None
    while time.monotonic() < deadline:
        try:
            if is_true():
                return
        except OSError as error:
            problem = error
        time.sleep(0.1)
    raise TimeoutError(f"waiting for {what}: {problem}")


def listens(address, port):
    socket.create_connection((address, port), 5).close()
    return True


def consul(path, body=None):
    request = urllib.request.Request(
        f"http://127.0.0.1:8500/v1/{path}", None if body is None else body.encode(), {"X-Consul-Token": CONSUL_TOKEN},
        method="GET" if body is None else "PUT")
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
        return answer.read().decode()


class Site:
    def __init__(self, folder, users):
        self.folder = Path(folder)
        self.users = users
        self.addresses = {}
        self.processes = {}
        packed = os.environ.get("TESTED_PROGRAM")
        built = ROOT / "src/MailProxy/bin/Release/net10.0/mailproxy.dll"
        self.program = [f"{packed}/bin/mailproxy"] if packed else ["dotnet", str(built)]

    def make_keys(self, network):
        self.folder.chmod(0o755)
        self.issue("ca", "Test CA")
        signed = ["-CA", "ca.crt", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE", "-addext"]
        addresses = ",".join(f"IP:{network}.{number}" for number in range(1, 60))
        self.issue("tls", "store", *signed, f"subjectAltName=DNS:store,{addresses}")
        self.issue("client", MASTER_USER, *signed, f"subjectAltName=DNS:{MASTER_USER}")
        self.write("master.password", MASTER_PASSWORD, 0o600)
        self.write("doveadm.password", "password-of-doveadm", 0o600)

    def open(self):
        self.make_keys("127.0.0")
        self.write("users.json", json.dumps({
            "domains": sorted({user.split("@")[1] for user in self.users}),
            "users": [{"name": user, "password": "{PLAIN}" + PASSWORD} for user in self.users]}))
        self.write("proxy.json", json.dumps({
            "Node": {"Name": "proxy-1", "HostName": "localhost"},
            "Rehearsal": "0s",
            "Tls": {"Certificate": "tls.crt", "Key": "tls.key"},
            "Listeners": [{"Protocol": "imap", "Address": "127.0.0.1", "Port": 993, "Tls": "implicit"},
                          {"Protocol": "pop3", "Address": "127.0.0.1", "Port": 995, "Tls": "implicit"},
                          {"Protocol": "mx", "Address": "127.0.0.1", "Port": 25, "Tls": "none"}],
            "Directory": {"Provider": "file", "File": {"Path": "users.json"}},
            "Stores": {"Login": "master", "MasterUser": MASTER_USER, "MasterPasswordFile": "master.password",
                       "Tls": {"Authorities": "ca.crt", "ClientCertificate": "client.crt", "ClientKey": "client.key"}}}))
        self.start("consul", os.environ.get("CONSUL_BINARY", "consul"), "agent", "-dev", "-log-level", "err", "-hcl", "disable_update_check=true")
        wait_for("Consul", lambda: consul("kv/ready", "yes"))
        self.start("proxy", *self.program, "proxy", "--config", "proxy.json")

    def close(self):
        for name in reversed(list(self.processes)):
            self.stop(name)

    def issue(self, name, subject, *more):
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
             "-subj", f"/CN={subject}", "-keyout", f"{name}.key", "-out", f"{name}.crt", *more],
            cwd=self.folder, check=True, capture_output=True)

    def read(self, name):
        return (self.folder / name).read_text(errors="replace")

    def write(self, name, text, mode=0o644):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(mode)

    def start(self, name, *words):
        with (self.folder / f"{name}.log").open("a") as log:
            self.processes[name] = subprocess.Popen(words, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self, name):
        if process := self.processes.pop(name, None):
            process.kill()
            process.wait()

    def run(self, *words):
        """Returns the exit code and the output of a command of mailproxy."""
        settings = ["--set", "Admin:DoveadmPasswordFile=doveadm.password", "--set", "Admin:SetAsideFolder=set-aside"]
        done = subprocess.run(
            [*self.program, *words, "--config", "proxy.json", *settings], cwd=self.folder, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, done.stdout

    def deliver(self, user, content):
        with smtplib.SMTP("127.0.0.1", 25, "client.example.net", PATIENCE_SECONDS) as mx:
            mx.sendmail("a@example.net", user, content)

    def address_of(self, name):
        return self.addresses.setdefault(name, f"127.0.0.{10 + len(self.addresses)}")

    def register(self, name, meta):
        service = {"ID": name, "Name": "mail-store", "Address": self.address_of(name), "Meta": {"tls": "starttls", **meta}}
        consul("agent/service/register", json.dumps(service))

    def way_to(self, name):
        """Returns the words that run a command in the network of this server."""
        return []

    def start_apart(self, name, script, port):
        """Runs a script with mounts and processes of its own, which all end with it."""
        if name in self.processes:
            self.stop(name)
            wait_for(f"the end of {name}", lambda: socket.socket().connect_ex((self.address_of(name), port)) != 0)
        self.start(name, *self.way_to(name), "unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-ec", script)

        def is_up():
            if self.processes[name].poll() is not None:
                sys.exit(f"{name} does not start: {self.read(f'{name}.log')}")
            return listens(self.address_of(name), port)

        wait_for(name, is_up)

    def dovecot(self, name, version, more=""):
        """Starts or restarts a Dovecot with the lines of its page, and these. Its mail is in NAME/vmail."""
        page, system = ("dovecot.md", "") if version == "2.3" else ("dovecot-2.4.md", str(DEBIAN_13))
        lines = blocks(page, "In Dovecot")[0].replace("192.0.2.11 192.0.2.12", "127.0.0.1") + blocks(page, "For moves")[0]
        self.start_dovecot(name, lines + more, system)
        self.register(name, PORTS | DOVEADM_PORTS | {"login": "master"})

    def start_dovecot(self, name, lines, system="", mail=None):
        mail = mail or f"{name}/vmail"
        self.write(f"{name}/etc/dovecot.conf", f"{lines}listen = {self.address_of(name)}\nlog_path = /etc/dovecot/log\n")
        self.write(f"{name}/etc/masters", f"{MASTER_USER}:{{PLAIN}}{MASTER_PASSWORD}\n")
        self.write(f"{name}/etc/stores-ca.pem", self.read("ca.crt"))
        for file in ("tls.crt", "tls.key", "doveadm.password"):
            self.write(f"{name}/etc/{file}", self.read(file))
        for file, entry in (("passwd", f"vmail:x:{VMAIL}:{VMAIL}::/var/vmail:/bin/false"), ("group", f"vmail:x:{VMAIL}:")):
            others = re.sub(r"(?m)^vmail:.*\n", "", Path(f"{system}/etc/{file}").read_text())
            self.write(f"{name}/{file}", f"{others}{entry}\n")
        enter = f"mount --rbind /dev {system}/dev; mount -t proc proc {system}/proc; mount -t tmpfs tmp {system}/tmp; chroot {system}"
        self.start_apart(name, f"""
            install -d -o {VMAIL} -g {VMAIL} {mail}
            for folder in var run; do mount -t tmpfs -o mode=755 $folder {system}/$folder; done
            mkdir -p {system}/var/vmail {system}/var/lib/dovecot
            ln -s /run {system}/var/run
            mount --bind {mail} {system}/var/vmail
            mount --bind {name}/etc {system}/etc/dovecot
            for file in passwd group; do mount --bind {name}/$file {system}/etc/$file; done
            {enter if system else ""} /usr/sbin/dovecot -F""", 24)

    def cyrus(self, name):
        """Starts the Cyrus of docs/stores.md. The proxies' account also gets a password, for imapc."""
        passwords = "sasl_pwcheck_method: auxprop\nsasl_auxprop_plugin: sasldb\nsasl_sasldb_path: /run/own/sasldb\nservername: cyrus\n"
        settings = blocks("stores.md", "Cyrus")[0].replace("/etc/ssl/cyrus", "/run/own")
        self.write(f"{name}/imapd.conf", f"{settings}{passwords}popminpoll: 0\n")
        services = {"imap": "/run/own/imapd", "imaps": "/run/own/imapd -s", "pop3": "/run/own/pop3d", "sieve": "timsieved", "lmtp": "lmtpd"}
        ports = PORTS | {"imaps": "993"}
        lines = "".join(f'{service} cmd="{command}" listen="{self.address_of(name)}:{ports[service]}"\n' for service, command in services.items())
        self.write(f"{name}/cyrus.conf", f'START {{\nrecover cmd="ctl_cyrusdb -r"\n}}\nSERVICES {{\n{lines}}}\n')
        self.start_apart(name, f"""
            mount -t tmpfs -o mode=755 run /run
            mkdir -p /run/own /run/cyrus/proc /run/cyrus/lock /run/cyrus/socket {name}/spool/cyrus/mail {name}/spool/sieve
            for folder in db user quota proc log msg socket; do mkdir -p {name}/lib/$folder; done
            cp {CYRUS}/usr/lib/cyrus/bin/imapd {CYRUS}/usr/lib/cyrus/bin/pop3d tls.crt tls.key /run/own
            cp ca.crt /run/own/proxies-ca.pem
            saslpasswd2 -f /run/own/sasldb -p -c -u cyrus {MASTER_USER} <master.password
            chown -R cyrus:mail /run/own /run/cyrus {name}/lib {name}/spool
            mount --bind {name}/lib /var/lib/cyrus
            mount --bind {name}/spool /var/spool
            for file in imapd.conf cyrus.conf; do mount --bind {name}/$file /etc/$file; done
            /usr/lib/cyrus/bin/master -D; exit""", 24)
        self.register(name, PORTS | {"login": "external"})

    def courier(self, name, users, login="common"):
        """Starts Debian's Courier, whose users get the proxies' password by the commands of docs/stores.md."""
        address = self.address_of(name)
        self.write(f"{name}/pem", self.read("tls.key") + self.read("tls.crt"))
        self.write(f"{name}/users", "".join(f"{user}\n" for user in [*users, MASTER_USER]))
        recipe = blocks("stores.md", "Courier", "sh")[0]
        self.start_apart(name, f"""
            mount -t tmpfs -o mode=755 run /run
            mkdir -p /run/courier/authdaemon /run/upper /run/work
            mount -t overlay usr -o lowerdir={COURIER}/usr:/usr /usr
            mount -t overlay etc -o lowerdir={COURIER}/etc:/etc,upperdir=/run/upper,workdir=/run/work /etc
            echo courier:x:{VMAIL}:{VMAIL}::/:/bin/false >>/etc/passwd
            echo courier:x:{VMAIL}: >>/etc/group
            sed -i 's/^authmodulelist=.*/authmodulelist=authuserdb/' /etc/courier/authdaemonrc
            for user in $(cat {name}/users); do
              for folder in cur new tmp; do mkdir -p {name}/vmail/$user/Maildir/$folder; done
              printf '%s\\tuid={VMAIL}|gid={VMAIL}|home=%s\\n' $user $PWD/{name}/vmail/$user
            done >/etc/courier/userdb
            chmod 600 /etc/courier/userdb
            chown -R {VMAIL}:{VMAIL} {name}/vmail
            {recipe}
            /usr/lib/courier/courier-authlib/authdaemond &
            until [ -e /run/courier/authdaemon/socket ]; do sleep 0.1; done
            set -a
            for file in imapd imapd-ssl pop3d; do . /etc/courier/$file; done
            TLS_CERTFILE=$PWD/{name}/pem TLS_CACHEFILE= TLS_DHPARAMS=
            serve="/usr/sbin/couriertcpd -address={address} -maxprocs=100 -maxperip=100 -nodnslookup -noidentlookup"
            programs=/usr/lib/courier/courier
            $serve 110 $programs/courierpop3login $programs/courierpop3d Maildir &
            POP3_TLS=1 $serve 995 $COURIERTLS -server -tcpd $programs/courierpop3login $programs/courierpop3d Maildir &
            IMAP_TLS=1 $serve 993 $COURIERTLS -server -tcpd $programs/imaplogin /usr/bin/imapd Maildir &
            wait""", 993)
        self.register(name, {"imaps": "993", "pop3s": "995", "login": login})

    def reference(self, name, **store):
        """Starts a reference store, which registers itself."""
        address = self.address_of(name)
        ports = {"imap": 993, "pop3": 995, "sieve": 4190, "lmtp": 24, "http": 8443}
        self.write(f"{name}.json", json.dumps({
            "Node": {"Name": name, "HostName": "store", "Address": address},
            "Rehearsal": "0s",
            "Store": {"Data": f"{name}/data", **store},
            "Listeners": [{"Protocol": protocol, "Address": address, "Port": port, "Tls": "implicit"} for protocol, port in ports.items()],
            "Tls": {"Certificate": "tls.crt", "Key": "tls.key", "ClientAuthorities": "ca.crt", "RequireClientCertificate": False},
            "Access": {"TrustedClients": [MASTER_USER], "MasterUser": MASTER_USER, "MasterPasswordFile": "master.password"}}))
        self.start(name, *self.program, "store", "--config", f"{name}.json")
        wait_for(name, lambda: f'"{name}"' in consul("health/service/mail-store?passing"))
