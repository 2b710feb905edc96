package io.coordkit.console.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.console.CoordConsole;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.saga.SagaSection;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.internal.assembly.PartKey;
import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.lock.Hold;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.SettleChoice;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** An operator uses the page in Chromium. */
@Tag("slow")
@Tag("extended")
class ConsolePageTest extends InBrowser {
    private static final Duration FINE = Duration.ZERO;
    private static final String MARKUP = "<img src=x onerror=alert(1)>&#?";

    private final Parcels parcels = new Parcels("parcels");

    @Test
    void operator_retriesAllThatWaitForOneParticipant_andReleasesALock() throws Exception {
        try (Shop shop = new Shop();
                CoordConsole console = CoordConsole.startWithActions(shop.kit, 0)) {
            Hold hold = shop.kit.locks().mutex("nightly-report").acquire(Shop.MAX_WAIT);
            shop.order("order-4711", "inventory");
            shop.order("order-4712", "payment");
            shop.order("order-4715", "inventory");
            browser.open(console.uri().toString());
            browser.await("#states", "3 to resolve");
            browser.await("#states [data-section=locks]", "nothing to resolve");

            click("#attention a", "order-4712");
            browser.await("#detail", "Connection refused");
            pictures("console-detail", 700);

            shop.repaired.add("inventory");
            click("#tabs a", "Transactions");
            browser.await("#rows", "order-4712");
            pictures("console-list", 560);
            browser.type("#filter-participant", "inventory" + Keys.ENTER);
            browser.await("#rows tr:nth-child(2):last-child", "inventory");
            click("#many button", "Retry: all that match");
            browser.await("#question", "2 items");
            browser.press("Ada", Keys.TAB, "inventory is back");
            pictures("console-dialog", 560);
            browser.press(Keys.ENTER);
            browser.await("#progress", "2 of 2 done");
            Patiently.await(
                    "the participant confirms",
                    Shop.MAX_WAIT,
                    () -> shop.kit.tcc().unfinished(10).stream()
                            .map(TxnStatus::gid)
                            .toList()
                            .equals(List.of("order-4712")));

            close();
            click("#tabs a", "Locks");
            click("#rows a", "nightly-report");
            click("[data-action=release-now]", "");
            browser.await("#effect", "fencing tokens");
            browser.press("the job hangs", Keys.ENTER);
            browser.await("#progress", "Done");
            assertThat(shop.kit.locks().admin().list("", 1)).isEmpty();
            hold.close();
        }
    }

    @Test
    void readOnlyConsole_offersNoActions_andKeepsItsTokenInOneTab() throws Exception {
        try (Shop shop = new Shop();
                CoordConsole console = CoordConsole.start(shop.kit, 0)) {
            shop.order("order-1", "inventory");
            browser.open(console.uri() + "&section=transactions&key=order-1");
            browser.await("#mode", "Read-only");
            assertThat(browser.run("return location.hash")).isEqualTo("#section=transactions&key=order-1");
            click("#tabs a", "Transactions");
            browser.await("#rows", "order-1");
            browser.type("#filter-gid", " order-1 " + Keys.ENTER);
            assertThat(browser.run("return location.hash")).isEqualTo("#section=transactions&filter.gid=order-1");
            browser.open("http://" + console.uri().getAuthority());
            browser.await("#attention", "order-1");
            assertThat(texts("#view button")).isEqualTo(List.of());
            assertThat(browser.run("return location.hash + document.cookie + localStorage.length"))
                    .isEqualTo("0");

            browser.openTab("http://" + console.uri().getAuthority());
            browser.await("#notice", "The token is missing");
        }
    }

    @Test
    void namesAndNumbers_stayAsTheyAre_andAChangedItemIsLeftAlone() throws Exception {
        String name = MARKUP + "\u202e\n" + "x".repeat(80);
        String shown = MARKUP + "\\u202e\\u000a";
        parcels.put(name, MARKUP, Long.MAX_VALUE, Duration.ofHours(1));
        open(parcels);
        browser.await("#attention .why", MARKUP);
        click("#attention a", shown);
        browser.await("#detail", "9223372036854775807");
        browser.await("#detail", "1 min 30 s");
        browser.await(".part", shown);
        pictures("console-names", 560);

        parcels.put(name, MARKUP, 2, Duration.ofHours(1));
        drop();
        browser.await("#progress", "Nothing was changed");
        browser.await("#results", shown);
        assertThat(texts("main img, dialog img")).isEqualTo(List.of());
        close();
        drop();
        browser.await("#progress", "Done");
        assertThat(parcels.done).containsExactly(new ActionRequest("drop", name, "v2", "ada", "lost"));
    }

    @Test
    void operator_stopsACall_andSettlesItWithItsResult() throws Exception {
        SagaStep<String, String> charge = SagaStep.outside(
                "charge", KeyGuarantee.repeatsAnswers(Duration.ofDays(1)), Codec.text(), (step, input) -> {
                    throw new IOException("read timed out");
                });
        Saga<String> saga = Saga.named("checkout", 1, Codec.text()).pivot(charge);
        Map<String, String> settings = Map.of("coordkit.sagas.database", "jdbc:h2:mem:settling;WRITE_DELAY=0");
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings))) {
            SagaRun run = kit.sagas().register(saga).start(saga, "order-1", "");
            open(new SagaSection(kit.sagas()::admin));
            click("#tabs a", "Sagas");
            click("#rows a", "order-1");
            actWithoutResult("Stop the call", "to check");

            browser.await("#steps", "action of step 'charge'");
            browser.await("#facts a[href='#runbook=a-saga-needs-attention']", "the runbook");
            click("#view button", "Mark as done and continue");
            browser.press("found at the provider", Keys.TAB, MARKUP);
            pictures("console-settle", 800);
            browser.press(Keys.ENTER);
            browser.await("#progress", "Done");
            close();

            browser.await(".part", "found at the provider");
            assertThat(run.await(Shop.MAX_WAIT).state()).isEqualTo(SagaState.COMPLETED);
            assertThat(run.result(charge)).hasValue(MARKUP);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, Reservations, CONFIRM, confirmed", "true, External branches, CANCEL, cancelled"})
    void operator_settlesTheEndOfABranch_withoutAResult(boolean isExternal, String tab, Operation end, String state)
            throws Exception {
        try (FailingBranch branch = new FailingBranch(isExternal, end)) {
            stop(branch, tab);
            browser.await("#steps", SettleChoice.of(end, true).text());
            browser.await("#steps", SettleChoice.of(end, false).text());
            actWithoutResult("Mark as done and continue", "done by hand");

            browser.await("#detail", state);
            browser.await(".part", "by ada: done by hand");
            assertThat(branch.send(end)).isEqualTo(new BranchReply.Done());
        }
    }

    @Test
    void operator_settlesAnOutsideTry_andItsCancelGetsTheResult() throws Exception {
        try (FailingBranch branch = new FailingBranch(true, Operation.TRY)) {
            stop(branch, "External branches");
            click("#view button", "Mark as done and continue");
            browser.press("found at the provider", Keys.TAB, MARKUP, Keys.ENTER);
            browser.await("#progress", "Done");

            assertThat(branch.send(Operation.CANCEL)).isEqualTo(new BranchReply.Done());
            assertThat(branch.ended).containsExactly("CANCEL " + MARKUP);
        }
    }

    @Test
    void operator_findsTheChildOfABranch_andSettlesALostOne() throws Exception {
        ParticipantType<String, Void> bank = ParticipantType.of("bank", Codec.text());
        ParticipantType<String, Void> card = ParticipantType.of("card", Codec.text());
        BranchEndpoint lost = call -> call.operation() == Operation.TRY
                ? CompletableFuture.completedFuture(new BranchReply.Done())
                : CompletableFuture.failedFuture(new IOException("Connection refused"));
        TccSteps<String, Void> steps =
                TccSteps.of((step, order) -> step.callChild(bank, order), (_, _, _) -> {}, (_, _, _) -> {});
        Map<String, String> ofParent = Map.of(
                "coordkit.tcc.log",
                Servers.shared().h2().createDatabase(Shop.newName()),
                "coordkit.tcc.participants.bank",
                "app:bank");
        Map<String, String> ofRoot = Map.of(
                "coordkit.tcc.log", Servers.shared().h2().createDatabase(Shop.newName()),
                "coordkit.tcc.max-attempts", "2",
                "coordkit.tcc.participants.card", "app:card");
        PartOpener opener = new PartOpener(new PartSettings(new ServiceBuilder(null)
                .addSettings(ofParent, Map.of("bank", lost))
                .build()));
        try (HikariDataSource pool = new HikariDataSource();
                var _ = opener.open(PartKey.TCC)) {
            pool.setJdbcUrl(ofParent.get("coordkit.tcc.log"));
            try (BranchEndpoint parent = (BranchEndpoint) opener.openParticipant(
                            pool, card, steps, Map.of("default", _ -> new CompletableFuture<>()));
                    Coordkit kit = Patiently.open(
                            () -> Coordkit.open(CoordkitConfig.fromMap(ofRoot).withClients(Map.of("card", parent))))) {
                var _ = kit.tcc()
                        .begin("order")
                        .timeout(Shop.MAX_WAIT)
                        .awaitPhase2(Duration.ZERO)
                        .run(tx -> tx.call(card, "atlas"))
                        .orElseThrow();
                Patiently.await(
                        "the mark",
                        Shop.MAX_WAIT,
                        () -> !kit.tcc().admin().needingAttention(1).isEmpty());
                open(Parcels.OWNER, LiveSections.of(LiveParts.of(kit)));
                click("#tabs a", "Transactions");
                click("#rows a", "order");
                browser.await("#recommended", "Start or repair the child 'bank'");
                pictures("console-root", 700);

                click("#recommended a", "Open the branch");
                browser.await("#recommended", "Child 'bank' has not acknowledged");
                assertThat(browser.text("#facts")).containsPattern("Child order/1\\.1\\.\\S+\\s+bank");
                assertThat(texts("#timeline li:has([data-tone=FAILED]) b")).isEqualTo(List.of("bank"));
                click("#others summary", "Other actions");
                pictures("console-parent", 900);
                actWithoutResult("Mark as done", "done by hand");
                browser.await(".part", "done by hand");
            }
        }
    }

    private void stop(FailingBranch branch, String tab) throws IOException {
        open(branch.section());
        click("#tabs a", tab);
        click("#rows a", "order-1/1");
        actWithoutResult("Stop the call", "to check");
        browser.await("#detail", "an operator has stopped its call");
    }

    private void actWithoutResult(String action, String reason) {
        click("#view button", action);
        assertThat(texts("#returned:not([hidden])")).isEqualTo(List.of());
        browser.press(reason, Keys.ENTER);
        browser.await("#progress", "Done");
        close();
    }

    private void drop() {
        click("#view button", "Drop");
        browser.await("#effect", "The parcel never arrives.");
        browser.press(Keys.ENTER); // does nothing without a reason
        browser.press("lost", Keys.ENTER);
    }

    @Test
    void manyRows_arePaged_andActedOnAsTheyWereCounted() throws Exception {
        for (int number = 100; number < 280; number++) {
            parcels.put("p" + number, number < 160 ? "post" : "ship", 1, FINE);
        }
        open(parcels);
        browser.await("#attention", "Nothing needs attention");
        click("#tabs a", "parcels");
        click("#rows a", "Next page");
        browser.await("#rows tr:first-child", "p150");

        browser.run("document.querySelector('#rows input').focus(); return true");
        browser.press(Keys.SPACE, Keys.TAB, Keys.TAB, Keys.SPACE);
        click("#many button", "2 selected");
        browser.press("selected", Keys.ENTER);
        browser.await("#progress", "2 of 2 done");
        assertThat(parcels.done).extracting(ActionRequest::key).containsExactly("p150", "p151");
        close();

        browser.await("#rows tr:first-child", "p152");
        browser.type("#filter-carrier", "ship" + Keys.ENTER);
        browser.await("#rows tr:first-child", "p160");
        click("#many button", "all that match");
        browser.await("#confirm", "120 items");
        parcels.put("p200", "ship", 2, FINE);
        parcels.put("p999", "ship", 1, FINE);
        browser.press("all", Keys.ENTER);
        browser.await("#progress", "119 of 120 done");
        browser.await("#results", "p200 has changed");
        assertThat(parcels.done).hasSize(2 + 119);
    }
}
