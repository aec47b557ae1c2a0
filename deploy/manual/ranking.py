"""A hook for MkDocs: lets the search find task pages first, and also by the words in keywords.yml."""
import json
from pathlib import Path
from typing import Any

import yaml
from mkdocs.exceptions import PluginError
from mkdocs.plugins import event_priority

# These pages name nearly every word, and the search does not weigh a match by the length of its text.
LESSER_PAGES = ("develop/", "rules-", "repository/", "settings", "telemetry-reference", "commands", "problems", "runbooks", "glossary")
LESSER_BOOST = 0.5


# After the search plugin, which writes the index.
@event_priority(-100)
def on_post_build(config: Any) -> None:
    keywords = yaml.safe_load(Path(__file__).with_name("keywords.yml").read_text(encoding="utf-8"))
    path = Path(config.site_dir) / "search/search_index.json"
    index = json.loads(path.read_text(encoding="utf-8"))
    for section in index["docs"]:
        if words := keywords.pop(section["location"].replace(".html", ".md"), None):
            section["keywords"] = words
        elif section["location"].startswith(LESSER_PAGES):
            section["boost"] = LESSER_BOOST
    if keywords:
        raise PluginError(f"keywords.yml names pages that do not exist: {', '.join(keywords)}")
    path.write_text(json.dumps(index, separators=(",", ":")), encoding="utf-8")
