"""Two Dovecots and a Cyrus, each with its own users, behind a proxy that has no list of users."""
import argparse
import concurrent.futures
import contextlib
import json
import poplib
import smtplib
import socket
import time

from rigs import certificates, cyrus, dovecot, postfix
from rigs.checks import require
from rigs.dovecot import DOVEADM_PORTS, LMTP_PORT, Account
from rigs.manual import blocks
from rigs.mta import Policy
from rigs.site import PORTS, PROXIES
from rigs.waiting import wait_for

from .proxies import Cluster, consul
from .traffic import TLS, login_answer, message, send, subjects_of

USERS = {"alice@a.example": "one", "bob@b.example": "two", "carol@c.example": "three"}
STORES = {"a.example": "dovecot-a", "b.example": "dovecot-b", "c.example": "cyrus"}
DOVECOT = blocks("dovecot.md", "For moves")[0] + """
auth_verbose = yes
passdb {
  driver = passwd-file
  master = yes
  args = /etc/dovecot/own-masters
}
login_trusted_networks = 192.0.2.11
ssl_cert = </etc/dovecot/own.crt
ssl_key = </etc/dovecot/own.key
ssl_client_ca_file = /etc/dovecot/peers.pem
"""


def start_servers(site: Cluster) -> list[dict]:
    """Returns the entries of Stores:Access. Each Dovecot has a certificate and a master account that only it knows."""
    access, dovecots = [], ["dovecot-a", "dovecot-b"]
    for name in dovecots:
        certificates.issue(site.folder / name, name, f"DNS:imap.{name}.example", f"IP:{site.address_of(name)}")
    for name, (user, password) in zip(dovecots, USERS.items()):
        site.write(f"{name}/etc/own-masters", f"admin-{name}:{{PLAIN}}key-of-{name}\n")
        site.write(f"{name}/etc/peers.pem", "".join(site.read(f"{peer}.crt") for peer in dovecots))
        site.write(f"{name}.password", f"key-of-{name}", 0o600)
        for kind in "crt", "key":
            site.write(f"{name}/etc/own.{kind}", site.read(f"{name}.{kind}"))
        accounts = [Account(user, password), Account("mover@a.example", "four")]
        dovecot.start_stock(site, name, accounts, mail_format="maildir", lines=DOVECOT)
        site.register(name, {"imap": "143", "pop3": "110", "lmtp": "24", **DOVEADM_PORTS})
        access.append({
            "Store": name, "Authorities": f"{name}.crt", "CertificateName": f"imap.{name}.example",
            "MasterUser": f"admin-{name}", "MasterPasswordFile": f"{name}.password"})
    cyrus.start(site, "cyrus", {"carol@c.example": "three"}, cyrus.manual_lines())
    site.register("cyrus", PORTS)
    postfix.start(site, "relay", Policy(mailboxes=["far@example.net"]))
    for domain, store in STORES.items():
        consul(f"kv/mailproxy/domains/{domain}", store)
    return access


def submit(user: str, password: str, recipient: str, subject: str) -> tuple[int, bool]:
    """Returns the answer to AUTH, and whether the message was taken. It is offered after any answer."""
    with contextlib.closing(smtplib.SMTP_SSL(PROXIES[0], context=TLS, timeout=60)) as smtp:
        smtp.ehlo("client.example.net")
        smtp.user, smtp.password = user, password
        try:
            code = smtp.auth("PLAIN", smtp.auth_plain)[0]
        except smtplib.SMTPAuthenticationError as error:
            code = error.smtp_code
        try:
            smtp.sendmail(user, recipient, message(subject).replace("someone@example.net", user))
        except smtplib.SMTPException:
            return code, False
        return code, True


def read_send_and_receive(site: Cluster) -> None:
    for (user, password), peer in zip(USERS.items(), [*list(USERS)[1:], next(iter(USERS))]):
        require(send([user], "outside") == {user: 250}, f"{user} gets no mail")
        require(submit(user, password, peer, "inside") == (235, True), f"{user} cannot write to {peer}")
        require(submit(user, password, "far@example.net", "away") == (235, True), f"{user} cannot write to another domain")
        require(submit(user, "wrong", "far@example.net", "stolen") == (535, False), f"a wrong password of {user} was not refused")
    for user, password in USERS.items():
        require(subjects_of(user, password) == {"outside": 1, "inside": 1}, f"{user} lacks mail")
        with contextlib.closing(poplib.POP3_SSL(PROXIES[0], context=TLS, timeout=60)) as pop:
            pop.user(user)
            pop.pass_(password)
            require(pop.stat()[0] == 2, f"{user} lacks mail by POP3")
    wait_for("the relayed mail", lambda: len(list(site.folder.glob("relay/mail/far@example.net/new/*"))) == len(USERS))
    send(["alice+Shop@a.example"], "detail")
    stored = "".join(file.read_text() for file in site.folder.glob("dovecot-a/vmail/alice@a.example/Maildir/new/*"))
    require("Delivered-To: alice+Shop@a.example" in stored, "the store did not get the whole address")
    require(send(["nobody@a.example"], "unknown") == {"nobody@a.example": 550}, "an unknown recipient got no 550")
    require("AUTHENTICATIONFAILED" in login_answer("nobody@a.example", "one"), "an unknown user was not refused")
    master = login_answer("alice@a.example*admin-dovecot-a", "key-of-dovecot-a")
    require("AUTHENTICATIONFAILED" in master, f"a master login went through: {master}")


def move_and_lock(site: Cluster) -> None:
    user = "mover@a.example"
    require(send([user], "before") == {user: 250}, f"{user} gets no mail")
    site.must_run("user", "move", user, "dovecot-b", "--set", "Admin:NfsCacheTime=0s")
    require(subjects_of(user, "four") == {"before": 1}, "the moved user lacks mail")
    require(list(site.folder.glob(f"dovecot-b/vmail/{user}/Maildir/*/*,S=*")), "the new store lacks the moved mail")
    site.must_run("user", "lock", user)
    logins = site.read("dovecot-b/etc/log").count(f"Login: user=<{user}>")
    require(login_answer(user, "four") != "OK" and not submit(user, "four", "far@example.net", "locked")[1], "a locked user got in")
    require(site.read("dovecot-b/etc/log").count(f"Login: user=<{user}>") == logins, "a locked user's password was tried at the store")


def is_judged(proxy: str, number: int) -> bool:
    plain = socket.create_connection((proxy, 993), 120, (f"127.0.1.{1 + number % 10}", 0))
    with contextlib.suppress(OSError), TLS.wrap_socket(plain) as tls, tls.makefile("rb") as lines:
        lines.readline()
        tls.sendall(b"a LOGIN alice@a.example guess-%d\r\n" % number)
        return b"AUTHENTICATIONFAILED" in lines.readline()
    return False


def guess(count: int) -> list[int]:
    """Ten addresses guess one user's password. Returns how many guesses each proxy has judged.

    The guard lets further guesses pass as time goes by, so both proxies get each guess at the same moment."""
    with concurrent.futures.ThreadPoolExecutor(2 * count) as pool:
        pairs = []
        for number in range(count):
            pairs.append([pool.submit(is_judged, proxy, number) for proxy in PROXIES])
            time.sleep(0.05)
        return [sum(answer.result() for answer in answers) for answers in zip(*pairs)]


def run(site: Cluster, options: argparse.Namespace) -> None:
    tls = {"Authorities": "ca.crt", "ClientCertificate": "client.crt", "ClientKey": "client.key"}
    settings = {
        "Directory": {"Provider": "store", "Store": {"Domains": list(STORES)}},
        "Stores": {"Login": "password", "Tls": tls, "Access": start_servers(site)},
        "Submission": {"Mode": "relay"},
        "Relay": {"Smarthost": f"{site.address_of('relay')}:25", "Authorities": "ca.crt"}}
    site.start_proxy(0, settings)
    read_send_and_receive(site)
    move_and_lock(site)
    site.kill("dovecot-b", LMTP_PORT)
    for password in "two", "another":
        answer = login_answer("bob@b.example", password)
        require("UNAVAILABLE" in answer, f"a dead store's user heard {answer}")
    require(submit("bob@b.example", "a third", "far@example.net", "stolen") == (454, False), "a dead store let somebody relay")
    print("Each user reads, sends and receives. No wrong password relays, and a dead store calls none wrong.")
    if options.small:
        return

    site.write("users.json", json.dumps({"domains": ["a.example"], "users": [{"name": "alice@a.example", "password": "{PLAIN}one"}]}))
    site.start_proxy(0, settings)
    site.start_proxy(1, settings | {"Directory": {"Provider": "file", "File": {"Path": "users.json"}}})
    before = site.read("dovecot-a/etc/log").count("Password mismatch")
    _, at_file = guess(500)
    at_store = site.read("dovecot-a/etc/log").count("Password mismatch") - before
    print(f"Of 500 guesses, {at_store} reached the store. With the users' file, {at_file} were judged.")
    require(0 < at_store <= at_file, "too many guesses reached the store")
