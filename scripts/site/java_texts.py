"""Reads the texts of messages from the library's Java sources."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
NOT_SHIPPED = {"benchmarks", "coord-testkit", "examples", "samples", "target"}
GAP = "…"

TOKEN = re.compile(
    r'//[^\n]*|/\*.*?\*/|""".*?"""|\'(?:[^\'\\]|\\.)+\''
    r'|(?P<plus>(?<=")\s*\+\s*)?"(?P<text>(?:[^"\\]|\\.)*)"'
    r"|\bRunbook\.(?P<entry>[A-Z_]+)\b|(?P<end>[;{}])",
    re.DOTALL,
)


def sources():
    folders = [*ROOT.glob("*/src/main/java"), *ROOT.glob("*/*/src/main/java")]
    shipped = [folder for folder in folders if folder.relative_to(ROOT).parts[0] not in NOT_SHIPPED]
    return sorted(file for folder in shipped for file in folder.rglob("*.java"))


def statements():
    """Yields the text of each statement, with GAP in place of values, and the constants of Runbook that it names."""
    for file in sources():
        text, entries = "", []
        for token in TOKEN.finditer(file.read_text("utf-8")):
            if token["text"] is not None:
                text += GAP if text and not token["plus"] else ""
                text += token["text"].replace("{}", GAP).replace('\\"', '"').replace("\\n", " ")
            elif token["entry"]:
                entries.append(token["entry"])
            elif token["end"]:
                if text:
                    yield text, entries
                text, entries = "", []


def runbook_messages():
    """Yields the anchor and the text of each message that points to the runbook."""
    (runbook,) = (file for file in sources() if file.name == "Runbook.java")
    anchors = dict(re.findall(r'([A-Z_]+)\("([a-z-]+)"\)', runbook.read_text("utf-8")))
    for text, entries in statements():
        for entry in entries:
            yield anchors[entry], text
