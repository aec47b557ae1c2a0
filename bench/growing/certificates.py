"""A folder with a certificate for each customer."""
import time
from pathlib import Path

from rigs import certificates

from .clients import for_each
from .site import ANY_USER, Site

POLL_SECONDS = 30


def _issue(number: int) -> None:
    name = f"mail.customer{number}.example"
    certificates.issue(f"certificates/{number}", name, f"DNS:{name}", authority=Path("tls"), days=90)


def folder(site: Site, size: int) -> None:
    Path("certificates").mkdir()
    for_each(size, _issue, at_once=3)
    site.start_fake_stores()
    with site.measuring("start with many certificates"):
        site.start_proxy(ANY_USER | {"Tls:Folder": "certificates", "Listeners": [{"Protocol": "imap", "Port": 143, "Tls": "starttls"}]})
    with site.measuring(f"follow the files for {POLL_SECONDS} s"):
        time.sleep(POLL_SECONDS)
    _issue(size)
    site.time_command("proxies", "reload", "proxy-1", shows="proxy-1", row="`proxies reload` with a new certificate")
    site.time_command("certificates", shows=f"customer{size}\\.", exits=(0, 1))
