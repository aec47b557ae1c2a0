"""Reads `mailproxy status` as an operator does."""
import json
import re
from dataclasses import dataclass

from .layout import names_of
from .terminal import Answer

_CRITICAL = 2
_FORCED_SWITCH = re.compile(r"servers switch(?: \S+ (\S+))? --force")
_WITNESSES = re.compile(r"\(seen by [^)]*\)")


@dataclass(frozen=True)
class Problem:
    kind: str
    subject: str
    text: str


@dataclass(frozen=True)
class ForcedSwitch:
    server: str | None  # None if the advice leaves the choice to the operator.
    to_isolate: list[str]


@dataclass(frozen=True)
class Status:
    asked_at: float
    is_critical: bool
    problems: list[Problem]

    def has(self, kind: str) -> bool:
        return any(problem.kind == kind for problem in self.problems)

    def summary(self) -> str:
        kinds = ", ".join(sorted(f"{problem.kind} {problem.subject}".strip() for problem in self.problems))
        return f"{'critical' if self.is_critical else 'not critical'}: {kinds or 'no problem'}"

    def details(self) -> str:
        return "\n".join(f"  {problem.kind} {problem.subject}: {problem.text}" for problem in self.problems)

    def forced_switch(self) -> ForcedSwitch | None:
        for problem in self.problems:
            found = _FORCED_SWITCH.search(problem.text)
            if found:
                server = found[1] if found[1] in names_of("dovecot") else None
                return ForcedSwitch(server, self._to_isolate(problem))
        return None

    def _to_isolate(self, problem: Problem) -> list[str]:
        """Nothing is isolated unless the advice says so."""
        if "isolate" not in problem.text:
            return []
        named = [proxy for proxy in names_of("proxy") if proxy in _WITNESSES.sub("", problem.text)]
        silent = {other.subject for other in self.problems if other.kind == "proxy_silent"}
        return named or [proxy for proxy in names_of("proxy") if proxy in silent]


def read_status(answer: Answer) -> Status:
    """A command that cannot tell has the one problem "unknown"."""
    report = json.loads(answer.output) if answer.output.startswith("{") else {}
    if "problems" not in report:
        return Status(answer.asked_at, False, [Problem("unknown", "", f"{answer.notes} {answer.output}")])
    problems = [Problem(one["kind"], one["subject"], f"{one['detail']}. {one['remedy']}") for one in report["problems"]]
    return Status(answer.asked_at, answer.exit_code == _CRITICAL, problems)


def commands_in(text: str, *beginnings: str) -> list[str]:
    """Returns the commands that begin with `mailproxy` and these words, without the prose that follows them."""
    pattern = rf"mailproxy (?:{'|'.join(beginnings)}) \S+@example\.org(?: --from [\w-]+| --[a-z-]+)*"

    # The machines' `mailproxy` adds this option itself.
    return re.findall(pattern, re.sub(r" --config \S+\.json", "", text))
