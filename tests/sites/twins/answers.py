"""Reads a reply as a client and its user would. It shares nothing with the proxy's table of replies, which it tests."""
import re
from dataclasses import dataclass
from enum import StrEnum


class Verdict(StrEnum):
    ACCEPTED = "accepted"
    DEFERRED = "deferred"
    REFUSED = "refused"
    WRONG_PASSWORD = "wrong password"
    UNKNOWN_USER = "unknown user"
    NONE = "no answer"


@dataclass(frozen=True)
class Answer:
    stage: str
    reply: str

    @property
    def verdict(self) -> Verdict:
        if self.stage == "connection":
            return Verdict.NONE
        patterns = _LOGIN if self.stage == "login" else _MAIL
        words = re.sub(r"\S*@\S*", "", self.reply)
        return next((verdict for verdict, pattern in patterns.items() if re.search(pattern, words, re.I)), Verdict.REFUSED)

    def __str__(self) -> str:
        return f"{self.verdict} at {self.stage}: {self.reply}"


_LOGIN = {
    Verdict.ACCEPTED: r"^(\+?OK|235)",
    Verdict.DEFERRED: r"^4|[\[(](UNAVAILABLE|LIMIT|IN-?USE|SYS/TEMP|LOGIN-DELAY|TRYLATER)|too many|temporar",
    Verdict.WRONG_PASSWORD: r"^535|authentication ?(fail|error)|login failed\.|invalid login|user not found"}
_MAIL = {
    Verdict.ACCEPTED: r"^2",
    Verdict.DEFERRED: r"^4",
    Verdict.UNKNOWN_USER: r"^5.. 5\.1\.1 |^550 unknown user$"}
