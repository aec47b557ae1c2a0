"""One domain, split between a Dovecot and a Postfix. Both are killed while mail for users of both comes in."""
import argparse
import concurrent.futures
import json
import random
import re
import time
from collections import Counter

from rigs import dovecot, postfix
from rigs.checks import require
from rigs.mta import Policy
from rigs.site import PASSWORD, PORTS, PROXIES
from rigs.waiting import wait_for

from .proxies import Cluster
from .traffic import login_answer, send

AT_DOVECOT = [f"near{number}@example.org" for number in range(5)]
AT_POSTFIX = [f"far{number}@example.org" for number in range(5)]
LOOP = "loop@example.org"
ELSEWHERE = "Your mailbox is at cloud.example.org"
TRANSPORTS = f"transport_maps = inline:{{ {LOOP}=smtp:[{PROXIES[0]}], example.net=discard: }}"


def start_dovecot(site: Cluster) -> None:
    dovecot.start_by_manual(site, "dovecot", dovecot.manual_lines())


def start_postfix(site: Cluster) -> None:
    postfix.start(site, "postfix", Policy(mailboxes=[*AT_POSTFIX, LOOP]), TRANSPORTS)


def deliver(number: int) -> list[tuple[str, str]]:
    """Tries until each recipient is taken, as a mail server does."""
    rolls, subject = random.Random(number), f"m{number}"
    left = recipients = rolls.sample(AT_DOVECOT, rolls.randint(1, 2)) + rolls.sample(AT_POSTFIX, rolls.randint(1, 2))
    deadline = time.monotonic() + 300
    while left:
        codes = send(left, subject)
        require(max(codes.values()) < 500 and time.monotonic() < deadline, f"{subject} was not delivered: {codes}")
        left = [recipient for recipient in left if codes[recipient] != 250]
        time.sleep(1 if left else 0)
    return [(recipient, subject) for recipient in recipients]


def stored(site: Cluster) -> Counter[tuple[str, str]]:
    folders = {user: f"dovecot/vmail/{user}/Maildir" for user in AT_DOVECOT} | {user: f"postfix/mail/{user}" for user in AT_POSTFIX}
    texts = ((user, file.read_text()) for user, folder in folders.items() for file in site.folder.glob(f"{folder}/new/*"))
    return Counter((user, subject) for user, text in texts for subject in re.findall(r"(?m)^Subject: (\S+)\n\nHello\.$", text))


def deliver_through_kills(site: Cluster, count: int, kills: int) -> None:
    servers = [("dovecot", 24, start_dovecot), ("postfix", 25, start_postfix)]
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        sending = [pool.submit(deliver, number) for number in range(count)]
        for kill in range(kills):
            sending[(kill + 1) * count // (kills + 1)].result()
            name, port, start = servers[kill % 2]
            site.kill(name, port)
            start(site)
        wanted = {pair for one in sending for pair in one.result()}
    wait_for("Postfix's empty queue", lambda: not [file for queue in ("incoming", "active") for file in site.folder.glob(f"postfix/spool/{queue}/*")
                                                    if file.stat().st_mode & 0o100])
    found = stored(site)
    doubles = Counter(user in AT_POSTFIX for (user, _), copies in found.items() for _ in range(copies - 1))
    lost = wanted - set(found)
    print(f"{count} messages to {len(wanted)} recipients, {kills} kills: {len(lost)} lost, {doubles[False]} doubles at Dovecot, {doubles[True]} at Postfix.")
    require(not lost, f"lost: {sorted(lost)[:10]}")


def run(site: Cluster, options: argparse.Namespace) -> None:
    homes = dict.fromkeys(AT_DOVECOT, "dovecot") | dict.fromkeys([*AT_POSTFIX, LOOP], "postfix")
    users = [{"name": user, "password": "{PLAIN}" + PASSWORD, "home": home} for user, home in homes.items()]
    site.write("users.json", json.dumps({"domains": ["example.org"], "users": users}))
    start_dovecot(site)
    site.register("dovecot", PORTS)
    start_postfix(site)
    site.register("postfix", {"smtp": "25", "elsewhere": ELSEWHERE})
    site.start_proxy(0, {"Directory": {"Provider": "file", "File": {"Path": "users.json"}}})

    require(ELSEWHERE in login_answer(AT_POSTFIX[0]), "a user at the Postfix does not hear where to go")
    require(ELSEWHERE not in login_answer(AT_POSTFIX[0], "wrong"), "a stranger hears where a user is")
    require(set(send([AT_DOVECOT[0], AT_POSTFIX[0], LOOP], "first").values()) == {250}, "the first message was not taken")
    wait_for("the end of the loop", lambda: "554 5.4.6 Routing loop" in site.read("postfix/mail/log"))
    history = site.must_run("mail", "--message-id", "<first@example.net>", "--fate", "queued")
    require(AT_POSTFIX[0] in history and f"to {AT_DOVECOT[0]}" not in history, f"the history does not say queued: {history}")
    deliver_through_kills(site, *((60, 2) if options.small else (1000, 10)))
