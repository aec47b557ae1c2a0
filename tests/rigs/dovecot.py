"""Starts Dovecot: 2.3 from this machine, and 2.4 from the Debian 13 in TestResults.

At a site, NAME/etc is its /etc/dovecot, with the log. The homes are in NAME/vmail, or in the folder `mail`.
"""
import re
import shlex
import shutil
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from . import certificates
from .dovecot_plugins import Plugin, Version, plugin_lines
from .machine import Machine
from .manual import blocks
from .paths import DEBIAN_13
from .processes import shell
from .site import MASTER_PASSWORD, MASTER_USER, PASSWORD, VMAIL, Site

DOVEADM_PORTS = {"doveadm": "2480", "dsync": "2425"}
LMTP_PORT = 24
SASL_PORT = 12345
SYSTEMS: dict[Version, Path] = {"2.3": Path("/"), "2.4": DEBIAN_13}
_PAGES = {"2.3": "dovecot.md", "2.4": "dovecot-2.4.md"}
_DROP_SYSTEM_USERS = "sed -i '/^!include auth-system/d' conf.d/10-auth.conf"
_PASSWD_FILE = {
    "2.3": "!include conf.d/auth-passwdfile.conf.ext\n",
    "2.4": "passwd_file_path = /etc/dovecot/users\npassdb passwd-file {\n}\nuserdb passwd-file {\n}\n"}


@dataclass(frozen=True)
class Account:
    name: str
    password: str = PASSWORD
    extra_fields: str = ""  # Such as "nologin=y" or "allow_nets=192.0.2.7".
    quota_bytes: int | None = None  # Needs the plugin quota.


def command(configuration: str | Path) -> list[str]:
    """Runs Dovecot in the foreground, with this file as its whole configuration."""
    return ["/usr/sbin/dovecot", "-F", "-c", str(configuration)]


def manual_lines(version: Version = "2.3") -> str:
    return blocks(_PAGES[version], "In Dovecot")[0] + blocks(_PAGES[version], "For moves")[0]


def start_by_manual(site: Site, name: str, lines: str, version: Version = "2.3", mail: str | None = None) -> None:
    """Starts or restarts a new store. As the manual says, the lines replace Debian's dovecot.conf."""
    site.write(f"{name}/etc/dovecot.conf", lines)
    _start(site, name, version, mail)


def start_replica(site: Site, name: str, lines: str) -> None:
    """Starts or restarts one of two replicating Dovecots 2.3, as start_by_manual does. Its name becomes its host name.

    dsync locks a user at the server whose host name sorts first. With equal names, each end would lock for itself."""
    site.write(f"{name}/etc/dovecot.conf", lines)
    site.write(f"{name}/hosts", f"{Path('/etc/hosts').read_text()}\n127.0.1.1 {name}\n")
    _start(site, name, "2.3", None, f"hostname {name}; mount --bind {name}/hosts /etc/hosts")


def start_stock(site: Site, name: str, accounts: Sequence[Account] = (), *, version: Version = "2.3",
                mail_format: str | None = None, plugins: Sequence[Plugin] = (), offers_sasl: bool = False,
                lines: str = "", mail: str | None = None) -> None:
    """Starts or restarts Debian's configuration, with the accounts in place of the system's users, and LMTP on TCP.

    Without accounts, the lines must have a passdb and a userdb. Debian's mail format is mbox, with INBOX in NAME/mail.
    With `offers_sasl`, an MTA can check passwords here."""
    etc, shipped = site.folder / name / "etc", SYSTEMS[version] / "usr/share/dovecot"
    shutil.copytree(shipped / "conf.d", etc / "conf.d", dirs_exist_ok=True)
    shutil.copy(shipped / "dovecot.conf", etc)
    shell(f"cd {shlex.quote(str(etc))}; {_DROP_SYSTEM_USERS}")
    site.write(f"{name}/etc/private/dovecot.pem", site.read("tls.crt"))
    site.write(f"{name}/etc/private/dovecot.key", site.read("tls.key"), 0o600)
    local = _listener("lmtp", LMTP_PORT) + _format_lines(version, mail_format) + plugin_lines(version, plugins)
    if accounts:
        write_accounts(site, name, accounts, version)
        local += _PASSWD_FILE[version]
    if offers_sasl:
        local += _listener("auth", SASL_PORT)
    if "mail_crypt" in plugins and not (etc / "crypt.key").exists():
        certificates.issue(etc / "crypt", name)
        (etc / "crypt.pub").write_text(certificates.public_key(etc / "crypt.key"))
    site.write(f"{name}/etc/local.conf", f"{local}{lines}\n")
    _start(site, name, version, mail)


def start_stock_on(machine: Machine, accounts: Sequence[Account], *, version: Version,
                   mail_format: str | None = None, lines: str = "") -> None:
    """Starts the Dovecot that is installed on a machine, with the accounts in place of the system's users."""
    machine.run("cat >/etc/dovecot/users", _passwd_file(accounts, version))
    machine.run(f"""
        useradd --system --uid {VMAIL} --user-group vmail
        install -d -o vmail /var/vmail
        cd /etc/dovecot
        {_DROP_SYSTEM_USERS}
        cat >local.conf
        systemctl start dovecot""", _PASSWD_FILE[version] + _format_lines(version, mail_format) + lines)


def write_accounts(site: Site, name: str, accounts: Sequence[Account], version: Version = "2.3") -> None:
    """A running Dovecot notices the change within a second."""
    site.write(f"{name}/etc/users", _passwd_file(accounts, version))


def _passwd_file(accounts: Sequence[Account], version: Version) -> str:
    passwords = "".join(f"{account.password}\n" for account in accounts)
    hashes = subprocess.check_output(["openssl", "passwd", "-6", "-stdin"], input=passwords, text=True).split()
    quota_field = "userdb_quota_rule=*:storage" if version == "2.3" else "userdb_quota_storage_size"
    text = ""
    for account, hashed in zip(accounts, hashes, strict=True):
        fields = account.extra_fields
        if account.quota_bytes is not None:
            fields += f" {quota_field}={account.quota_bytes}B"
        text += f"{account.name}:{{SHA512-CRYPT}}{hashed}:vmail:vmail::/var/vmail/{account.name}::{fields.strip()}\n"
    return text


def _listener(service: str, port: int) -> str:
    return f"service {service} {{\n  inet_listener {service} {{\n    port = {port}\n  }}\n}}\n"


def _format_lines(version: Version, mail_format: str | None) -> str:
    if mail_format is None:
        return ""
    path = "~/Maildir" if mail_format == "maildir" else "~/mail"
    if version == "2.3":
        return f"mail_location = {mail_format}:{path}\n"
    return f"mail_driver = {mail_format}\nmail_path = {path}\nmail_inbox_path =\n"


def _start(site: Site, name: str, version: Version, mail: str | None, first_lines: str = "") -> None:
    with open(site.folder / name / "etc/dovecot.conf", "a") as configuration:
        configuration.write(f"\nlisten = {site.address_of(name)}\nlog_path = /etc/dovecot/log\n")
    site.write(f"{name}/etc/masters", f"{MASTER_USER}:{{PLAIN}}{MASTER_PASSWORD}\n")
    site.write(f"{name}/etc/stores-ca.pem", site.read("ca.crt"))
    for file in "tls.crt", "tls.key", "doveadm.password":
        site.write(f"{name}/etc/{file}", site.read(file))
    for file, entry in ("passwd", f"vmail:x:{VMAIL}:{VMAIL}::/var/vmail:/bin/false"), ("group", f"vmail:x:{VMAIL}:"):
        others = re.sub(r"(?m)^vmail:.*\n", "", (SYSTEMS[version] / "etc" / file).read_text())
        site.write(f"{name}/{file}", f"{others}{entry}\n")
    mail = mail or f"{name}/vmail"
    root = enter = ""
    if version == "2.4":
        root = shlex.quote(str(DEBIAN_13))
        enter = f"mount --rbind /dev {root}/dev; mount -t proc proc {root}/proc; mount -t tmpfs tmp {root}/tmp; chroot {root}"
    site.start_apart(name, f"""
        {first_lines}
        install -d -o {VMAIL} -g {VMAIL} {mail}
        install -d -g mail -m 2775 {name}/mail
        for folder in var run; do mount -t tmpfs -o mode=755 $folder {root}/$folder; done
        mkdir -p {root}/var/vmail {root}/var/mail {root}/var/lib/dovecot
        ln -s /run {root}/var/run
        mount --bind {mail} {root}/var/vmail
        mount --bind {name}/mail {root}/var/mail
        mount --bind {name}/etc {root}/etc/dovecot
        for file in passwd group; do mount --bind {name}/$file {root}/etc/$file; done
        {enter} {shlex.join(command("/etc/dovecot/dovecot.conf"))}""", LMTP_PORT)
