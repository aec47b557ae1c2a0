"""Starts Debian's Cyrus, with the imapd and pop3d that tests/install unpacks."""
import re
import shlex
from collections.abc import Mapping
from pathlib import Path

from .manual import blocks
from .paths import RESULTS
from .site import Site

_OWN_LINES = """
servername: cyrus
sasl_sasldb_path: /run/cyrus/sasldb
tls_server_cert: /etc/ssl/cyrus/tls.crt
tls_server_key: /etc/ssl/cyrus/tls.key
"""


def manual_lines() -> str:
    return blocks("stores.md", "Cyrus")[0]


def start(site: Site, name: str, passwords: Mapping[str, str], lines: str = "") -> None:
    """Starts or restarts a Cyrus with these users. The lines go into Debian's imapd.conf."""
    _start(site, name, passwords, Path("/etc/imapd.conf").read_text() + _OWN_LINES + lines, _debians_services())


def start_by_manual(site: Site, name: str, passwords: Mapping[str, str], lines: str = "") -> None:
    """Starts or restarts a Cyrus whose three files are the manual's, with its line for POP3, and with IMAPS."""
    more = 'SERVICES {\n  pop3 cmd="pop3d" listen="pop3"\n  imaps cmd="imapd -s" listen="imaps"'
    settings, services, environment = blocks("stores.md", "Cyrus")
    _start(site, name, passwords, settings + _OWN_LINES + lines, services.replace("SERVICES {", more), environment)


def _start(site: Site, name: str, passwords: Mapping[str, str], lines: str, services: str,
           environment: str = "") -> None:
    # Cyrus refuses a setting that is there twice, so only the last one stays.
    settings = dict(re.findall(r"(?m)^([\w-]+):(.*)", lines))
    site.write(f"{name}/imapd.conf", "".join(f"{key}:{value}\n" for key, value in settings.items()))
    listen = rf'listen="{site.address_of(name)}:\1"'
    site.write(f"{name}/cyrus.conf", re.sub(r'listen="(?:localhost:)?(\w+)"', listen, services))
    add_users = "\n".join(
        f"printf %s {shlex.quote(password)} | saslpasswd2 -f /run/cyrus/sasldb -p -c -u cyrus {shlex.quote(user)}"
        for user, password in passwords.items())
    site.start_apart(name, f"""
        {site.private_system(name, RESULTS / "cyrus")}
        mkdir -p /etc/ssl/cyrus /run/cyrus/proc /run/cyrus/lock /run/cyrus/socket
        for folder in cyrus/mail cyrus/news sieve; do mkdir -p {name}/spool/$folder; done
        for folder in db user quota proc log msg socket; do mkdir -p {name}/lib/$folder; done
        install -o cyrus -m 600 tls.crt tls.key /etc/ssl/cyrus
        install -m 644 ca.crt /etc/ssl/cyrus/proxies-ca.pem
        install -m 644 {name}/imapd.conf {name}/cyrus.conf /etc
        {add_users}
        chown -R cyrus:mail /run/cyrus {name}/lib {name}/spool
        mount --bind {name}/lib /var/lib/cyrus
        mount --bind {name}/spool /var/spool
        unset SSL_CERT_FILE SSL_CERT_DIR
        set -a
        {environment}
        /usr/lib/cyrus/bin/master -D""", 24)


def _debians_services() -> str:
    """Returns Debian's cyrus.conf, with its lines for IMAPS and LMTP turned on, and without nntpd, which is not installed."""
    text = Path("/etc/cyrus.conf").read_text()
    text = re.sub(r'#(imaps\s+cmd="imapd |lmtp\s+cmd="lmtpd")', r"\1", text)
    text = re.sub(r"(?m)^\s*nntp\s.*", "", text)
    return text.replace('"localhost:lmtp"', '"24"')
