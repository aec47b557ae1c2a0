"""Starts the Courier that tests/install unpacks, with Debian's configuration and start scripts."""
import shlex
from collections.abc import Mapping

from .manual import blocks
from .paths import RESULTS
from .site import VMAIL, Site

PORTS = {"imaps": "993", "pop3s": "995"}


def manual_lines() -> str:
    return blocks("stores.md", "Courier")[0]


def manual_commands() -> str:
    """They give each user the proxies' password."""
    return blocks("stores.md", "Courier", "sh")[0]


def start(site: Site, name: str, passwords: Mapping[str, str], lines: str = "", commands: str = "") -> None:
    """Starts or restarts a Courier with these users in its userdb. Their homes are in NAME/vmail.

    The lines, such as MAXPERIP=50, go into the settings of IMAP and POP3. The commands run before the start."""
    address = site.address_of(name)
    site.write(f"{name}/pem", site.read("tls.key") + site.read("tls.crt"))
    # Debian makes the DH parameters during the installation. No client here uses them.
    paths = "TLS_CERTFILE=/run/courier/pem\nTLS_CACHEFILE=/run/courier/tls-cache-$SSLPORT\nTLS_DHPARAMS="
    site.write(f"{name}/settings", f"ADDRESS={address}\nSSLADDRESS={address}\n{paths}\n{lines}\n")
    add_users = "\n".join(f"add_user {shlex.join(account)}" for account in passwords.items())
    site.start_apart(name, f"""
        {site.private_system(name, RESULTS / "courier")}
        mkdir -p /run/courier/authdaemon /run/vmail {name}/vmail
        mount --bind {name}/vmail /run/vmail
        cp {name}/pem /run/courier
        echo courier:x:{VMAIL}:{VMAIL}::/:/bin/false >>/etc/passwd
        echo courier:x:{VMAIL}: >>/etc/group
        sed -i 's/^authmodulelist=.*/authmodulelist=authuserdb/' /etc/courier/authdaemonrc
        install -m 600 /dev/null /etc/courier/userdb
        add_user() {{
          home=/run/vmail/$1
          mkdir -p "$home/Maildir/cur" "$home/Maildir/new" "$home/Maildir/tmp"
          userdb "$1" set uid={VMAIL} gid={VMAIL} "home=$home" "systempw=$(openssl passwd -6 -- "$2")"
        }}
        {add_users}
        makeuserdb
        chown -R {VMAIL}:{VMAIL} {name}/vmail
        {commands}
        /usr/lib/courier/courier-authlib/authdaemond &
        until [ -e /run/courier/authdaemon/socket ]; do sleep 0.1; done
        services="imapd imapd-ssl pop3d pop3d-ssl"
        for service in $services; do cat {name}/settings >>/etc/courier/$service; done
        for service in $services; do /usr/sbin/$service start; done
        wait""", 143, 993, 110, 995)
