"""Starts the Exim that tests/install unpacks, with Debian's split configuration for an "internet site"."""
import shlex
from collections.abc import Iterator, Mapping

from .dovecot import LMTP_PORT, SASL_PORT
from .mta import NO_POLICY, Policy, table
from .paths import RESULTS
from .site import VMAIL, Site

_EXIM_UID = 5001
_ROUTERS = """
site_aliases:
  driver = redirect
  domains = SITE_DOMAINS
  data = ${lookup{$local_part@$domain}lsearch*@{CONFDIR/targets}}

site_mailboxes:
  driver = accept
  domains = SITE_DOMAINS
  address_data = ${lookup{$local_part@$domain}lsearch{CONFDIR/mailboxes}{$value}fail}
  transport = site_delivery

site_unknown:
  driver = redirect
  domains = SITE_DOMAINS
  allow_fail
  data = :fail: Unknown user
"""
_TO_MAILDIR = f"""
site_delivery:
  driver = appendfile
  directory = /var/mail/$address_data
  maildir_format
  user = {VMAIL}
  group = {VMAIL}
"""
_TO_DOVECOT = f"""
site_delivery:
  driver = smtp
  protocol = lmtp
  hosts = SITE_DOVECOT
  port = {LMTP_PORT}
  allow_localhost
"""
_AUTHENTICATOR = f"""
site_plain:
  driver = dovecot
  public_name = PLAIN
  server_socket = SITE_DOVECOT {SASL_PORT}
  server_set_id = $auth1
  server_advertise_condition = ${{if def:tls_in_cipher}}
"""
# The router for a smarthost takes any domain, so it cannot verify a sender.
_SENDER_DOMAIN = """
site_sender_domain:
  driver = dnslookup
  domains = ! +local_domains
  verify_only
  no_verify_recipient
  no_more
"""
_SENDER_LOGIN = """
site_check_mail:
  deny
    authenticated = *
    !senders = :
    !condition = ${if eqi{$authenticated_id}{${lookup{$sender_address}lsearch*@{CONFDIR/targets}}}}
    message = Sender address not owned by $authenticated_id
  accept
    acl = acl_check_mail
"""


def start(site: Site, name: str, policy: Policy = NO_POLICY, files: Mapping[str, str] | None = None) -> None:
    """Starts or restarts an Exim. `files` are added to /etc/exim4, such as conf.d/main/00_test for macros.

    The log is NAME/var/log/exim4/mainlog, and the queue stays."""
    answers = {
        "dc_eximconfig_configtype": "smarthost" if policy.smarthost else "internet",
        "dc_smarthost": site.address_of(policy.smarthost) if policy.smarthost else "",
        "dc_other_hostnames": ";".join(policy.domains),
        "dc_local_interfaces": site.address_of(name),
        "dc_relay_nets": ";".join(policy.trusted_clients),
        "dc_use_split_config": "true"}
    added = {
        "update-exim4.conf.conf": "".join(f"{key}='{value}'\n" for key, value in answers.items()),
        "conf.d/main/00_site": "".join(f"{macro}\n" for macro in _macros(site, name, policy)),
        "exim.crt": site.read("tls.crt"),
        "exim.key": site.read("tls.key"),
        **dict(_policy_files(policy)),
        **(files or {})}
    for file, text in added.items():
        site.write(f"{name}/etc/{file}", text)
    site.start_apart(name, f"""
        {site.private_system(name, RESULTS / "exim")}
        sed -i /^Debian-exim:/d /etc/passwd /etc/group
        echo Debian-exim:x:{_EXIM_UID}:{_EXIM_UID}::/var/spool/exim4:/bin/false >>/etc/passwd
        echo Debian-exim:x:{_EXIM_UID}: >>/etc/group
        install -m 4755 /usr/sbin/exim4 /run/exim
        mount --bind /run/exim /usr/sbin/exim4
        (cd {name}/etc && cp --parents {shlex.join(added)} /etc/exim4)
        install -d {name}/var/lib/exim4 {name}/var/mail
        install -d -o Debian-exim -g Debian-exim {name}/var/log/exim4 {name}/var/spool/exim4 /run/exim4
        install -d -o {VMAIL} {name}/mail
        mount --bind {name}/mail {name}/var/mail
        mount --rbind {name}/var /var
        cd /
        update-exim4.conf
        /usr/sbin/exim4 -bdf -q30m""", 25)


def _macros(site: Site, name: str, policy: Policy) -> Iterator[str]:
    yield f"MAIN_HARDCODE_PRIMARY_HOSTNAME = {name}.example.org"
    # Without this, Exim offers STARTTLS with a certificate that it makes up.
    yield "MAIN_TLS_ENABLE = yes"
    yield f"SITE_DOMAINS = {' : '.join(policy.domains)}"
    if policy.dovecot:
        yield f"SITE_DOVECOT = {site.address_of(policy.dovecot)}"
    if policy.checks_sender_domain:
        yield "CHECK_RCPT_VERIFY_SENDER = yes"
    if policy.checks_sender_login:
        yield "MAIN_ACL_CHECK_MAIL = site_check_mail"
    if policy.dns_blocklist:
        yield "CHECK_RCPT_LOCAL_ACL_FILE = /etc/exim4/dns_blocklist"


def _policy_files(policy: Policy) -> Iterator[tuple[str, str]]:
    yield "targets", table({f"*{key}" if key.startswith("@") else key: value for key, value in policy.targets.items()})
    if policy.domains:
        yield "mailboxes", table({address: address for address in policy.mailboxes})
        yield "conf.d/router/250_site", _ROUTERS
        yield "conf.d/transport/30_site", _TO_DOVECOT if policy.dovecot else _TO_MAILDIR
    if policy.dovecot:
        yield "conf.d/auth/10_site", _AUTHENTICATOR
    if policy.checks_sender_domain and policy.smarthost:
        yield "conf.d/router/190_site", _SENDER_DOMAIN
    if policy.checks_sender_login:
        yield "conf.d/acl/25_site", _SENDER_LOGIN
    if policy.blocked_senders:
        yield "local_sender_blacklist", "\n".join(policy.blocked_senders)
    if policy.blocked_clients:
        yield "local_host_blacklist", "\n".join(policy.blocked_clients)
    if policy.dns_blocklist:
        yield "dns_blocklist", f"deny\n  dnslists = {policy.dns_blocklist}\n  message = Listed at $dnslist_domain\n"
