"""Commands for stores: reference stores, and a Dovecot."""
import json
from collections.abc import Mapping
from pathlib import Path

import directories
import small_stores
from rigs.program import tested_command

from .clients import connected, for_each, plain
from .site import SIEVE, Site, user

BY_CERTIFICATE = {"Stores": {"Login": "external", "Tls": {"Authorities": "tls.crt", "ClientCertificate": "tls.crt", "ClientKey": "tls.key"}}}
SCRIPT = 'if header :contains "Subject" "offer" { discard; }'


def _start_reference(site: Site, number: int, settings: Mapping[str, object] | None = None) -> str:
    file = small_stores.configure_reference(f"store-{number}", number, settings)
    site.start_node([*tested_command(), "store", "--config", file], number * 1000 + 24, f"store-{number}.log")
    site.consul.wait_for_service("mail-store", number)
    return file


def _start_proxy(site: Site, size: int, settings: Mapping[str, object] | None = None) -> None:
    site.start_proxy({**site.stack.enter_context(directories.users_file(site.folder, size)), **BY_CERTIFICATE, **(settings or {})})


def _back_up_and_restore(site: Site, store: str, count: str, of_what: str) -> None:
    empty = small_stores.configure_reference("restored", 9)
    site.time_command("store", "backup", "backup.tar", config=store, shows=count, row=f"`store backup` of {of_what}")
    site.time_command("store", "verify", config=store, shows=count, row=f"`store verify` of {of_what}")
    site.time_command("store", "restore", "backup.tar", "--ignore-routes", config=empty, shows=count, row=f"`store restore` of {of_what}")
    site.time_command("store", "repair", "backup.tar", config=empty, shows=".", row=f"`store repair` of {of_what}")


def one_mailbox(site: Site, size: int) -> None:
    for part in "cur", "new", "tmp":
        Path("Maildir", part).mkdir(parents=True)
    for number in range(size):
        Path(f"Maildir/cur/{1_600_000_000 + number}.M{number}P1.host:2,S").write_text(f"Subject: {number}\n\n" + f"Line of message {number}.\n" * 100)
    store, count = small_stores.configure_reference("store-1", 1), f"{size:,}|{size}"
    site.time_command("store", "import", user(0), "Maildir", config=store, shows=count, row="`store import`")
    _back_up_and_restore(site, store, count, "one mailbox")


def many_mailboxes(site: Site, size: int) -> None:
    store = _start_reference(site, 1)
    small_stores.deliver(1024, [user(number) for number in range(size)])
    _back_up_and_restore(site, store, f"{size:,}|{size}", "many mailboxes")


def archive(site: Site, size: int) -> None:
    store = _start_reference(site, 1, {"Archive": {"Target": "store"}})
    with site.measuring("deliveries with an archive"):
        for_each(size, lambda _: small_stores.deliver(1024, [user(0)]), at_once=4)
    site.time_command("store", "archive", user(0), "--save", "found", config=store, shows=f"{size:,}|{size}", row="`store archive --save`")


def _upload_script(number: int) -> None:
    with connected(SIEVE, "OK") as client:
        client.ask(f'AUTHENTICATE "PLAIN" "{plain(number)}"', "OK")
        client.ask(f'PUTSCRIPT "filter" {{{len(SCRIPT)}+}}\r\n{SCRIPT}', "OK")


def sieve(site: Site, size: int) -> None:
    _start_reference(site, 1)
    site.consul.put({"mailproxy/domains/example.org": "store-1"})
    _start_proxy(site, size)
    with site.measuring("ManageSieve: each user uploads a script"):
        for_each(size, _upload_script)


def rebalance(site: Site, size: int) -> None:
    for number in 1, 2:
        _start_reference(site, number)
    site.consul.put({"mailproxy/slots": json.dumps({"count": 4096, "ranges": [{"from": 0, "to": 4095, "store": "store-1"}]})})
    small_stores.deliver(1024, [user(number) for number in range(size)])
    _start_proxy(site, size)
    site.time_command("slots", "rebalance", "--add", "store-2", shows="store-2", row="`slots rebalance` to a second store")


def measure(site: Site, size: int) -> None:
    small_stores.start_dovecot(site.stack, site.consul, "dovecot-1", 3, map(user, range(size)))
    site.consul.put({"mailproxy/domains/example.org": "dovecot-1"})
    _start_proxy(site, size, {"Admin:DoveadmPasswordFile": "doveadm.password"})
    site.time_command("stores", "measure", shows=f"{size:,}|{size}", row="`stores measure` of a Dovecot")
