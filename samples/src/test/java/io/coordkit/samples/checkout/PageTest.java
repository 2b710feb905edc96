package io.coordkit.samples.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.gateway.Gateway;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.LockStore;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.Browser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user follows the tour of the sample on the page. */
@Tag("slow")
@Tag("extended")
class PageTest {
    private static final Duration DRAIN = Duration.ofMinutes(2);
    private static final Path PICTURES = Path.of("target");
    private static final String READY = ":not([aria-disabled])";
    private static final int DESKTOP_WIDTH = 1280;
    private static final int DESKTOP_HEIGHT = 1280;
    private static final int PHONE_WIDTH = 390;
    private static final int PHONE_HEIGHT = 932;

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void page_showsWhatTheTourSays() throws Exception {
        try (Lifetime lifetime = new Lifetime()) {
            DataDirectory data = lifetime.owns(DataDirectory.kept(directory.resolve("data")));
            EmbeddedServices services = lifetime.owns(Launched.services(data, LockStore.REDIS, true));
            Gateway gateway = CheckoutPage.start(
                    services, ProductFile.read(Launched.PRODUCTS, UTF_8), 0, Connection.PLAIN, lifetime);
            Browser browser = lifetime.owns(Browser.start(directory.resolve("profile")));
            String address = "http://127.0.0.1:" + gateway.port() + "/";
            browser.open(address);

            browser.await("#sku", "SKU-050");
            backends(browser, services);
            orderAndRefusal(browser);
            wrongInputAndRejection(browser);
            pausedHolder(browser);

            browser.click("#demo");
            browser.await("#orders li:nth-child(7) .verdict", "Confirmed");
            pressRepeatedly(browser, "#inventory-fault");
            browser.await("#inventory-fault", "Start the inventory");
            browser.await("[data-service=inventory]", "does not answer");
            press(browser, "#buy");
            // After a few failed calls, the order service rejects orders at once. So only the first ones wait.
            browser.await("#orders .verdict", "In progress");
            picture(browser, "page-desktop.png", DESKTOP_WIDTH, DESKTOP_HEIGHT);

            browser.click("#demo");
            press(browser, "#inventory-fault");
            // On a slow machine, the waiting order may be cancelled before the inventory runs again.
            browser.await("#buy" + READY, "Place order");
            browser.clickUntil("#buy", "#answer", "is confirmed");
            browser.await("#orders li:nth-child(1) .verdict", "Confirmed");
            picture(browser, "page-phone.png", PHONE_WIDTH, PHONE_HEIGHT);

            place(browser, "<i>1</i>");
            browser.await("#orders b", "<i>1</i>");

            for (int tab = 0; tab < 5; tab++) {
                browser.openTab(address);
                browser.await("#stream", "Live");
            }
            browser.await("#sku", "SKU-050");
            browser.type("#customer", "");
            browser.clickUntil("#restock", "#answer", "Added 1 of SKU-001");
            pressRepeatedly(browser, "#restock");
            restartWithoutOrders(browser, gateway);

            browser.openTab(services.consoleAddress().orElseThrow());
            browser.await("#tabs", "Transactions");
            browser.click("#tabs [href='#section=transactions']");
            browser.await("#view", "committed");

            Target order = Target.parse("order", services.orderAddress());
            Snapshot stored = new OrderClient(order.channel(lifetime), order.toString()).audit(DRAIN);
            assertThat(Ledger.breaches(stored, Set.of())).isEmpty();
        }
    }

    private static void picture(Browser browser, String name, int width, int height) throws IOException {
        browser.run("scrollTo(0, 0); return true"); // a click may have scrolled the page
        browser.picture(PICTURES.resolve(name), width, height);
    }

    private static void backends(Browser browser, EmbeddedServices services) {
        browser.await("[data-backend=protocol]", "Try-Confirm-Cancel (TCC)");
        browser.await("[data-backend=lockStore]", "Redis");
        browser.await("[data-backend=idGenerators]", "Snowflake IDs for orders, segment IDs for reservations");
        browser.await("[data-backend=database]", "H2");
        assertThat(BackendLines.of(services, Connection.PLAIN))
                .containsExactly(
                        "Protocol:      Try-Confirm-Cancel (TCC)",
                        "Lock store:    Redis",
                        "ID generators: Snowflake IDs for orders, segment IDs for reservations",
                        "Database:      H2");
    }

    private static void orderAndRefusal(Browser browser) {
        browser.type("#quantity", "5000");
        browser.click("#buy");
        browser.await("#orders .name", "5000 × SKU-001");
        browser.await("#orders .word", "refused");
        browser.await("#orders .word", "cancelled");
        assertThat(browser.run("return [...document.querySelectorAll('#orders .rail i')]"
                        + ".map(dot => getComputedStyle(dot, '::after').backgroundColor)"))
                .as("no dot is filled")
                .isEqualTo(Collections.nCopies(4, "rgba(0, 0, 0, 0)"));

        browser.await("#answer", "is cancelled");
        browser.type("#quantity", "1");
        pressRepeatedly(browser, "#buy");
        browser.await("#answer", "is confirmed");
    }

    private static void wrongInputAndRejection(Browser browser) {
        browser.type("#quantity", "2,5");
        assertThat(browser.run("return document.getElementById('quantity').validity.valid"))
                .as("2,5 is a quantity")
                .isEqualTo(false);
        browser.type("#quantity", "1");

        // The moment at which the circuit breaker opens is unknown, so this is its answer to the next order.
        browser.run("""
                const real = fetch;
                window.fetch = async (path, options) => {
                  if (!options.body) {
                    return real(path, options);
                  }
                  window.fetch = real;
                  return Response.json({code: 'UNAVAILABLE', message: 'the request is rejected'}, {status: 503});
                };
                return true""");
        press(browser, "#buy");
        browser.await("#answer.bad", "only once");
        assertThat(browser.text("#answer")).contains("is rejected");
    }

    /** A server without orders takes the place of the gateway. */
    private static void restartWithoutOrders(Browser browser, Gateway gateway) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), gateway.port());
        gateway.close();
        HttpServer empty = HttpServer.create(address, 0, "/api/orders/events", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
        });
        empty.start();
        try {
            browser.await("#no-orders", "No orders yet");
        } finally {
            empty.stop(0);
        }
    }

    private static void press(Browser browser, String button) {
        browser.await(button + READY, "");
        browser.click(button);
    }

    /** Presses again 200, 300 and 400 ms after the answer. Timers keep their order, also on a busy machine. */
    private static void pressRepeatedly(Browser browser, String button) {
        browser.await(button + READY, "");
        browser.run("""
                const button = document.querySelector(arguments[0]);
                const real = fetch;
                const sent = new Set();
                let isAnswered = false;
                window.requests = 0;
                window.fetch = async (path, options) => {
                  if (!options.body || options.body.includes('"demo"')) {
                    return real(path, options);
                  }
                  sent.add(options.body);
                  const response = await real(path, options);
                  const answer = await response.json();
                  if (!isAnswered) {
                    isAnswered = true;
                    [200, 300, 400].forEach(millis => setTimeout(() => button.click(), millis));
                    setTimeout(() => Object.assign(window, {fetch: real, requests: sent.size}), 400);
                  }
                  return {ok: response.ok, json: () => answer};
                };
                button.click();
                return true""", button);
        Patiently.await(
                "the presses", DRAIN, () -> !browser.run("return requests").equals(0L));
        assertThat(browser.run("return requests")).as("requests of %s", button).isEqualTo(1L);
    }

    private static void pausedHolder(Browser browser) {
        browser.await("#holder-fault", "Pause a lock holder");
        pressRepeatedly(browser, "#holder-fault");
        browser.await("#order-token", "no order yet");
        browser.await("#locks", "SKU-001");
        assertThat(browser.run("return [...document.querySelectorAll('table:not([hidden])')]"
                        + ".every(table => table.offsetWidth <= table.parentNode.querySelector('h2').offsetWidth)"))
                .as("the tokens fit into their tables")
                .isEqualTo(true);

        press(browser, "#buy");
        Patiently.await(
                "the token of the order",
                DRAIN,
                () -> browser.text("#order-token").matches("[0-9]+"));
        assertThat(Long.parseLong(browser.text("#order-token")))
                .isGreaterThan(Long.parseLong(browser.text("#paused-token")));

        post(browser, "api/faults", "{\"fault\": \"RESUME_LOCK_HOLDER\"}"); // as another tab would
        browser.await("#note", "sees that it has lost the lock");
        browser.await("#holder-fault", "Pause a lock holder");
    }

    /** Places an order with this number through the gateway of the page. */
    private static void place(Browser browser, String orderNo) {
        post(
                browser,
                "api/orders",
                "{\"orderNo\": \"" + orderNo
                        + "\", \"customer\": \"eve\", \"lines\": [{\"sku\": \"SKU-001\", \"quantity\": 1}]}");
    }

    /** Sends JSON to the gateway of the page, and does not wait for the answer. */
    private static void post(Browser browser, String path, String json) {
        browser.run(
                "fetch(arguments[0], {method: 'POST', headers: {'Content-Type': 'application/json'}, body: arguments[1]});"
                        + " return true",
                path,
                json);
    }
}
