"""Users of a Dovecot and of a reference store get new names, and their mail follows by the commands of docs/locate.md."""
import json

from rigs.checks import require
from rigs.manual import blocks
from rigs.waiting import wait_for

from .clients import Imap, fill, subjects
from .servers import consul

STORES = {"alice": "store-1", "bob": "store-2"}
MAIL = {"INBOX": ["one"], "Work": ["two"]}


def rename(site, old, new):
    directory = json.loads(site.read("users.json"))
    next(user for user in directory["users"] if user["name"] == old).update(name=new, aliases=[old])
    site.write("users.json", json.dumps(directory))
    wait_for("a login by the new name", lambda: Imap(new).logout())


def keep_mail(site, name, store):
    old, new = f"{name}@example.org", f"{name}.new@example.org"
    page = "".join(blocks("locate.md", "A renamed user", "sh")).replace("alice", name).replace("store-1", store)
    locate, merge, restore = page.splitlines()
    for user in old, new:
        consul(f"kv/mailproxy/users/{user}", store)
    wait_for("a login through the proxy", lambda: Imap(old).logout())
    fill(old, "127.0.0.1", MAIL)
    code, said = site.run(*merge.replace(new, "full@example.org").split()[1:])
    require(code == 1 and "is still a user" in said, f"the mail of a user was not refused: {said}")
    rename(site, old, new)

    code, said = site.run(*locate.split()[1:])
    require(code == 1 and merge in said, f"locate does not print the merge: {said}")
    site.follow(merge)
    require(subjects(new) == MAIL, f"{new} has {subjects(new)}")
    site.follow("mailproxy locate --all")

    site.follow(f"mailproxy user erase {old} --confirm {old}")
    with Imap(new) as imap:
        imap.ask("DELETE", "Work")
    site.follow(restore)
    require(subjects(new) == MAIL, f"after the restore, {new} has {subjects(new)}")
    site.follow("mailproxy locate --all")


def run(site):
    site.dovecot("store-1", "2.3")
    site.reference("store-2")
    consul("kv/mailproxy/domains/example.org", "store-1")
    for name, store in STORES.items():
        keep_mail(site, name, store)
