"""A Dovecot 2.3 with a public folder that only one user may see is drained to 2.4, and removed once the page's command has copied it."""
from rigs.checks import require
from rigs.dovecot import DOVEADM_PORTS
from rigs.dovecot_plugins import plugin_lines
from rigs.manual import blocks
from rigs.processes import shell
from rigs.site import PORTS
from rigs.waiting import wait_for

from .clients import Imap, fill, subjects
from .servers import consul

ALICE, TIDY = "alice@example.org", "tidy@example.org"
SWITCH_OFF = "Switch the store off"
NAMESPACES = """
namespace inbox {{
  inbox = yes
  separator = /
}}
namespace public {{
  type = public
  separator = /
  prefix = Public/
  subscriptions = no
  {location}
}}
"""
OLD = NAMESPACES.format(location="location = maildir:/var/vmail/.public")
NEW = NAMESPACES.format(location=f"mail_path = /var/vmail/.public\nacl user={TIDY} {{\nrights = lrwstipekxa\n}}")


def run(site):
    old = site.address_of("old")
    site.dovecot("old", "2.3", OLD, registers=False)
    for user in ALICE, TIDY:
        fill(user, old, {"INBOX": ["own"]})
    fill(TIDY, old, {"Public/Orders": ["done", "order"]})
    site.write("old/vmail/.public/.Orders/dovecot-acl", f"user={TIDY} lrwstipekxa\n")
    site.dovecot("old", "2.3", plugin_lines("2.3", ["acl"]) + OLD, registers=False)
    require("Public/Orders" not in subjects(ALICE, old), "everybody sees the folder")
    site.register_server("old", "old", PORTS | DOVEADM_PORTS | {"login": "master"})
    site.dovecot("new", "2.4", plugin_lines("2.4", ["acl"]) + "acl_user = %{user}\n" + NEW)
    for user in ALICE, TIDY:
        consul(f"kv/mailproxy/users/{user}", "old")
    wait_for("a login through the proxy", lambda: Imap(TIDY).logout())

    for words in "No move copies the public folders of old: Public/Orders", "Only old has this mail in public folders: Public/Orders":
        said = site.follow("mailproxy stores drain old")
        require(words in said and SWITCH_OFF not in said, f"the drain does not name the folder: {said}")
    site.follow("mailproxy stores offline old")
    code, said = site.run("stores", "remove", "old")
    require(code == 1 and "Public/Orders" in said, f"stores remove does not name the folder: {said}")

    recipe = blocks("moving-in.md", "Public folders", "sh")[0]
    shell(recipe.replace("old.example.org", old).replace(ALICE, TIDY), *site.way_into("new", "2.4"))

    require(subjects(TIDY).get("Public/Orders") == ["done", "order"], "the folder has not arrived")
    with Imap(TIDY) as imap:
        imap.open_folder("Public/Orders", readonly=False)
        imap.store("1", "+FLAGS", "\\Deleted")
        imap.expunge()
    require(subjects(TIDY).get("Public/Orders") == ["order"], "the first message is still there")
    site.follow("mailproxy stores online old")
    said = site.follow("mailproxy stores drain old")
    require(SWITCH_OFF in said, f"the drain does not pass: {said}")
    site.follow("mailproxy stores offline old")
    consul("kv/mailproxy/domains/example.org", "new")
    site.follow("mailproxy stores remove old")
