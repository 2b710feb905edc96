"""A hook of MkDocs that writes search/passages.json, the index of message-search.js.

A passage is a heading, a paragraph, an item of a list or a row of a table. The messages in the code that point to an
entry of the runbook are passages of that entry too.
"""

import html
import json
import re
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))  # MkDocs 1.4 does not look beside a hook
from java_texts import runbook_messages

RUNBOOK = "production/runbook.html"
HEADING = re.compile(r'<h\d id="([^"]+)">(.*?)<a class="headerlink".*?</h\d>')
PASSAGE_START = re.compile(r"<(?:p|li|tr|pre)\b[^>]*>")
# A row whose last cell only links to a section of its page describes that section.
ONLY_A_LINK = re.compile(r'<td><a href="#([^"]+)">[^<]*</a></td>\s*</tr>')

titles = {}
passages = []


def plain(markup):
    markup = re.sub(r"</td>\s*<td>", " — ", markup)
    return " ".join(html.unescape(re.sub(r"<[^>]+>", "", markup)).split())


def on_page_content(content, page, **_):
    if page.parent is None:  # not in the menu
        return
    parts = HEADING.split(content)
    for anchor, title, body in zip(parts[1::3], parts[2::3], parts[3::3]):
        titles[f"{page.url}#{anchor}"] = ": ".join(dict.fromkeys([page.title, plain(title)]))
        for passage in filter(plain, [title, *PASSAGE_START.split(body)]):
            link = ONLY_A_LINK.search(passage)
            passages.append({"section": f"{page.url}#{link[1] if link else anchor}", "text": plain(passage)})


def on_post_build(config, **_):
    messages = [{"section": f"{RUNBOOK}#{anchor}", "text": text} for anchor, text in runbook_messages()]
    index = {"titles": titles, "passages": passages + messages}
    Path(config["site_dir"], "search/passages.json").write_text(json.dumps(index), "utf-8")
