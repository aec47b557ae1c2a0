"""A user whom a store has suspended is refused through the proxy too, and commands still reach that user's mail."""
import argparse
import base64
import contextlib
import hmac
import imaplib
import json
import re
import shutil
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from rigs import cyrus, dovecot
from rigs.checks import require
from rigs.dovecot import DOVEADM_PORTS, Account
from rigs.dovecot_plugins import Version
from rigs.manual import block_with, blocks
from rigs.paths import ROOT
from rigs.processes import shell
from rigs.site import MASTER_USER, PASSWORD, PORTS, PROXIES
from rigs.waiting import TIMEOUT_SECONDS, wait_for

from .proxies import Cluster, consul
from .traffic import TLS, login_answer, send

VERSIONS: list[Version] = ["2.3", "2.4"]
CLIENT = PROXIES[1]
FIELDS = {"active": "", "near": f"allow_nets={CLIENT}", "far": "allow_nets=198.51.100.7", "unpaid": "nologin=y", "denied": ""}
USERS = [*FIELDS, "deleted"]
ALLOWED = {"active", "near"}
# The userdb knows every name, so only a passdb can refuse.
DATABASES = {
    "2.3": """
passdb {
  driver = passwd-file
  deny = yes
  args = /etc/dovecot/denied
}
passdb {
  driver = passwd-file
  args = /etc/dovecot/users
}
userdb {
  driver = static
  args = uid=vmail gid=vmail home=/var/vmail/%u allow_all_users=yes
}
""",
    "2.4": """
passdb denied {
  driver = passwd-file
  deny = yes
  passwd_file_path = /etc/dovecot/denied
}
passdb users {
  driver = passwd-file
  passwd_file_path = /etc/dovecot/users
}
userdb static {
  allow_all_users = yes
  fields {
    uid = vmail
    gid = vmail
    home = /var/vmail/%{user}
  }
}
protocol lmtp {
  auth_username_format = %{user | lower}
}
"""}
TOKEN_KEY = b"k" * 32


class Client(imaplib.IMAP4_SSL):
    def _create_socket(self, timeout: float) -> socket.socket:
        return TLS.wrap_socket(socket.create_connection((self.host, self.port), timeout, (CLIENT, 0)))


def token_of(user: str) -> str:
    def encode(octets: bytes) -> str:
        return base64.urlsafe_b64encode(octets).decode().rstrip("=")

    parts = {"alg": "HS256", "typ": "JWT"}, {"sub": user, "exp": int(time.time()) + 3600}
    signed = ".".join(encode(json.dumps(part).encode()) for part in parts)
    return f"{signed}.{encode(hmac.digest(TOKEN_KEY, signed.encode(), 'sha256'))}"


def who_gets_in(store: str, address: str = PROXIES[0], by_token: bool = False) -> set[str]:
    def gets_in(name: str) -> bool:
        user = f"{name}@{store}.example"
        with contextlib.suppress(imaplib.IMAP4.error), Client(address, ssl_context=TLS, timeout=TIMEOUT_SECONDS) as imap:
            if by_token:
                answers = iter([f"user={user}\1auth=Bearer {token_of(user)}\1\1".encode(), b""])
                imap.authenticate("XOAUTH2", lambda _: next(answers))
            else:
                imap.login(user, PASSWORD)
            return True
        return False

    with ThreadPoolExecutor() as pool:
        return {name for name, is_in in zip(USERS, pool.map(gets_in, USERS)) if is_in}


def start_dovecot(site: Cluster, name: str, version: Version, before: str = "", after: str = "") -> None:
    accounts = [Account(f"{user}@{name}.example", extra_fields=fields) for user, fields in FIELDS.items()]
    dovecot.write_accounts(site, name, accounts, version)
    site.write(f"{name}/etc/denied", f"denied@{name}.example\n")
    lines = f"auth_failure_delay = 0\n{before}{DATABASES[version]}{after}"
    dovecot.start_stock(site, name, version=version, mail_format="maildir", lines=lines)


def start_proxy(site: Cluster, stores: list[str], settings: dict) -> None:
    site.write("users.json", json.dumps({
        "domains": [f"{store}.example" for store in stores],
        "users": [{"name": f"{user}@{store}.example", "password": "{PLAIN}" + PASSWORD} for store in stores for user in USERS]}))
    for store in stores:
        consul(f"kv/mailproxy/domains/{store}.example", store)
    site.start_proxy(0, {"Directory": {"Provider": "file", "File": {"Path": "users.json"}}} | settings)


def check_pair(site: Cluster, stores: list[str], for_commands: list[str]) -> None:
    """`for_commands` are the settings in which commands differ from the proxy."""
    options = [word for setting in for_commands for word in ("--set", setting)]
    for store, other in stores, reversed(stores):
        inside = who_gets_in(store)
        require(inside == ALLOWED, f"{store} lets {inside} in")
        user = f"unpaid@{store}.example"
        require(send([user], "reminder") == {user: 250}, f"{user} gets no mail")
        site.must_run("user", "move", user, other, *options)
        site.must_run("user", "purge", user, *options)
        site.must_run("locate", user, "--log-in", *options)
        holders = [file.relative_to(site.folder).parts[0] for file in site.folder.glob(f"*/vmail/{user}/**/*,S=*")]
        require(holders == [other], f"after the move and the purge, the mail of {user} is at {holders}")
        print(f"  ok: {store}", flush=True)


def check_manual(site: Cluster) -> None:
    stores = [f"manual-{version[-1]}" for version in VERSIONS]
    for name, version in zip(stores, VERSIONS):
        page = "dovecot.md" if version == "2.3" else "dovecot-2.4.md"
        masters = [text for text in re.findall(r"(?ms)^passdb .*?^\}\n", dovecot.manual_lines(version)) if "master" in text]
        lines = f"login_trusted_networks = {PROXIES[0]}\n{''.join(masters)}{blocks(page, 'For moves')[0]}"
        start_dovecot(site, name, version, after=lines)
        site.register(name, PORTS | DOVEADM_PORTS)
    start_proxy(site, stores, {})
    check_pair(site, stores, ["Stores:MasterUser=mailproxy-moves"])
    for store in stores:
        answer = login_answer(f"deleted@{store}.example")
        require("CONTACTADMIN" in answer, f"the proxy takes the refusal of a user for a fault: {answer}")


def init_cluster(site: Cluster, stores: list[str], proxy: dict) -> None:
    machines = [{"Name": "control", "Address": "192.0.2.15", "Roles": ["consul", "operations"]},
                {"Name": "proxy", "Address": PROXIES[0], "Roles": ["proxy"]},
                *({"Name": name, "Address": site.address_of(name), "Roles": ["dovecot"]} for name in stores)]
    site.write("desk/users.json", json.dumps({"domains": ["example.org"], "users": [{"name": "a@example.org", "password": "{PLAIN}a"}]}))
    site.write("desk/cluster.json", json.dumps({"HostName": "mail.example.org", "Machines": machines, "Proxy": proxy}))
    subprocess.run([*site.program, "init", "cluster", "cluster.json"], cwd=site.folder / "desk", check=True, stdout=subprocess.DEVNULL)
    for name, version in zip(stores, VERSIONS):
        lines = site.folder / name / "etc/mailproxy"
        shutil.copytree(site.folder / f"desk/cluster/{name}/dovecot/mailproxy", lines, dirs_exist_ok=True)
        shell(f"chmod -R a+rX {lines}")
        start_dovecot(site, name, version, after=f"!include /etc/dovecot/mailproxy/{version}.conf\n")


def stores_section(site: Cluster, machine: str) -> dict:
    """Also copies the files that the section names."""
    folder = site.folder / "desk/cluster" / machine / "mailproxy"
    for pattern in "*.password", "stores-ca.pem", "proxy-client.*":
        for file in folder.glob(pattern):
            shutil.copy(file, site.folder)
    return json.loads(re.sub(r"(?m)^//.*", "", (folder / "proxy.json").read_text()))["Stores"]


def check_resumption(site: Cluster, store: str) -> None:
    """The proxies ask for the cluster's own certificate."""
    session, resumed = None, []
    for _ in range(5):
        with socket.create_connection((site.address_of(store), 993), TIMEOUT_SECONDS) as link:
            with TLS.wrap_socket(link, server_hostname=f"{store}.stores.mailproxy.internal", session=session) as encrypted:
                encrypted.recv(4096)
                session = encrypted.session
                resumed.append(encrypted.session_reused)
    require(all(resumed[1:]), f"{store} resumes TLS sessions like this: {resumed}")


def check_init_cluster(site: Cluster) -> None:
    stores = [f"init-{version[-1]}" for version in VERSIONS]
    for login in "master", "password":
        access = [{"Store": name, "Login": login} for name in stores if login == "password"]
        init_cluster(site, stores, {"Stores": {"Access": access}})
        for name in stores:
            check_resumption(site, name)
            site.register(name, PORTS | DOVEADM_PORTS | {"lmtp": "2424", "login": login})
            consul(f"kv/mailproxy/users/unpaid@{name}.example", name)
        accounts = [entry["MasterUser"] for entry in stores_section(site, "control")["Access"]]
        start_proxy(site, stores, {"Stores": stores_section(site, "proxy")})
        check_pair(site, stores, [f"Stores:Access:{number}:MasterUser={user}" for number, user in enumerate(accounts)])
        for name in stores:
            site.stop(name)
            shutil.rmtree(site.folder / name / "vmail")


def check_install(site: Cluster) -> None:
    """The script of init cluster must know the passdbs that cannot answer without the user's password."""
    script = (ROOT / "deploy/program/install-machine").read_text()
    [function] = re.findall(r"(?ms)^has_passdb_that_needs_passwords\(\).*?^\}\n", script)
    ldap = "passdb {\ndriver = ldap\nargs = /etc/dovecot/%s\n}"
    cases: dict[Version, dict[str, bool]] = {
        "2.3": {"": False, "!include conf.d/auth-system.conf.ext": True, "passdb {\ndriver = pam\nskip = authenticated\n}": False,
                ldap % "binds": True, ldap % "searches": False},
        "2.4": {"": False, "!include conf.d/auth-system.conf.ext": True, "passdb remote {\ndriver = imap\n}": True}}
    for version in VERSIONS:
        name = f"manual-{version[-1]}"
        site.write(f"{name}/etc/binds", "auth_bind = yes\n")
        site.write(f"{name}/etc/searches", "#auth_bind = yes\n")
        before = site.read(f"{name}/etc/local.conf")
        for lines, is_refused in cases[version].items():
            site.write(f"{name}/etc/local.conf", f"{before}\n{lines}\n")
            call = f"doveconf -n >/dev/null\n{function}\nif has_passdb_that_needs_passwords; then echo refused; fi"
            said = subprocess.check_output([*site.inside(name), "chroot", dovecot.SYSTEMS[version], "sh", "-euc", call])
            require(bool(said) == is_refused, f"Dovecot {version} with '{lines}': install says {said!r}")


def check_tokens(site: Cluster) -> None:
    """The proxy passes a token on as it is, so Dovecot is asked alone."""
    lines = {
        "2.3": block_with("stores.md", "driver = oauth2"),
        "2.4": "auth_mechanisms = plain xoauth2\noauth2 {\nintrospection_mode = local\nusername_attribute = sub\n"
               "oauth2_local_validation {\ndict fs {\nfs posix {\nprefix = /etc/dovecot/keys/\n}\n}\n}\n}\n"}
    last = {"2.3": "", "2.4": "passdb" + blocks("dovecot-2.4.md", "OAuth tokens")[0].partition("\npassdb")[2]}
    for version in VERSIONS:
        name = f"tokens-{version[-1]}"
        site.write(f"{name}/etc/keys/default/HS256/default", base64.b64encode(TOKEN_KEY).decode())
        site.write(f"{name}/etc/dovecot-oauth2.conf.ext", "introspection_mode = local\nusername_attribute = sub\n"
                   "local_validation_key_dict = fs:posix:prefix=/etc/dovecot/keys/\n")
        start_dovecot(site, name, version, f"login_trusted_networks = {CLIENT}\n{lines[version]}", last[version])
        inside = who_gets_in(name, site.address_of(name), by_token=True)
        require(inside == ALLOWED, f"with a token, {name} lets {inside} in")


def check_cyrus(site: Cluster) -> None:
    cyrus.start_by_manual(site, "cyrus", {MASTER_USER: site.read("master.password")})
    tls = {"Authorities": "ca.crt", "ClientCertificate": "client.crt", "ClientKey": "client.key"}
    site.register("cyrus", PORTS)
    for login in "external", "master":
        account = {"MasterUser": MASTER_USER, "MasterPasswordFile": "master.password"}
        start_proxy(site, ["cyrus"], {"Stores": {"Login": login, "Tls": tls} | account})
        if login == "external":
            wait_for("the logins at Cyrus", lambda: who_gets_in("cyrus") == set(USERS))
            shell("runuser -u cyrus -- /usr/lib/cyrus/bin/cyr_deny denied@cyrus.example", *site.inside("cyrus"))
        refused = set(USERS) - who_gets_in("cyrus")
        require(refused == {"denied"}, f"with the login {login}, Cyrus refuses {refused}")


def run(site: Cluster, options: argparse.Namespace) -> None:
    for check in check_manual, check_install, check_tokens, check_cyrus, check_init_cluster:
        check(site)
        site.stop("proxy-0")
        (site.folder / "proxy-0.routes").unlink(missing_ok=True)
        for store in json.loads(consul("agent/services")):
            consul(f"agent/service/deregister/{store}", "")
