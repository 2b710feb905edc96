"""A hook of MkDocs that limits the search to the pages in the menu. Source files would crowd out the manual.

If the file name of a guide is one word, that word becomes its tag. The theme ranks tags above titles, so "lock" finds the
guide before the reference.
"""

import json
import re
from pathlib import Path

in_menu = set()


def on_nav(nav, **_):
    in_menu.update(page.url for page in nav.pages)


def on_post_build(config, **_):
    file = Path(config["site_dir"], "search/search_index.json")
    index = json.loads(file.read_text("utf-8"))
    index["docs"] = [entry for entry in index["docs"] if entry["location"].split("#")[0] in in_menu]
    for entry in index["docs"]:
        if guide := re.fullmatch(r"guides/([a-z]+)\.html", entry["location"]):
            entry["tags"] = [guide[1]]
    file.write_text(json.dumps(index), "utf-8")
