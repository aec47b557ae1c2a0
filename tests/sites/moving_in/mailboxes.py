"""Makes a mailbox from a seed, and compares it with what a user sees after a move. Nothing here knows how the mover works."""
import random
import re
from dataclasses import dataclass, field

from .clients import Imap, put_script, quoted

# A server may refuse some of these. Its mailboxes then lack them.
LEVELS = [
    "Sent", "Trash", "Work", "2019", "Archive", "old mail", "example.net", "v1.2", "Entwürfe", "受信", "Tom & Jerry",
    "📬", "a/b", 'say "no"', "back\\slash", "100%", "~home", "#1", "(x)", "Inbox", "cur", "UPPER", "upper", "a+b", "-", "x" * 60]
FLAGS = ["\\Seen", "\\Answered", "\\Flagged", "\\Draft", "\\Deleted", "$Forwarded", "$label1", "NonJunk", "Zu_erledigen"]
DATES = ["17-Jul-1996 02:44:25 -0700", "29-Feb-2004 23:59:59 +1300", "09-Sep-2001 01:46:40 +0000", "31-Oct-2021 02:30:00 +0200"]
ODD_DATES = ["20-Jul-1969 20:17:40 +0000", "01-Jan-1970 00:00:00 +0000", "19-Jan-2038 03:14:08 +0000", "01-Jan-2200 00:00:00 +0000"]
SIZES = [0] * 12 + [3_000] * 8 + [70_000] * 3 + [1_500_000]

# Other people's folders, at the servers of these tests.
NOT_OWN = ("shared.", "shared/", "Other Users/", "#shared.")


@dataclass
class Mailbox:
    user: str
    prefix: str
    separator: str

    # By the subject that the script looks for.
    filters: dict = field(default_factory=dict)
    folders: dict = field(default_factory=dict)


def make_message(chance, user):
    number = chance.getrandbits(64)
    lines = "".join(f"{chance.getrandbits(288):072x}\r\n" for _ in range(chance.choice(SIZES) // 74))
    end = chance.choice(["", ".\r\n", "From here on\r\n", "Grüße\r\n", "no line end"])
    return f"From: a@example.net\r\nTo: {user}\r\nMessage-ID: <{number}@example.net>\r\n\r\n{number}\r\n{lines}{end}".encode()


def make_names(chance, imap):
    names = []
    for _ in range(chance.randint(3, 7)):
        levels = chance.choices([level for level in LEVELS if imap.separator not in level], k=chance.choice([1, 1, 1, 2, 2, 3, 6]))
        parent = chance.choice(names) + imap.separator if names and chance.random() < 0.25 else imap.prefix
        name = parent + imap.separator.join(levels)
        if not name.upper().startswith("INBOX" if not imap.prefix else "\0") and imap.ask("CREATE", name):
            names.append(name)
    return names


def fill(seed, user, imap, colleague, sieve_address):
    """Gives the user folders, mail, a folder that the colleague may read, and a script if the server takes one."""
    chance = random.Random(seed)
    mailbox = Mailbox(user, imap.prefix, imap.separator)
    names = make_names(chance, imap)
    for name in ["INBOX", *names]:
        if chance.random() < 0.7:
            imap.ask("SUBSCRIBE", name)
        for _ in range(chance.choice([0, 1, 2, 3, 6])):
            date = chance.choice(ODD_DATES if chance.random() < 0.02 else DATES)
            imap.put(name, make_message(chance, user), chance.sample(FLAGS, chance.choice([0, 1, 1, 3])), date)
        if chance.random() < 0.3 and imap.open_folder(name, readonly=False) > 1:
            imap.store(chance.choice(["1", "*"]), "+FLAGS", "(\\Deleted)")
            imap.expunge()
    if names and chance.random() < 0.3:
        imap.ask("SETACL", chance.choice(names), colleague, "lrs")
    if names and sieve_address and chance.random() < 0.6:
        mailbox.filters = {f"rule {number}": name for number, name in enumerate(chance.sample(names, min(3, len(names))))}
        rules = [f'if header :is "Subject" "{subject}" {{ fileinto {quoted(name)}; }}' for subject, name in mailbox.filters.items()]
        put_script(user, sieve_address, "filters", "\r\n".join(['require "fileinto";', *rules, ""]))
    return mailbox


def outline(name):
    """What stays of a name if a store has another prefix or separator, or replaces a character that it cannot have."""
    return re.sub(r"[./_]", "", re.sub(r"(?i)^(INBOX[./])+", "", name))


def compare(mailbox, causes, deliver):
    """Returns how the mailbox differs now. The dry run may have announced other names, and other dates."""
    with Imap(mailbox.user) as imap:
        now = imap.read_folders(NOT_OWN)
    differences, names = [], {}
    for name, folder in sorted(mailbox.folders.items(), key=lambda one: one[0] not in now):
        alike = [other for other in now if outline(other) == outline(name) and other not in names.values()]
        alike.sort(key=lambda other: (now[other].validity != folder.validity, other != name))
        if not alike:
            differences += [f"{name} is missing"] if folder.messages or not is_parent(name, mailbox) else []
            continue
        names[name] = alike[0]
        if alike[0] != name and "names" not in causes:
            differences.append(f"{name} has become {alike[0]} unannounced")
        differences += [f"{name}: {text}" for text in compare_folder(folder, now[alike[0]], "dates" in causes)]
    differences += [f"only the new store has mail in {name}" for name in now if now[name].messages and name not in names.values()]
    return differences or try_filters(mailbox, names, deliver)


def is_parent(name, mailbox):
    return any(other.startswith(name + mailbox.separator) for other in mailbox.folders)


def compare_folder(before, after, may_change_odd_dates):
    if before.messages and before.validity != after.validity:
        yield "another UIDVALIDITY"
    if before.is_subscribed != after.is_subscribed:
        yield "another subscription"
    if before.messages.keys() != after.messages.keys():
        yield f"the UIDs {sorted(after.messages)} instead of {sorted(before.messages)}"
        return
    for uid, message in before.messages.items():
        other = after.messages[uid]
        if (message.flags, message.content) != (other.flags, other.content):
            yield f"UID {uid} has other flags or another content"
        if message.date != other.date and not (may_change_odd_dates and not 1970 < message.date.year < 2038):
            yield f"UID {uid} has the date {other.date} instead of {message.date}"


def try_filters(mailbox, names, deliver):
    if not mailbox.filters:
        return []
    for subject in mailbox.filters:
        deliver(mailbox.user, f"From: a@example.net\r\nSubject: {subject}\r\n\r\nHello\r\n")
    with Imap(mailbox.user) as imap:
        now = imap.read_folders(NOT_OWN)
    differences = []
    for subject, name in mailbox.filters.items():
        line = f"Subject: {subject}\r\n".encode()
        found = [other for other, folder in now.items() if any(line in message.content for message in folder.messages.values())]
        if found != [names.get(name)]:
            differences.append(f"the filter for {name} has delivered to {found}")
    return differences
