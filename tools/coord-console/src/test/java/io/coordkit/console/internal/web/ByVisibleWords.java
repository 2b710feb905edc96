package io.coordkit.console.internal.web;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import java.util.List;
import java.util.function.BooleanSupplier;

/** An operator who knows nothing of the page but the words that it shows. */
abstract class ByVisibleWords extends InBrowser {
    /** An open dialog covers the rest of the page. */
    private static final String VISIBLE = """
            const front = document.querySelector('dialog[open]') ?? document.body;
            const visible = selector => [...front.querySelectorAll(selector)].filter(each => each.checkVisibility());
            """;

    String page() {
        return (String) browser.run(VISIBLE + "return front.innerText");
    }

    private void await(String what, BooleanSupplier condition) {
        try {
            Patiently.await(what, Shop.MAX_WAIT, condition);
        } catch (TooLate e) {
            throw new TooLate("No " + what + " on this page: " + page(), e);
        }
    }

    void see(String words) {
        await("words '" + words + "'", () -> page().contains(words));
    }

    /** Reads the item again until it has changed. */
    void lookAgainUntil(String words) {
        await("words '" + words + "'", () -> {
            choose("Refresh");
            see("Details");
            return page().contains(words);
        });
    }

    /** Clicks the first button, link or folded section that begins with these words. */
    void choose(String words) {
        await("control '" + words + "'", () -> browser.run(VISIBLE + """
                        const found = visible('button, a, summary').find(each => each.innerText.startsWith(arguments[0]));
                        found?.focus();
                        found?.click();
                        return Boolean(found);""", words).equals(true));
    }

    void enter(String label, String text) {
        browser.run(VISIBLE + """
                visible('label').find(each => each.innerText.startsWith(arguments[0])).control.focus();
                document.activeElement.select();
                return true;""", label);
        browser.press(text);
    }

    /** Chooses an action, and fills its dialog with a reason. */
    void begin(String action) {
        choose(action);
        see("Reason, for the log");
        if (page().contains("Your name")) {
            enter("Your name", "Ada");
        }
        enter("Reason", "ticket 4711");
    }

    /** Confirms the open dialog, and returns to the page. */
    void finish(String action) {
        choose(action);
        see("Done.");
        close();
        see("Details");
    }

    void act(String action) {
        begin(action);
        finish(action);
    }

    /** The labels of the buttons that change the item, also those in folded sections. */
    List<String> offered() {
        see("Details");
        return ((List<?>) browser.run("return [...document.querySelectorAll('[data-action]')].map(b => b.textContent)"))
                .stream().map(String.class::cast).toList();
    }
}
