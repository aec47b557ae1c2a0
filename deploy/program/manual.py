"""Prints the manual page mailproxy(1). The texts of commands and options come from --help, so that the page and the help always agree.

    manual.py PROGRAM
"""
import re
import subprocess
import sys
from collections.abc import Iterator

HEAD = r""".TH MAILPROXY 1 "" "MailProxy {version}" "User Commands"
.SH NAME
mailproxy \- a proxy in front of mail servers
.SH SYNOPSIS
.B mailproxy
.I command
.RI [ options ]
.SH DESCRIPTION
MailProxy accepts IMAP, POP3, submission, SMTP, LMTP, ManageSieve and HTTP.
It checks the user's password, finds the mail server that holds the user's mail, and connects the two.
.PP
To begin, run
.BR "mailproxy init" .
If a user cannot log in, run
.B mailproxy user why
.IR name ."""

TAIL = r""".SH EXIT STATUS
0 means done. 1 means refused or failed, with the reason on standard error. 2 means wrong usage.
.SH FILES
.TP
.I /etc/mailproxy/proxy.json
The configuration of a proxy. Commands read it too.
.TP
.I /etc/mailproxy/store.json
The configuration of a reference store.
.TP
.I /var/lib/mailproxy
The mail of a reference store, or a proxy's copy of the routes.
.TP
.I /usr/share/mailproxy/README.md
The first page of the whole manual."""


def run(program: str, *arguments: str) -> str:
    return subprocess.run([program, *arguments], check=True, capture_output=True, text=True).stdout


def sections(program: str, command: list[str]) -> dict[str, list[str]]:
    """The lines below each heading of a command's help. The headings of groups are indented by one space, and left out."""
    found = re.findall(r"^(\w+):\n((?: .*\n?)+)", run(program, *command, "--help"), re.MULTILINE)
    return {heading: [line.strip() for line in lines.splitlines() if line.startswith("  ")] for heading, lines in found}


def roff(text: str) -> str:
    # \& keeps a dot or an apostrophe at the start of a line from being a command.
    return "\\&" + text.replace("\\", "\\e").replace("-", "\\-")


def table(rows: list[str]) -> Iterator[str]:
    for row in rows:
        name, *text = re.split(r" {2,}", row, maxsplit=1)
        yield f".TP\n\\fB{roff(name)}\\fR\n{roff(''.join(text))}"


def commands(program: str, path: list[str], parent: dict[str, list[str]], common: set[str]) -> Iterator[str]:
    for row in parent.get("Commands", []):
        command = [*path, row.split()[0]]
        own = sections(program, command)
        yield f".SS {roff(own['Usage'][0])}\n{roff(' '.join(own['Description']))}"
        yield from table([*own.get("Arguments", []), *(option for option in own["Options"] if option.split("  ")[0] not in common)])
        yield from commands(program, command, own, common)


def main(program: str):
    root = sections(program, [])
    print(HEAD.replace("{version}", run(program, "--version").strip()), ".SH OPTIONS", *table(root["Options"]), ".SH COMMANDS", sep="\n")
    print(*commands(program, [], root, {option.split("  ")[0] for option in root["Options"]}), TAIL, sep="\n")


if __name__ == "__main__":
    main(sys.argv[1])
