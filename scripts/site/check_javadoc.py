"""Fails if the result of make javadoc lacks a public type, unless LEFT_OUT gives the reason."""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
JAVADOC = ROOT / "target/reports/apidocs"

# Parts of the paths of source files.
LEFT_OUT = {
    "/internal/": "Applications must not use it",
    "/benchmarks/": "It is no library",
    "/examples/": "It is no library",
    "/samples/": "It is no library",
    "/tools/coordctl/": "It is no library",
    "/coord-testkit/": "Its contracts would outnumber the API, so it only has its own Javadoc jar",
}

# The formatter indents nested types, so these find only a file's own type.
PUBLIC = re.compile(r"^public ", re.MULTILINE)


def public_types():
    """Yields the path of each source file from the root, and the type's page."""
    for folder in [*ROOT.glob("*/src/main/java"), *ROOT.glob("*/*/src/main/java")]:
        for source in folder.rglob("*.java"):
            code = source.read_text("utf-8")
            if PUBLIC.search(code):
                yield f"/{source.relative_to(ROOT).as_posix()}", JAVADOC / source.relative_to(folder).with_suffix(".html")


def main():
    absent = [source for source, page in public_types() if not page.exists()]
    faults = [f"The Javadoc lacks {source[1:]}" for source in absent if not any(part in source for part in LEFT_OUT)]
    faults += [f"Nothing is left out for {part}" for part in LEFT_OUT if not any(part in source for source in absent)]
    if faults:
        sys.exit("\n".join([*sorted(faults), "Correct the Javadoc plugin in pom.xml, or LEFT_OUT in " + __file__]))


if __name__ == "__main__":
    main()
