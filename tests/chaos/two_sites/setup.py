"""What an operator does once, after the machines have booted."""
from rigs.checks import Fault
from rigs.manual import blocks
from rigs.processes import shell
from rigs.waiting import wait_for

from .advice import read_status
from .layout import PAGE, REFERENCE_STORE, names_of
from .terminal import Terminal
from .users import DOVECOT_USER, REFERENCE_USER
from .world import World

_SETUP_SECONDS = 300


def set_up(world: World, terminal: Terminal) -> None:
    """Returns when `status` has nothing to report."""
    machine = names_of("control")[0]

    def are_nodes_listed() -> bool:
        keys = terminal.ask(machine, "consul kv get -keys mailproxy/proxies/").output
        return all(name in keys for name in names_of("proxy", "control"))

    def is_well() -> bool:
        return not read_status(terminal.ask(machine, "mailproxy status --json")).problems

    # The program for catching up fails at a server without any mail.
    shell(f"printf 'Subject: first\\n\\n' | doveadm save -u {DOVECOT_USER}", *world.machines.inside("mail-1"))
    wait_for("the nodes in Consul", are_nodes_listed, _SETUP_SECONDS, interval=1)
    terminal.must_run(machine, f"consul kv put mailproxy/users/{REFERENCE_USER} {REFERENCE_STORE}")
    for line in blocks(PAGE, "Stores", "sh")[0].splitlines():
        terminal.must_run(machine, line)
    try:
        wait_for("a status without problems", is_well, _SETUP_SECONDS, interval=3)
    except TimeoutError:
        raise Fault(f"the new sites have problems: {terminal.ask(machine, 'mailproxy status').output}") from None
