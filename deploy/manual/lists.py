"""A hook for MkDocs: lets it read lists as CommonMark does, in which the pages are written.

CommonMark indents an item's content by the width of its marker. MkDocs needs four blanks for each level, and an empty
line before a list, and before an item that follows one with several paragraphs.
"""
import re

MARKER = re.compile(r"(-|\d+\.) ")
FENCE = re.compile(r"`{3,}")


def on_page_markdown(markdown: str, **_: object) -> str:
    lines: list[str] = []
    columns: list[int] = []  # where the content of each open item begins
    fence = ""
    for line in markdown.splitlines():
        text = line.lstrip(" ")
        indent = len(line) - len(text)
        if text and not fence:
            columns = [column for column in columns if column <= indent]
        if text and columns:
            line = "    " * len(columns) + line[columns[-1]:]

        if fence:
            if text == fence:
                fence = ""
        elif opening := FENCE.match(text):
            fence = opening[0]
        elif indent < max(columns, default=0) + 4 and (marker := MARKER.match(text)):
            lines.append("")
            columns.append(indent + marker.end())
        lines.append(line)
    return "\n".join(lines)
