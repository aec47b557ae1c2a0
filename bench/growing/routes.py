"""Many pins, domains and locks in Consul."""
import random
import string

from rigs.waiting import wait_for

from .sessions import ANY_STATUS
from .site import ANY_USER, Site

CHANGES = 5


def _words(count: int) -> list[str]:
    chance = random.Random(count)
    return ["".join(chance.choices(string.ascii_lowercase, k=chance.randint(3, 9))) + str(number) for number in range(count)]


def _change(site: Site, key: str, name: str) -> None:
    site.consul.put({f"mailproxy/{key}": "store-2"})
    wait_for(f"the new route of {name}", lambda: "store-2" in str(site.ask(f"/v1/user?name={name}")), interval=0.3)


def pins(site: Site, size: int) -> None:
    names = [f"{word}@example.org" for word in _words(size)]
    site.start_fake_stores()
    site.consul.put({f"mailproxy/users/{name}": "store-1" for name in names})
    with site.measuring("start with many pins"):
        site.start_proxy(ANY_USER)
    with site.measuring(f"{CHANGES} remaps"):
        for name in names[:CHANGES]:
            _change(site, f"users/{name}", name)
    site.time_command("route", names[0], shows="store-2", row="`route`")
    site.time_command("status", shows="proxies=1", exits=ANY_STATUS, row="`status` with many pins")
    site.time_command("pins", shows=f"{size:,}|{size}")
    site.time_command("pins", "export", shows=names[-1])


def prune(site: Site, size: int) -> None:
    site.start_fake_stores()
    site.consul.put({f"mailproxy/users/{word}@example.org": "store-1" for word in _words(size)})
    site.start_proxy(ANY_USER)
    site.time_command("pins", "prune", shows=f"{size:,}|{size}")


def locks(site: Site, size: int) -> None:
    site.start_fake_stores()
    site.consul.put({f"mailproxy/locks/{word}@example.org": "unpaid" for word in _words(size)})
    site.start_proxy(ANY_USER)
    site.time_command("user", "lock", "alice@example.org", shows="is locked", row="`user lock`")
    site.time_command("locks", shows="alice@example.org")


def domains(site: Site, size: int) -> None:
    names = [f"{word}.example" for word in _words(size)]
    site.start_fake_stores()
    site.consul.put({f"mailproxy/domains/{name}": "store-1" for name in names})
    with site.measuring("start with many domains"):
        site.start_proxy(ANY_USER | {"Directory:Static": {"Password": "{PLAIN}secret", "Domains": names[:CHANGES]}})
    with site.measuring(f"{CHANGES} changes of a domain's store"):
        for name in names[:CHANGES]:
            _change(site, f"domains/{name}", f"alice@{name}")
    site.time_command("domain", "list", shows="store-1")
    site.time_command("status", shows="proxies=1", exits=ANY_STATUS, row="`status` with many domains")
