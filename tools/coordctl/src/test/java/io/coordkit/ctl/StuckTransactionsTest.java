package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.ctl.TxnShop.awaitState;
import static io.coordkit.ctl.TxnShop.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.txn.TxnState;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator sees the coordinator's states of {@code docs/production/runbook.md}, and does what coordctl prints. */
class StuckTransactionsTest {
    private static final String CONFIRM = "CONFIRM order stock";

    private final String log = Store.H2.create();
    private final TxnShop shop = new TxnShop().with("tcc", log);

    private void decideAndClose() {
        shop.down.add("stock");
        try (Coordkit kit =
                shop.set("tcc.retry-first", "PT1H").set("tcc.retry-max", "PT1H").start()) {
            shop.order(kit, "order");
            await("the first calls", () -> shop.done.contains("CONFIRM order bank") && shop.failed.contains(CONFIRM));
            await(
                    "the note",
                    () -> !kit.tcc().outcome("order").orElseThrow().note().isEmpty());
        }
        shop.down.clear();
    }

    private void assertAStartEndsIt() {
        assertThat(shop.done).doesNotContain(CONFIRM);
        try (Coordkit kit = shop.start()) {
            awaitState(kit.tcc(), "order", TxnState.COMMITTED);
        }
        assertThat(shop.done).contains(CONFIRM);
        assertThat(shop.listed("unfinished")).isEmpty();
    }

    @Test
    void aDecisionWithoutACoordinator() throws SQLException {
        decideAndClose();

        assertThat(shop.listed("unfinished")).containsExactly("order");
        assertThat(shop.listed("attention")).isEmpty();
        assertThat(shop.shown("order", "cause")).contains("its call to 'stock' has failed");
        assertThat(shop.shown("order", "last error")).contains("no answer").doesNotContain("hush");
        assertThat(shop.shown("order", "what to do")).startsWith("Start or repair the participant 'stock'");
        assertThat(shop.shown("order", "branch 2").split("\\. ", -1)).hasSize(2);

        execute(log, "UPDATE coordkit_txn_log SET note = ''"); // as if the coordinator had died before its calls
        assertThat(shop.shown("order", "what to do")).contains("Make sure that one is running");
        assertThat(shop.ctl("txn", "show", "other").expect(ExitCode.NOT_FOUND).err())
                .contains("coordctl in-doubt");
        assertThat(shop.ctl("txn", "show", "order").out()).contains("runbook.md#a-transaction-stays-unfinished");
        assertThat(shop.ctl("txn", "show", "order", "-o", "json").out()).doesNotContain("runbook");
        assertAStartEndsIt();
    }

    @Test
    void aParticipantThatTheCoordinatorDoesNotKnow() {
        decideAndClose();
        shop.registered.remove("stock");
        // These settings shorten the wait for another coordinator.
        shop.set("tcc.lease", "PT2S").set("tcc.retry-first", "PT1S").set("tcc.retry-max", "PT1S");
        try (Coordkit kit = shop.start()) {
            await("the mark", () -> !kit.tcc().admin().needingAttention(1).isEmpty());
        }

        assertThat(shop.listed("attention")).containsExactly("order");
        String advice = shop.shown("order", "what to do");
        assertThat(advice).contains("add it with participant(...)");
        shop.registered.add("stock");
        shop.follow(advice);
        assertAStartEndsIt();
    }

    @Test
    void aParticipantThatIsLostForEver() {
        try (Coordkit kit = shop.start()) {
            shop.stuck(kit, "order", "stock");

            assertThat(shop.listed("attention")).containsExactly("order");
            shop.follow(shop.shown("order", "last resort"));
            awaitState(kit.tcc(), "order", TxnState.COMMITTED);
            assertThat(shop.listed("attention")).isEmpty();
            assertThat(shop.done).containsExactly("CONFIRM order bank");
        }
    }

    /** No later version exists, so only the advice for a damaged entry can be followed. */
    @ParameterizedTest
    @CsvSource({"format = 99, attention", "branches = X'ff', unfinished"})
    void anUnreadableEntry_isKept_untilItCanBeRead(String change, String list) throws SQLException {
        decideAndClose();
        execute(
                log,
                "CREATE TABLE saved AS SELECT * FROM coordkit_txn_log WHERE gid = 'order'",
                "UPDATE coordkit_txn_log SET " + change + " WHERE gid = 'order'");

        assertThat(shop.listed(list)).containsExactly("order");
        assertThat(shop.shown("order", "what to do")).contains("the version that wrote it", "restore its row");
        shop.ctl("txn", "force", "order", "--commit", "--reason=x").expect(ExitCode.FAILED);
        execute(log, "MERGE INTO coordkit_txn_log KEY (gid) SELECT * FROM saved");
        assertAStartEndsIt();
    }
}
