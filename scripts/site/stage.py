"""Writes the input of MkDocs to target/site-input: the manual, and each file of the repository that it links to."""

import json
import os
import re
import shutil
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
DOCS = ROOT / "docs"
CONTENTS = DOCS / "README.md"
INPUT = ROOT / "target/site-input"
PAGES = INPUT / "pages"

RENAMED = {ROOT / "README.md": "index.md", CONTENTS: "contents.md"}
PICTURES = {".png", ".svg"}
CODE_OR_LINK = re.compile(
    r"^ *```.*?^ *```|`[^`\n]*`"
    r"|\[(?P<text>(?:`[^`\n]*`|[^][`])*)\]\((?![a-z]+:)(?P<path>[^)#\s]+)(?P<anchor>#[^)\s]*)?\)"
    r'|<img src="(?P<picture>[^":]+)"',
    re.MULTILINE | re.DOTALL,
)


def place(file):
    """Returns the path of a file's page. MkDocs would leave out names that begin with a dot."""
    if file in RENAMED:
        name = RENAMED[file]
    elif DOCS in file.parents:
        name = file.relative_to(DOCS).as_posix()
    else:
        name = f"repository/{file.relative_to(ROOT).as_posix()}".replace("/.", "/_")
    return PAGES / (name if file.suffix in PICTURES | {".md"} else name + ".md")


def with_site_links(page, linked):
    """Returns the text of a page, and appends the targets of its links to `linked`."""

    def replace(match):
        path = match["path"] or match["picture"]
        if not path:
            return match[0]
        target = (page.parent / path).resolve()
        if not target.exists():
            sys.exit(f"{page.relative_to(ROOT)} links to {path}, which does not exist")
        if target.is_dir():
            return match["text"]
        linked.append(target)
        path = os.path.relpath(place(target), place(page).parent)
        return f'<img src="{path}"' if match["picture"] else f"[{match['text']}]({path}{match['anchor'] or ''})"

    return CODE_OR_LINK.sub(replace, page.read_text("utf-8"))


def with_wide_lists(text):
    """Adapts lists to MkDocs, which needs four spaces before an item's content, and an empty line after its blocks."""
    lines = []
    width = 0
    has_blocks = in_code = False
    for line in text.split("\n"):
        in_code ^= line.startswith("```")
        marker = not in_code and re.match(r"(-|\d+\.) ", line)
        if marker:
            lines += [""] if width and has_blocks else []
            width, has_blocks = marker.end(), False
        elif not line:
            has_blocks = True
        elif width and line.startswith(" " * width):
            line = "    " + line[width:]
        else:
            width = 0
        lines.append(line)
    return "\n".join(lines)


def stage(file, linked):
    place(file).parent.mkdir(parents=True, exist_ok=True)
    if file.suffix in PICTURES:
        shutil.copy(file, place(file))
    elif file.suffix == ".md":
        place(file).write_text(with_wide_lists(with_site_links(file, linked)), "utf-8")
    else:
        code = f"`````{file.suffix[1:]}\n{file.read_text('utf-8').rstrip()}\n`````\n"
        place(file).write_text(f"# {file.name}\n\n`{file.relative_to(ROOT)}`\n\n{code}", "utf-8")


def menu():
    parts = []
    for part in CONTENTS.read_text("utf-8").split("\n## ")[1:]:
        links = re.findall(r"^- \[(.+?)\]\((.+?)\)", part, re.MULTILINE)
        pages = [{title: place((DOCS / path).resolve()).relative_to(PAGES).as_posix()} for title, path in links]
        parts.append({part.split("\n")[0]: pages})
    return parts + [{"Contents": RENAMED[CONTENTS]}, {"Javadoc": "javadoc/index.html"}]


def main():
    shutil.rmtree(INPUT, ignore_errors=True)
    linked = list(DOCS.rglob("*.md"))
    while linked:
        file = linked.pop()
        if not place(file).exists():
            stage(file, linked)
    shutil.copy(HERE / "site.css", PAGES)
    shutil.copy(HERE / "message-search.js", PAGES)
    shutil.copytree(ROOT / "target/reports/apidocs", PAGES / "javadoc")
    for licence in list((PAGES / "javadoc").rglob("*.md")):  # of Javadoc's scripts; they are no pages
        licence.rename(licence.with_suffix(".txt"))
    settings = {
        "INHERIT": str(HERE / "mkdocs.yml"),
        "docs_dir": "pages",
        "site_dir": "../site",
        "hooks": [str(HERE / "search_filter.py"), str(HERE / "passages.py")],
        "nav": menu(),
    }
    (INPUT / "mkdocs.yml").write_text(json.dumps(settings, indent=2), "utf-8")


if __name__ == "__main__":
    main()
