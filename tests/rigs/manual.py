"""The code blocks of the manual. A page is named by its path from docs/."""
import re

from .paths import ROOT

_BLOCK = re.compile(r"(?ms)^```(\w*)\n(.*?)^```")


def text_of(page: str) -> str:
    return (ROOT / "docs" / page).read_text(encoding="utf-8")


def blocks(page: str, heading: str, language: str = "") -> list[str]:
    """Returns one section's blocks in this language."""
    section = text_of(page).partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    if not section:
        raise LookupError(f"{page} has no section '{heading}'")
    return [text for kind, text in _BLOCK.findall(section) if kind == language]


def block_with(page: str, words: str) -> str:
    """Returns the page's first block that has these words."""
    for block in _BLOCK.finditer(text_of(page)):
        if words in block[2]:
            return block[2]
    raise LookupError(f"{page} has no code block with '{words}'")
