"""Two Dovecots 2.3 with their own replicator, by docs/standby.md, through kills, cuts, returns and planned switches."""
import argparse
import contextlib
import json
import os
import random
import shlex
import subprocess
import time

from rigs import dovecot
from rigs.checks import require
from rigs.dovecot import LMTP_PORT
from rigs.manual import blocks
from rigs.processes import shell
from rigs.site import PASSWORD, PORTS
from rigs.waiting import wait_for

from .proxies import Cluster, consul, table_of
from .traffic import Traffic, require_all_there, send

USERS = [f"user{number}@example.org" for number in range(3)]
OTHER = {"mail-1": "mail-2", "mail-2": "mail-1"}
CATCH_UP_SECONDS = 900  # A dsync whose peer vanished keeps the user's lock for ten minutes.
# Stands in for ssh. While the file "stalled" exists, no server can catch up.
SSH = """#!/bin/sh
cd {folder}
test ! -e stalled || exit 255
while [ "${{1#root@}}" = "$1" ]; do shift; done
server=${{1#root@}}
export SSH_ORIGINAL_COMMAND="$2"
eval "exec $(cat "$server/way")" mail-standby
"""


class Pair:
    """Does things to the servers, and knows by itself which of them may serve."""

    def __init__(self, site: Cluster) -> None:
        self.site, self.serving = site, "mail-1"
        self.traffic: Traffic
        self.forced, self.users = 0, list(USERS)

    def write_users(self, name: str) -> None:
        self.site.write(f"{name}/etc/users", "".join(f"{user}:::::::\n" for user in self.users))

    def start(self, name: str) -> None:
        lines = blocks("standby.md", "With the replicator of Dovecot 2.3")[0].replace("mail-2.example.org", self.site.address_of(OTHER[name]))
        self.write_users(name)
        dovecot.start_replica(self.site, name, f"{lines}{dovecot.manual_lines()}imap_id_send = name {name}\n")
        self.site.write(f"{name}/way", shlex.join(self.site.inside(name)))

    def fail(self, name: str, how: str) -> None:
        self.site.write("stalled", "")
        if how == "kill":
            self.site.kill(name, LMTP_PORT)
        else:
            self.site.plug(name, False)

    def repair(self, name: str, how: str) -> None:
        if how == "kill":
            self.start(name)
        else:
            self.site.plug(name, True)

    def is_ready(self) -> bool:
        standby = table_of("mail").get(OTHER[self.serving], {})
        return standby.get("state") == "up" and not standby.get("behind")

    def problems(self) -> set[str]:
        return {problem["kind"] for problem in json.loads(self.site.run("status", "--json")[1])["problems"]}

    def is_left_to_operator(self) -> bool:
        return any('"takeover_stopped"' in self.site.ask(number, "problems") for number in range(2))

    def require_served(self) -> None:
        now = time.monotonic()
        wait_for("the users' sessions", lambda: self.traffic.are_all_served(now))
        require(self.traffic.servers_since(now) == {self.serving}, f"{self.serving} should serve alone: {table_of('mail')}")

    def catch_up(self) -> None:
        (self.site.folder / "stalled").unlink(missing_ok=True)
        wait_for("the standby to catch up", self.is_ready, CATCH_UP_SECONDS)

    def switch(self) -> None:
        before = list(self.traffic.acknowledged)
        self.serving = OTHER[self.serving]
        self.site.must_run("servers", "switch", "mail", self.serving)
        self.require_served()
        require_all_there(before)

    def lose_serving(self, how: str) -> None:
        failed, self.serving = self.serving, OTHER[self.serving]
        self.fail(failed, how)

        def is_taken_over() -> bool:
            return "places" in table_of("mail")[self.serving]

        # The brake leaves the decision to an operator if this server has only just got the users of a failed one.
        wait_for("a takeover, or the brake", lambda: is_taken_over() or self.is_left_to_operator())
        if not is_taken_over():
            self.forced += 1
            self.site.must_run("servers", "switch", "mail", self.serving, "--force")
        self.require_served()
        self.repair(failed, how)

    def lose_standby(self, how: str) -> None:
        self.fail(OTHER[self.serving], how)
        wait_for("the standby to count as behind", lambda: not self.is_ready())
        self.require_served()
        self.repair(OTHER[self.serving], how)

    def tempt(self, how: str) -> None:
        """The standby answers again, but is behind. Neither an order nor a death may give it the users."""
        standby, began = OTHER[self.serving], time.monotonic()
        wait_for("the standby's return", lambda: table_of("mail")[standby]["state"] == "up")
        if how == "switch":
            code, output = self.site.run("servers", "switch", "mail", standby)
            require(code == 1, f"a switch to a server that is behind: {output}")
        else:
            self.fail(self.serving, how)
            wait_for("status to ask for a decision", self.is_left_to_operator)
            self.repair(self.serving, how)
        self.require_served()
        require(standby not in self.traffic.servers_since(began), f"{standby} served while it was behind")


def mend_two_inboxes(pair: Pair) -> None:
    """Each server makes an INBOX of its own for a new user. Dovecot's sync never merges them."""
    site, standby, user = pair.site, OTHER[pair.serving], "alice@example.org"
    pair.fail(standby, "cut")
    wait_for("the standby to count as behind", lambda: not pair.is_ready())
    pair.users.append(user)
    for name in OTHER:
        pair.write_users(name)
    wait_for("a delivery to the new user", lambda: send([user], "here") == {user: 250})
    shell(f"printf 'Subject: there\\n\\n' | doveadm save -u {user}", *site.inside(standby))
    pair.repair(standby, "cut")
    (site.folder / "stalled").unlink()
    wait_for("the program's complaint", lambda: f"doveadm({user})" in site.read("proxy-0.log") + site.read("proxy-1.log"))
    require(not pair.is_ready(), "a standby that lacks mail counts as ready")
    shell(blocks("standby.md", "A mailbox that Dovecot does not merge", "sh")[0], *site.inside(standby))
    pair.catch_up()
    pair.serving = standby
    site.must_run("servers", "switch", "mail", standby)
    require_all_there([(user, "here"), (user, "there")])
    print("A mailbox that Dovecot did not merge kept the standby behind, and the page's commands mended it.")


def play(pair: Pair, steps: list[str]) -> None:
    for step in steps:
        match step.split():
            case ["switch"]:
                pair.switch()
            case ["serving", how, temptation] | ["standby", how, temptation]:
                (pair.lose_serving if step.startswith("serving") else pair.lose_standby)(how)
                if temptation != "return":
                    pair.tempt(temptation)
                pair.catch_up()


def steps_of(seed: int) -> list[str]:
    rolls = random.Random(seed)
    faults = [f"{rolls.choice(['serving', 'serving', 'standby'])} {how} {rolls.choice(['return', 'switch', 'kill', 'cut'])}" for how in ("kill", "cut")]
    return rolls.sample([*faults, "switch"], 3)


def start_pair(site: Cluster, meta: dict[str, str]) -> Pair:
    """Starts both servers and two proxies. Each user has one message, and the standby has caught up."""
    pair = Pair(site)
    site.write("bin/ssh", SSH.format(folder=site.folder), 0o755)
    site.write("bin/mail-standby", blocks("standby.md", "A server that is behind", "sh")[1], 0o755)
    site.write("catch-up", blocks("standby.md", "A server that is behind", "sh")[0], 0o755)
    site.write("promote", f'#!/bin/sh\necho "$2" >>{site.folder}/promoted\n', 0o755)
    site.write("stalled", "")
    os.environ["PATH"] = f"{site.folder}/bin:{os.environ['PATH']}"
    for name, role in {"mail-1": {}, "mail-2": {"role": "standby"}}.items():
        pair.start(name)
        site.register_server("mail", name, PORTS | meta | {"spread": "standby"} | role)
    host_names = {subprocess.check_output([*site.inside(name), "dovecot", "--hostdomain"]) for name in OTHER}
    require(len(host_names) == 2, f"both servers have the host name {host_names}")
    consul("kv/mailproxy/domains/example.org", "mail")
    for number in range(2):
        site.start_proxy(number, {
            "Directory": {"Provider": "static", "Static": {"Password": "{PLAIN}" + PASSWORD, "Domains": ["example.org"]}},
            "Routing": {"Servers": {"CatchUp": f"{site.folder}/catch-up", "Promote": f"{site.folder}/promote"}}})
    wait_for("the standby in the table", lambda: table_of("mail").get("mail-2", {}).get("behind"))
    require(set(send(USERS, "first").values()) == {250}, "the first message was not taken")
    shell("doveadm sync -A -d -l 30", *site.inside("mail-1"))
    site.must_run("servers", "caught-up", "mail", "mail-2")
    pair.catch_up()
    return pair


def run(site: Cluster, options: argparse.Namespace) -> None:
    pair = start_pair(site, {})
    orders = {0: ["serving kill switch"]} if options.small else {seed: steps_of(seed) for seed in range(options.seed, options.seed + options.orders)}
    for seed, steps in orders.items():
        print(f"order {seed}: {'; '.join(steps)}", flush=True)
        with contextlib.closing(Traffic(USERS, f"o{seed}")) as pair.traffic:
            pair.require_served()
            play(pair, steps)
            wait_for("status to say who serves", lambda: ("on_standby" in pair.problems()) == (pair.serving == "mail-2"))
            pair.switch()
        pair.traffic.require_one_server(lambda user: user)
        doubles = require_all_there(pair.traffic.acknowledged)
        require(site.read("promoted").split()[-1] == pair.serving, "the serving server was not promoted")
        print(f"  all {len(pair.traffic.acknowledged)} acknowledged messages are there, {doubles} twice", flush=True)
    print(f"No user was on both servers, and none on one that was behind. The brake left {pair.forced} takeovers to the operator.")
    mend_two_inboxes(pair)
