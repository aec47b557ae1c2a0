"""A hook for MkDocs: makes the links that leave docs/ work on the site.

Each file or folder of the repository that a page links to becomes a page below repository/. MkDocs then checks these
links and their anchors like all others.
"""
import os
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
# Code is matched too, so that nothing in it is taken for a link.
CODE_OR_LINK = re.compile(r"(?P<ticks>`+).*?(?P=ticks)|(?<=\]\()(?P<target>[^)#:\s]+)(?=[#)])", re.DOTALL)
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"


def address_of(path: Path) -> str:
    """Returns the name under which MkDocs knows a file or folder."""
    if path.is_relative_to(DOCS):
        return path.relative_to(DOCS).as_posix()
    # MkDocs leaves out names that begin with a dot.
    name = f"repository/{path.relative_to(ROOT).as_posix()}".replace("/.", "/dot-")
    return name if path.suffix == ".md" else f"{name}.md"


def markdown_of(path: Path) -> str:
    if path.suffix == ".md":
        return path.read_text(encoding="utf-8")
    if path.is_dir():
        names = sorted(entry.name for entry in path.iterdir() if entry.name != "__pycache__")
        body = "\n".join(f"- [{name}]({path.name}/{name})" for name in names)
    else:
        language = path.suffix.removeprefix(".")
        body = f"`````{language}\n{path.read_text(encoding='utf-8').rstrip()}\n`````"
    return f"{NOT_SEARCHED}# {path.relative_to(ROOT).as_posix()}\n\n{body}\n"


def page_of(path: Path) -> tuple[str, set[Path]]:
    """Returns the page with links for the site, and what it links to outside docs/."""
    outside: set[Path] = set()

    def for_site(match: re.Match[str]) -> str:
        if match["target"] is None:
            return match[0]
        target = (path.parent / match["target"]).resolve()
        if ROOT not in target.parents or not target.exists():
            return match[0]  # MkDocs reports it.
        if not target.is_relative_to(DOCS):
            outside.add(target)
        return os.path.relpath(address_of(target), Path(address_of(path)).parent)

    return CODE_OR_LINK.sub(for_site, markdown_of(path)), outside


def on_files(files: Files, config: MkDocsConfig) -> Files:
    waiting = {DOCS / file.src_uri for file in files.documentation_pages()}
    done: set[Path] = set()
    while waiting:
        path = waiting.pop()
        done.add(path)
        text, outside = page_of(path)
        waiting |= outside - done
        if path.is_relative_to(DOCS):
            files.get_file_from_path(address_of(path)).content_string = text
        else:
            files.append(File.generated(config, address_of(path), content=text))
    return files
