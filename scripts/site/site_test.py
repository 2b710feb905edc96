"""Uses the built site as a reader does. Run it with make docs-test."""

import re
import unittest
from contextlib import ExitStack
from pathlib import Path

from browser import browse
from java_texts import GAP, ROOT, statements

SITE = ROOT / "target/site"
RUNBOOK = "production/runbook.html"
ENTER = "\ue007"
INPUT = "document.forms.search.query"
FIRST_RESULT = "[...document.querySelectorAll('.md-search-result__link')].find(link => link.offsetParent)?.href"
KEYWORDS = {
    "Outbox": "guides/messages.html",
    "saga": "guides/sagas.html",
    "lock": "guides/locks.html",
    "TCC": "guides/transactions.html",
    "pool": "production/pools.html",
    "ids": "guides/ids.html",
    "Kafka": "guides/kafka.html",
}


def messages():
    """Returns pairs of an anchor in the runbook and a message."""
    _, *blocks = Path(__file__).with_name("messages.txt").read_text("utf-8").strip().split("\n\n")
    return [block.split("\n", 1) for block in blocks]


def first_result(browser, text):
    browser.run(f"{INPUT}.focus(); {INPUT}.select()")
    browser.paste(text)
    browser.wait_for(f"document.querySelector('.message-results').dataset.query === {INPUT}.value")
    return (browser.run(f"return {FIRST_RESULT}") or "").removeprefix(browser.site)


class SiteTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        opened = ExitStack()
        cls.addClassCleanup(opened.close)
        cls.browser = opened.enter_context(browse(SITE))

    def test_each_message_is_still_in_the_code(self):
        texts = [text for text, _ in statements()]
        for anchor, message in messages():
            fixed = re.sub("«.*?»", GAP, message).strip(GAP + "\n")
            with self.subTest(anchor):
                self.assertTrue(any(fixed in text for text in texts), f"Update messages.txt. The code lacks: {fixed}")

    def test_a_pasted_message_finds_its_entry_first(self):
        self.browser.open("guides/locks.html")
        for anchor, message in messages():
            with self.subTest(anchor):
                self.assertEqual(first_result(self.browser, re.sub("[«»]", "", message)), f"{RUNBOOK}#{anchor}")

    def test_enter_opens_the_first_result(self):
        self.browser.open(RUNBOOK)
        first_result(self.browser, "later messages of its key wait")
        self.browser.press(ENTER)
        self.assertEqual(self.browser.wait_for("location.hash"), "#a-message-is-stuck")

    def test_a_keyword_after_a_message_gets_the_search_of_the_theme(self):
        self.browser.open("index.html")
        first_result(self.browser, "later messages of its key wait")
        self.browser.run(f"{INPUT}.select()")
        self.browser.press("liquibase")
        self.browser.wait_for(f"{FIRST_RESULT}?.includes('production/tables.html')")

    def test_a_keyword_finds_its_guide_first(self):
        for keyword, page in KEYWORDS.items():
            with self.subTest(keyword):
                self.browser.open(f"index.html?q={keyword}")  # typing would show results for the first letters
                self.assertEqual(self.browser.wait_for(FIRST_RESULT).removeprefix(self.browser.site).split("?")[0], page)

    def test_the_home_page_says_what_coordkit_is(self):
        self.browser.open("index.html")
        self.assertIn("a Java toolkit for", self.browser.run("return document.querySelector('article p').innerText"))

    def test_the_meaning_of_a_setting_is_wide(self):
        self.browser.open("reference/settings.html")
        widths = "return ['td:nth-child(5)', 'article'].map(part => document.querySelector(part).offsetWidth)"
        meaning, page = self.browser.run(widths)
        self.assertGreater(meaning, page / 2)

    def test_all_pictures_show_without_a_network(self):
        pages = [page.relative_to(SITE) for page in sorted(SITE.rglob("*.html"))]
        pages = [page for page in pages if page.parts[0] != "javadoc" and "<img " in (SITE / page).read_text("utf-8")]
        self.assertTrue(pages)
        for page in pages:
            with self.subTest(page.as_posix()):
                self.browser.open(page.as_posix())
                broken = "return [...document.images].filter(image => !image.naturalWidth).map(image => image.src)"
                self.assertEqual(self.browser.run(broken), [])


if __name__ == "__main__":
    unittest.main()
