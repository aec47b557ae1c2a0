"""Mail through the proxy, and the records that operators search afterwards."""
import sys

from rigs.paths import ROOT

from .clients import for_each, send
from .site import ANY_USER, FAKE_STORE, Site, user

MILTER = 8891
RECIPIENTS = 50  # of one message


def _start_with_milter(site: Site) -> None:
    site.start_fake_stores()
    site.start([sys.executable, ROOT / "bench/distance/milter.py", str(MILTER)], MILTER)
    site.start_proxy(ANY_USER | {"Milter": {"ClientNames": False, "Servers": [{"Name": "filter", "Address": f"127.0.0.1:{MILTER}"}]}})


def milter(site: Site, size: int) -> None:
    _start_with_milter(site)
    with site.measuring("MX with a milter"):
        for_each(size, lambda number: send(number, [user(number)]), at_once=4)


def spool(site: Site, size: int) -> None:
    _start_with_milter(site)
    body = f"{'x' * 98}\r\n" * (size * 10_000)
    with site.measuring("10 large messages through the spool and a milter"):
        for_each(10, lambda number: send(number, [user(number)], body), at_once=2)


def relay(site: Site, size: int) -> None:
    site.start_fake_stores()
    site.start_proxy(ANY_USER | {"Submission:Mode": "relay", "Relay": {"Smarthost": f"127.0.0.1:{FAKE_STORE['lmtp']}", "SmarthostTls": "none"}})
    with site.measuring("submission by a relay"):
        for_each(size, lambda number: send(number, [f"friend{number}@example.net"], logs_in=True))
    site.time_command("senders", shows="@example.org")


def history(site: Site, size: int) -> None:
    site.start_fake_stores()
    site.start_proxy(ANY_USER | {"History:Folder": "history"})
    with site.measuring("MX with a history"):
        for_each(1 + size // RECIPIENTS, lambda number: send(number, [user(number * RECIPIENTS + n) for n in range(RECIPIENTS)]))
    site.time_command("mail", "--to", user(0), shows="delivered", exits=(0, 1), row="`mail`, for the oldest recipient")


def audit(site: Site, size: int) -> None:
    site.start_fake_stores()
    site.start_proxy(ANY_USER)
    with site.measuring("changes by the API"):
        for number in range(size):
            site.ask(f"/api/v1/users/{user(number)}/sessions", "DELETE")
    site.time_command("audit", "--limit", "1000", shows=user(size - 1), exits=(0, 1), row="`audit`")
