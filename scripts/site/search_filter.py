"""A hook of MkDocs that limits the search to the pages in the menu. Source files would crowd out the manual."""

import json
from pathlib import Path

in_menu = set()


def on_nav(nav, **_):
    in_menu.update(page.url for page in nav.pages)


def on_post_build(config, **_):
    file = Path(config["site_dir"], "search/search_index.json")
    index = json.loads(file.read_text("utf-8"))
    index["docs"] = [entry for entry in index["docs"] if entry["location"].split("#")[0] in in_menu]
    file.write_text(json.dumps(index), "utf-8")
