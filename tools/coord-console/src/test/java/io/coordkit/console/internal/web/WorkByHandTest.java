package io.coordkit.console.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.console.CoordConsole;
import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.outbox.MessageSection;
import io.coordkit.console.internal.saga.SagaSection;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.internal.SettleChoice;
import io.coordkit.txn.saga.SqlSagas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** An operator follows the page of an item in Chromium. The business tables show whether that was right. */
@Tag("slow")
@Tag("extended")
class WorkByHandTest extends ByVisibleWords {
    private static final String MISTYPED = "{\"id\": \"ch_1\", \"amount\": 19990}";
    private static final String RECEIPT = "{\"id\": \"ch_1\", \"cents\": 19990}";

    private Hotel hotel;
    private @Nullable CoordConsole console;

    @BeforeEach
    void openHotel() {
        hotel = new Hotel();
    }

    @AfterEach
    void closeHotel() {
        if (console != null) {
            console.close();
        }
        if (hotel != null) {
            hotel.close();
        }
    }

    private void openItem(String id) throws IOException {
        ApplicationIdentity identity = ApplicationIdentity.ofRunning("hotel", hotel.kit::openStores);
        open(identity, LiveSections.of(LiveParts.of(hotel.kit)), true);
        choose(id);
        see("Details");
    }

    @Test
    void confirmByHand_sellsOneRoom() throws Exception {
        hotel.book();
        openItem("booking-1");
        see("Participant 'rooms' has not acknowledged the decision.");
        see("violates check constraint \"rate_is_known\"");
        see("Branch 2 (rooms) is open, and will still confirm itself");
        see("\"guest\" : \"guest-17\"");
        assertThat(offered()).containsExactly("Retry");
        pictures("item-transaction", 1_000);

        choose("Open the branch");
        see("stop it before any work by hand");
        assertThat(offered()).containsExactly("Stop the call");
        act("Stop the call");
        see("Compare your data with what the confirm should have done");
        see("\"room\" : \"single\"");
        assertThat(offered()).containsExactly("Mark as done and continue", "Run it again", "Resume");
        see(SettleChoice.CONFIRM_DONE.text());
        see(SettleChoice.CONFIRM_AGAIN.text());
        pictures("item-branch", 1_000);
        hotel.run("UPDATE rooms SET held = held - 1, sold = sold + 1");
        hotel.repair();
        act("Mark as done and continue");
        choose("Open the transaction");
        see("All branches have ended");
        act("Retry");
        lookAgainUntil("The transaction is committed.");
        assertThat(offered()).isEmpty();
        assertThat(hotel.rooms()).isEqualTo("0 held, 1 sold");
    }

    @Test
    void runbook_opensAtTheEntryOfTheItem() throws Exception {
        var _ = hotel.travel();
        openItem("trip-1");
        assertThat(browser.text("#facts")).contains("Started").doesNotContain("Age", "docs/");

        choose("the runbook");
        browser.await("#runbook :focus", "A saga needs attention");
        choose("Sending a signal manually");
        browser.await("#runbook :focus", "Sending a signal manually");

        assertThat(page()).doesNotContain("](", "**", "`", "|---", "<a ");
        assertThat(SettleChoice.values())
                .allSatisfy(choice ->
                        assertThat(page()).contains(choice.label() + "\t" + choice.flag() + "\t" + choice.text()));
        browser.run("location.hash = 'runbook=resolving-a-branch-manually'; return true");
        browser.await("#runbook :focus", "Resolving a branch manually");
        assertThat(texts("#runbook li > pre")).asString().contains("coordctl outside stop");
        pictures("runbook", 1_200);

        browser.run("location.hash = 'runbook=an-outside-branch-needs-attention'; return true");
        browser.await("#runbook :focus", "An external branch needs attention");
    }

    @Test
    void message_showsThoseThatWaitBehindIt() throws Exception {
        List<String> ids = new ArrayList<>();
        for (String key : List.of("ada", "ada", "bob", "ada")) {
            ids.add(hotel.kit
                    .outbox()
                    .inTransaction(connection -> hotel.kit.outbox().send(connection, "mail", key, new byte[1])));
        }
        open(new MessageSection(hotel.kit.outbox()::admin));
        choose("Messages");
        choose(ids.get(0));
        see("Details");

        assertThat(page())
                .contains("2 later messages wait", ids.get(1), ids.get(3))
                .doesNotContain(ids.get(2));
        pictures("item-message-behind", 900);
    }

    @Test
    void recommendedRetry_sellsOneRoom() throws Exception {
        hotel.book();
        openItem("booking-1");
        hotel.repair();
        act("Retry");
        lookAgainUntil("The transaction is committed.");
        assertThat(hotel.rooms()).isEqualTo("0 held, 1 sold");
    }

    @Test
    void lostSignal_isSentByHand_andTheLateWebhookIsARepeat() throws Exception {
        var _ = hotel.awaitPayment("stay-1");
        open(Parcels.OWNER, LiveSections.of(LiveParts.of(hotel.kit)), false);
        see("Nothing needs attention.");
        choose("Sagas");
        see("stay-1");
        assertThat(page()).containsPattern("waiting\\s+paid\\s.*\\ssignal\\s+in \\d+ min");
        pictures("list-waiting", 500);
        choose("stay-1");
        see("The saga waits for the signal 'paid' until the timeout at 2");
        assertThat(offered()).containsExactly("Send the signal", "Cancel the saga");
        choose("Other actions");
        pictures("item-waiting", 1_000);

        begin("Send the signal");
        see("must then compare the two");
        see("Expected: JSON with the properties id (text), cents");
        choose("Send the signal");
        see("The signal needs a value");
        enter("The signal's value", MISTYPED);
        choose("Send the signal");
        see("The signal's value is refused");
        pictures("item-signal-refused", 900);
        enter("The signal's value", RECEIPT);
        finish("Send the signal");
        lookAgainUntil("The saga sleeps at step 'until-arrival' until 2");
        assertThat(offered()).isEmpty();
        assertThat(page()).contains("ticket 4711").doesNotContain("ch_1");
        assertThat(hotel.kit.sagas().signal("stay-1", Hotel.PAID, new Hotel.Receipt("ch_1", 19_990)))
                .isEqualTo(SignalOutcome.REPEATED);
        assertThat(hotel.payments()).isEqualTo("19990");
        assertThat(hotel.rooms()).isEqualTo("0 held, 1 sold");
    }

    @Test
    void mistypedResult_isRefusedInTheDialog_andTheRightOneIsRefunded() throws Exception {
        var _ = hotel.travel();
        openItem("trip-1");
        see("step 'pay' has failed.");
        see("status 500");
        see("\"nights\" : 2");
        assertThat(page()).doesNotContain("stopped");
        assertThat(offered()).containsExactly("Retry", "Stop the call", "Cancel the saga");
        pictures("item-saga-failed", 1_000);
        act("Stop the call");
        see(SettleChoice.ACTION_DONE.text());
        see(SettleChoice.ACTION_AGAIN.text());
        see("for key ");
        assertThat(offered())
                .startsWith("Mark as done and continue", "Run it again")
                .doesNotContain("Stop the call", "Retry");
        pictures("item-saga", 1_170);

        hotel.run("INSERT INTO payments VALUES (19990)");
        begin("Mark as done and continue");
        see("Expected: JSON with the properties id (text), cents");
        enter("The call's result", MISTYPED);
        choose("Mark as done and continue");
        see("Nothing was changed.");
        see("The result is refused");
        pictures("item-refused", 800);
        enter("The call's result", RECEIPT);
        finish("Mark as done and continue");
        lookAgainUntil("The saga is compensated.");
        see("Result of pay");
        pictures("item-saga-compensated", 1_000);
        assertThat(hotel.payments()).isEqualTo("19990, -19990");
        assertThat(hotel.rooms()).isEqualTo("0 held, 0 sold");
    }

    @Test
    void mistypedResult_inAToolWithoutTheCodec_needsAttentionAgain() throws Exception {
        var _ = hotel.travel();
        try (SagaAdmin detached = SqlSagas.builder(hotel.pool).openAdmin()) {
            open(new SagaSection(() -> detached));
            choose("trip-1");
            see("The data is hidden");
            assertThat(page()).doesNotContain("single");
            act("Stop the call");
            hotel.run("INSERT INTO payments VALUES (19990)");
            begin("Mark as done and continue");
            see("The application validates it");
            enter("The call's result", MISTYPED);
            finish("Mark as done and continue");
            lookAgainUntil("Expected: JSON with the properties id (text), cents");
            assertThat(hotel.payments()).isEqualTo("19990");

            begin("Mark as done and continue");
            enter("The call's result", RECEIPT);
            finish("Mark as done and continue");
            lookAgainUntil("The saga is compensated.");
        }
        assertThat(hotel.payments()).isEqualTo("19990, -19990");
    }

    @Test
    void refundByHand_isNotRepeated() throws Exception {
        hotel.repair();
        hotel.refundsFail = true;
        var _ = hotel.travel();
        openItem("trip-1");
        act("Stop the call");
        see(SettleChoice.COMPENSATION_DONE.text());
        see(SettleChoice.COMPENSATION_AGAIN.text());
        assertThat(page()).containsPattern("issue\\s+refused").doesNotContain("no effect");
        pictures("item-compensation", 1_200);
        hotel.run("INSERT INTO payments VALUES (-19990)");
        hotel.refundsFail = false;

        begin(SettleChoice.COMPENSATION_DONE.label());
        see(SettleChoice.COMPENSATION_DONE.text());
        choose(SettleChoice.COMPENSATION_DONE.label());
        see("is settled. " + SettleChoice.COMPENSATION_DONE.next());
        close();

        lookAgainUntil("The saga is compensated.");
        assertThat(hotel.payments()).isEqualTo("19990, -19990");
    }

    @Test
    void callWithoutEffect_isMadeOnceMore() throws Exception {
        var _ = hotel.travel();
        openItem("trip-1");
        act("Stop the call");
        hotel.repair();
        act("Run it again");
        lookAgainUntil("The saga is compensated.");
        assertThat(hotel.payments()).isEqualTo("19990, -19990");
    }

    @Test
    void skippedMessage_isNeverDelivered_andItsBytesCanBeDownloaded(@TempDir Path folder) throws Exception {
        byte[] bytes = {8, 1, 0, -1};
        String id = hotel.kit
                .outbox()
                .inTransaction(connection -> hotel.kit
                        .outbox()
                        .withHeaders(Map.of("subject", "<img src=x>"))
                        .send(connection, "mail", "ada", bytes));
        Patiently.await(
                "the failure",
                Shop.MAX_WAIT,
                () -> hotel.kit
                        .outbox()
                        .admin()
                        .show(id)
                        .filter(message -> message.failures() > 0 && !message.isBeingDelivered())
                        .isPresent());
        console = CoordConsole.startWithActions(hotel.kit, 0).showData();
        browser.open(console.uri().toString());
        choose(id);
        see("<img src=x>");
        assertThat(texts("main img")).isEqualTo(List.of());
        choose("With coordctl");
        browser.press(Keys.TAB); // a script's click would not be allowed to copy
        assertThat(browser.run("return document.activeElement.innerText")).isEqualTo("Copy");
        browser.press(Keys.ENTER);
        see("Copied");
        assertThat(browser.run("return getSelection().toString()")).isEqualTo("coordctl message retry " + id);
        choose("Other actions");
        see("Do its work by hand only afterwards");
        pictures("item-message", 900);
        act("Skip");
        see("4 bytes, no text");
        browser.downloadTo(folder);
        choose("Download");
        Path file = folder.resolve(id + "-message.bin");
        Patiently.await(
                "the download",
                Shop.MAX_WAIT,
                () -> Files.exists(file) && file.toFile().length() > 0);
        assertThat(file).hasBinaryContent(bytes);

        hotel.repair();
        hotel.kit.outbox().inTransaction(connection -> hotel.kit.outbox().send(connection, "mail", "ada", bytes));
        hotel.kit.awaitIdle(Shop.MAX_WAIT);
        assertThat(hotel.read("SELECT COUNT(*) FROM mails")).isEqualTo("1");
    }

    @Test
    void endByForce_namesTheBranchesThatCanStillConfirmThemselves() throws Exception {
        try (Shop shop = new Shop();
                CoordConsole own = CoordConsole.startWithActions(shop.kit, 0)) {
            shop.order("order-1", "inventory");
            browser.open(own.uri().toString());
            choose("order-1");
            see("coordctl reservation show order-1/2");
            assertThat(page()).doesNotContain("End as committed");
            choose("Other actions");
            begin("End as committed");
            see("still confirm themselves if their participants ever run again: branch 2 (inventory)");
            pictures("item-force", 800);
            finish("End as committed");
            see("an operator has ended it by force");
            see("coordctl reservation show order-1/2");
        }
    }
}
