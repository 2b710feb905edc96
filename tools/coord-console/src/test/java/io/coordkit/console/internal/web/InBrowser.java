package io.coordkit.console.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.section.Section;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.Browser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.Keys;

/** What the tests of the page do in Chromium. */
@ResourceLock("browser")
abstract class InBrowser {
    @TempDir
    private static Path profile = Path.of("unset");

    private static @Nullable Browser shared;

    final Browser browser = browser();
    private @Nullable ConsoleServer server;

    private static Browser browser() {
        if (shared == null) {
            shared = Browser.start(profile);
        }
        return shared;
    }

    @AfterEach
    void leaveThePage() {
        browser.open("about:blank");
        if (server != null) {
            server.close();
        }
    }

    @AfterAll
    static void closeBrowser() {
        if (shared != null) {
            shared.close();
            shared = null;
        }
    }

    void open(Section... sections) throws IOException {
        open(Parcels.OWNER, List.of(sections));
    }

    void open(ApplicationIdentity identity, List<Section> sections) throws IOException {
        open(identity, sections, false);
    }

    void open(ApplicationIdentity identity, List<Section> sections, boolean showsData) throws IOException {
        server = ConsoleServer.start(identity, sections, 0, false, "ada");
        if (showsData) {
            server.showData();
        }
        browser.open(server.uri().toString());
        browser.await("#mode", "Actions allowed");
    }

    /** Clicks in one step inside the page, which may draw the element again at any moment. */
    void click(String selector, String words) {
        Patiently.await("a click on '" + words + "' in " + selector, Shop.MAX_WAIT, () -> {
            browser.await(selector, words);
            return browser.run("""
                    const found = [...document.querySelectorAll(arguments[0])]
                      .find(each => each.innerText.includes(arguments[1]));
                    found?.focus();
                    found?.click();
                    return Boolean(found);""", selector, words).equals(true);
        });
    }

    Object texts(String selector) {
        return browser.run("return [...document.querySelectorAll(arguments[0])].map(each => each.innerText)", selector);
    }

    /** Also checks that the page fits on a phone and on a laptop. */
    void pictures(String name, int height) throws IOException {
        browser.preferDark(true);
        browser.picture(Path.of("target", name + "-phone.png"), 390, 2 * height);
        browser.preferDark(false);
        browser.picture(Path.of("target", name + ".png"), 1280, height);
        assertFitsALaptop();
    }

    void assertFitsALaptop() {
        assertThat(browser.run("""
                const tops = nav => new Set([...nav.children].map(tab => tab.offsetTop));
                return [
                  ...[...document.querySelectorAll('nav')].filter(nav => tops(nav).size > 1),
                  ...[...document.querySelectorAll('html, .table')].filter(box => box.scrollWidth > box.clientWidth),
                ].map(each => each.innerText);"""))
                .as("rows of tabs that wrap, and boxes that scroll sideways")
                .isEqualTo(List.of());
    }

    /** Closes the dialog after an action, and waits until the view is drawn again. */
    void close() {
        browser.press(Keys.ESCAPE);
        browser.await("#view h2:focus", "");
    }
}
