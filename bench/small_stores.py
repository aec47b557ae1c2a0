"""Stores whose users have one message each. They run in the current folder, on fixed ports, so the script needs a network of its own.

The store with the number N has the ports N024, N143 and so on. All sides use the one certificate tls.crt."""
import contextlib
import json
import smtplib
import ssl
import subprocess
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path

import rigs.dovecot
from rigs import certificates
from rigs.consul import Consul
from rigs.manual import blocks
from rigs.processes import running

RECIPIENTS = 50
DOVECOT = """
base_dir = {work}/{name}/run
state_dir = {work}/{name}/state
log_path = {work}/{name}/log
protocols = imap
listen = 127.0.0.1
ssl_cert = <{work}/tls.crt
ssl_key = <{work}/tls.key
first_valid_uid = 1
mail_location = maildir:~/mail
passdb {{
  driver = static
  args = password=unused
}}
userdb {{
  driver = static
  args = uid=nobody gid=nogroup home={work}/{name}/homes/%u
}}
service imap-login {{
  inet_listener imap {{
    port = {n}143
  }}
  inet_listener imaps {{
    port = 0
  }}
}}
"""


def make_secrets() -> None:
    certificates.issue("tls", "bench", "IP:127.0.0.1", "DNS:bench")
    Path("stores-ca.pem").symlink_to("tls.crt")
    Path("doveadm.password").write_text("doveadm")


def deliver(port: int, users: list[str]) -> None:
    context = ssl.create_default_context(cafile="tls.crt")
    context.load_cert_chain("tls.crt", "tls.key")
    with smtplib.SMTP_SSL("127.0.0.1", port, context=context, timeout=120) as link:
        link.docmd("LHLO bench")
        for start in range(0, len(users), RECIPIENTS):
            some = users[start:start + RECIPIENTS]
            link.send("MAIL FROM:<me@example.net>\r\n" + "".join(f"RCPT TO:<{user}>\r\n" for user in some) + "DATA\r\n")
            codes = [link.getreply()[0] for _ in range(len(some) + 2)]
            link.send(f"Subject: {some[0]}\r\n\r\nHello\r\n.\r\n")
            codes += [link.getreply()[0] for _ in some]
            if set(codes) != {250, 354}:
                sys.exit(f"The store has refused mail: {codes}")


def configure_reference(name: str, number: int, store: Mapping[str, object] | None = None) -> str:
    """Returns the name of the configuration's file."""
    Path(f"{name}.json").write_text(json.dumps({
        "Node": {"Name": name, "HostName": "localhost", "Address": "127.0.0.1"}, "Store": {"Data": name, **(store or {})}, "Log": {"Level": "error"},
        "Listeners": [{"Protocol": protocol, "Address": "127.0.0.1", "Port": number * 1000 + port, "Tls": "implicit"}
                      for protocol, port in (("imap", 993), ("http", 443), ("sieve", 190), ("lmtp", 24))],
        "Tls": {"Certificate": "tls.crt", "Key": "tls.key", "ClientAuthorities": "tls.crt", "RequireClientCertificate": True},
        "Access": {"TrustedClients": ["bench"], "TrustedStores": ["bench"]}}))
    return f"{name}.json"


def start_dovecot(stack: contextlib.ExitStack, agent: Consul, name: str, n: int, users: Iterable[str]) -> None:
    work = Path.cwd()
    for user in users:
        for part in ("cur", "new", "tmp"):
            (work / name / "homes" / user / "mail" / part).mkdir(parents=True)
        (work / name / "homes" / user / "mail/cur/1.bench:2,S").write_text("Subject: Hello\n\nHello\n")
    subprocess.run(["chown", "-R", "nobody:nogroup", work / name / "homes"], check=True)
    ours = blocks("dovecot.md", "For moves")[0].replace("/etc/dovecot", str(work)).replace("2425", f"{n}425").replace("2480", f"{n}480")
    (work / name / "conf").write_text(DOVECOT.format(work=work, name=name, n=n) + ours)
    stack.enter_context(running(rigs.dovecot.command(work / name / "conf"), n * 1000 + 480))
    agent.ask("agent/service/register", {"ID": name, "Name": "mail-store", "Address": "127.0.0.1", "Meta": {"imap": f"{n}143", "doveadm": f"{n}480"}})
