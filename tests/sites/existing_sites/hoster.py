"""Two panels, each a Postfix and a Dovecot, behind a proxy that is set up by docs/hosting-panels.md."""
import argparse
import contextlib
import json
import smtplib

from rigs import dovecot, postfix
from rigs.checks import require
from rigs.dovecot import Account
from rigs.manual import blocks
from rigs.mta import Policy
from rigs.site import PASSWORD, PROXIES
from rigs.waiting import wait_for

from .proxies import Cluster, consul
from .traffic import TLS, login_answer, message, send, subjects_of

PAGE = "hosting-panels.md"
PANELS = {"panel-1": ("example.org", "web1p1"), "panel-2": ("example.com", "web2p1")}


def start_panel(site: Cluster, name: str, trusts_proxies: bool) -> None:
    domain, login = PANELS[name]
    site.addresses[f"{name}-mta"] = site.address_of(name)
    dovecot_lines = blocks(PAGE, "On each panel")[0] if trusts_proxies else ""
    postfix_lines = blocks("stores.md", "The client's address")[0] if trusts_proxies else ""
    accounts = [Account(f"alice@{domain}"), Account(login), Account(f"debtor@{domain}", extra_fields="nologin=y reason=Unpaid")]
    dovecot.start_stock(site, name, accounts, mail_format="maildir", offers_sasl=True, lines=dovecot_lines)
    policy = Policy([f"alice@{domain}"], {f"info@{domain}": f"alice@{domain}"}, dovecot=name, checks_sender_login=True)
    owners = f"smtpd_sender_login_maps = texthash:/etc/postfix/owners, inline:{{shop@{domain}={login}}}\n"
    postfix.start(site, f"{name}-mta", policy, owners + postfix_lines)


def submit(user: str, sender: str, recipient: str, subject: str) -> bool:
    with contextlib.closing(smtplib.SMTP_SSL(PROXIES[0], context=TLS, timeout=60)) as smtp:
        smtp.ehlo("client.example.net")
        smtp.login(user, PASSWORD)
        try:
            smtp.sendmail(sender, recipient, message(subject))
        except smtplib.SMTPRecipientsRefused:
            return False
        return True


def pose_as(user: str, login: str, sender: str) -> None:
    """The panel takes XCLIENT from the proxy's machine, and so would from a client on it."""
    with contextlib.closing(smtplib.SMTP_SSL(PROXIES[0], context=TLS, timeout=60, source_address=(PROXIES[0], 0))) as smtp:
        smtp.ehlo("client.example.net")
        smtp.login(user, PASSWORD)
        require(smtp.docmd("XCLIENT", f"LOGIN={login}")[0] == 503, f"the proxy does not refuse the XCLIENT of {user}")
        smtp.ehlo("client.example.net")
        require(not smtp.has_extn("xclient"), f"{user} is offered XCLIENT")
        smtp.mail(sender)
        require(smtp.rcpt(user)[0] == 553, f"{user} can send as {login}")
        smtp.rset()
        smtp.mail(user)
        smtp.rcpt(user)
        chunk = f"Subject: chunk\r\n\r\nXCLIENT LOGIN={login}\r\n.\r\n"
        smtp.send(f"BDAT {len(chunk)} LAST\r\n{chunk}")
        require(smtp.getreply()[0] == 250, "a chunk that quotes XCLIENT is refused")
    wait_for("the mail by BDAT", lambda: "chunk" in subjects_of(user))


def use_addresses(domain: str) -> None:
    alice, alias, nobody = (f"{local}@{domain}" for local in ("alice", "info", "nobody"))
    require(send([alias, nobody], "outside") == {alias: 250, nobody: 550}, f"the panel of {domain} does not judge its recipients")
    require(submit(alice, alias, alice, "alias"), f"{alice} cannot send as {alias}")
    require(not submit(alice, f"shop@{domain}", alice, "forged"), f"{alice} can send as somebody else")
    wait_for(f"the mail of {alice}", lambda: subjects_of(alice) == {"outside": 1, "alias": 1})


def use_short_name(domain: str, login: str) -> None:
    require(login_answer(login) == "OK", f"{login} cannot log in")
    require(submit(login, f"shop@{domain}", f"alice@{domain}", "short"), f"{login} cannot send")


def run(site: Cluster, options: argparse.Namespace) -> None:
    settings = json.loads("{" + blocks(PAGE, "On the proxy", "json")[0] + "}")
    site.write("stores-ca.pem", site.read("ca.crt"))
    for store in settings["Routing"]["Stores"]:
        site.addresses[store["Id"]] = store["Address"]
        # Debian's master.cf has only this port, on which the rig offers AUTH.
        store["Ports"]["submission"] = 25
    start_panel(site, "panel-1", trusts_proxies=True)
    start_panel(site, "panel-2", trusts_proxies=False)
    site.start_proxy(0, settings)

    check = blocks(PAGE, "On the proxy", "sh")[0].split()[1:]
    said = site.must_run(*check)
    warned = [line for line in said.splitlines() if "takes each client for this proxy" in line]
    require(len(warned) == 2 and all("panel-2" in line for line in warned), f"not just panel-2 is named: {said}")
    require("smtpd_authorized_xclient_hosts" in said and "login_trusted_networks" in said, f"a remedy is missing: {said}")
    start_panel(site, "panel-2", trusts_proxies=True)

    for domain, _ in PANELS.values():
        use_addresses(domain)
    use_short_name(*PANELS["panel-1"])
    pose_as("alice@example.org", "web1p1", "shop@example.org")
    require("Unpaid" in login_answer("debtor@example.org"), "a suspended user does not hear the reason")
    _, said = site.run("user", "why", "debtor@example.org")
    require("The store has refused the account" in said, f"user why does not name the suspension: {said}")

    for store in settings.pop("Routing")["Stores"]:
        site.register(store["Id"], {service: str(port) for service, port in store["Ports"].items()})
    for command in blocks(PAGE, "Login names such as web1p1", "sh")[0].splitlines():
        key, value = command.removeprefix("consul kv put ").split()
        consul(f"kv/{key}", value)
    site.start_proxy(0, settings)
    for domain, login in PANELS.values():
        use_short_name(domain, login)
    site.must_run("user", "lock", "web2p1")
    require("CONTACTADMIN" in login_answer("web2p1"), "the lock does not cover a name without a domain")
