package io.coordkit.console.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import io.coordkit.console.CoordConsole;
import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.lock.Hold;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The overview, the tabs, and a proxy in front of them, in Chromium. */
@Tag("extended")
class OverviewPageTest extends InBrowser {
    @Test
    void attention_isOldestFirst_andStoresThatAreDownHideNothing() throws Exception {
        Parcels parcels = new Parcels("parcels");
        Parcels letters = new Parcels("letters");
        Parcels down = new Parcels("down");
        Parcels hanging = new Parcels("hanging");
        parcels.put("middle", "post", 1, Duration.ofHours(2));
        letters.put("new", "ship", 1, Duration.ofMinutes(30));
        letters.put("also old", "post", 1, Duration.ofDays(2));
        letters.put("old", "post", 1, Duration.ofDays(3));
        down.before = () -> {
            throw new BackendUnreachableException("Connection refused", new IOException());
        };
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        hanging.before = end::join;
        try {
            open(hanging, down, parcels, letters);
            browser.await("#attention li:nth-child(3)", "new");
            assertThat(texts("#attention .quiet a")).isEqualTo(List.of("old", "middle", "new"));
            assertThat(texts("#attention .count")).isEqualTo(List.of("2", "1", "1"));
            browser.await("#attention .age", "3 d");
            browser.await("[data-section=down]", "Connection refused");
        } finally {
            end.complete(true);
        }
    }

    @Test
    void overview_withoutAReadableStore_promisesNothing() throws Exception {
        Parcels down = new Parcels("down");
        down.before = () -> {
            throw new BackendUnreachableException("Connection refused", new IOException());
        };
        open(down);
        browser.await("#attention [data-state=down]", "");
        assertThat(browser.text("#attention")).contains("No store can be read").doesNotContain("nothing");
    }

    @Test
    void overview_namesTheApplicationAndItsStores_andLeadsToTheItemsOfEachCause() throws Exception {
        try (Shop shop = new Shop(Servers.shared().postgreSql().createDatabase("shop"));
                FailingBranch local = new FailingBranch(false, Operation.CONFIRM);
                FailingBranch outside = new FailingBranch(true, Operation.CONFIRM)) {
            shop.order("order-4711", "inventory");
            new Copies(shop.database, 211).ofTransaction("order-4711");
            shop.checkout("order-4712", "ship");
            new Copies(shop.database, 1_199).ofMessage(shop.message("mail", "ada"));
            shop.message("sms", "ada");
            List<Section> sections = new ArrayList<>(LiveSections.of(LiveParts.of(shop.kit)));
            sections.addAll(1, List.of(local.section(), outside.section()));
            open(ApplicationIdentity.ofRunning("web-shop", shop.kit::openStores), sections);

            browser.await("#tabs a:first-child .badge[data-state=trouble]", "1,414");
            browser.await("h1", "web-shop");
            browser.await("#stores", "public.coordkit_outbox");
            assertThat(browser.text("#stores"))
                    .contains(shop.database.split("\\?", 2)[0])
                    .doesNotContain("password");
            assertThat(texts("#attention .count")).isEqualTo(List.of("1,200", "212", "1", "1"));
            browser.await("#attention li:first-child .age", "min ago");
            browser.await("#attention li:last-child", "The delivery to 'sms' has failed");
            pictures("console", 800);

            click("#attention a", "step 'ship' has failed");
            browser.await("#rows", "failed");
            pictures("console-cause", 500);
            click("#rows a", "order-4712");
            browser.await("#timeline", "failed");
            assertThat(browser.text("#view")).doesNotContain("running", "stopped");

            String longName = "x".repeat(64);
            Saga<String> wide = Saga.named(longName, 1, Codec.text())
                    .then(SagaStep.<String>local(longName, (step, input) -> {
                        throw new IOException("out of order");
                    }));
            var _ = shop.kit.sagas().register(wide).start(wide, longName, "");
            shop.kit
                    .outbox()
                    .inTransaction(
                            connection -> shop.kit.outbox().send(connection, longName, "k".repeat(200), new byte[1]));
            Hold hold = shop.kit.locks().mutex(longName).acquire(Shop.MAX_WAIT);
            for (Section section : sections) {
                browser.run("location.hash = 'section=' + arguments[0]; return true", section.name());
                browser.await("#view:has(.pages) h2", JsonViews.heading(section));
                assertFitsALaptop();
            }
            hold.close();
            click("#tabs a", "Messages");
            click("#related a", "Backlog");
            browser.await("#rows", "1200");
            pictures("console-backlog", 500);
        }
    }

    @Test
    void transactionWithSeveralCauses_countsOnce() throws Exception {
        try (Shop shop = new Shop();
                FailingBranch branch = new FailingBranch(true, Operation.CONFIRM)) {
            shop.order("order-1", "inventory");
            shop.order("order-2", "inventory");
            var _ = branch.section().act(new ActionRequest("stop", "order-1/1", "", "ada", "to check"));
            open(LiveSections.of(LiveParts.of(shop.kit)).get(0), branch.section());

            browser.await("#states [data-state=trouble]", "to resolve");
            assertThat(texts("#tabs .badge")).isEqualTo(List.of("2", "2"));
            assertThat(texts("#attention .count")).isEqualTo(List.of("2", "1"));
            browser.await("#attention", "2 in all");
            pictures("console-causes", 500);
        }
    }

    /** Over plain HTTP to a name other than localhost, the browser sends no Sec-Fetch-Site. */
    @Test
    void operator_retriesOneCause_behindNginxWithALogin(@TempDir Path folder) throws Exception {
        try (Shop shop = new Shop();
                CoordConsole console = CoordConsole.startWithActions(shop.kit, 0);
                Nginx nginx = Nginx.start(folder, console.uri().getPort())) {
            String mail = shop.message("mail", "ada");
            String sms = shop.message("sms", "ada");
            String page = "ops.test:" + nginx.port() + "/coordkit/";
            browser.open("http://ada:secret@" + page);
            browser.await("#notice", "The token is missing");
            browser.open("http://ada:secret@" + page + "#" + console.uri().getFragment());
            browser.await("#stores", "jdbc:h2:mem:");

            shop.repaired.addAll(List.of("mail", "sms"));
            browser.await("#attention li:last-child", "'sms'");
            click("#attention li:last-child button", "Retry");
            browser.await("#items", sms);
            browser.press("Ada", Keys.TAB, "the gateway is back", Keys.ENTER);
            browser.await("#progress", "Done");
            Patiently.await(
                    "the delivery",
                    Shop.MAX_WAIT,
                    () -> shop.kit.outbox().admin().show(sms).isEmpty());

            browser.open("http://" + page + "#section=messages&key=" + sms);
            browser.await("#detail", "no such item");
            assertThat(texts("#detail .failure")).isEqualTo(List.of());
            browser.await("#detail", "was delivered");

            browser.open("http://" + page);
            browser.await("#attention li:only-child", mail);
        }
    }
}
