package io.coordkit.txn.tcc.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.Codec;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.Tcc.TccBody;
import io.coordkit.txn.Tcc.TccCall;
import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.TccCoordinator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Retries of a committed gid. Rules T41, T50 and T54 have the usual cases. */
class RetryTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final String GID = "cart-17";
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private final RuntimeException emptyCart = new IllegalStateException("the cart is empty");
    private final TccBody<String> failing = tx -> {
        throw emptyCart;
    };

    private final JdbcConnectionPool pool =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "", "");
    private final Tcc tcc = open();

    private Tcc open() {
        return TccCoordinator.builder()
                .log(SqlTxnLog.using(pool))
                .lease(MAX_WAIT)
                .participant("stock", call -> CompletableFuture.completedFuture(new BranchReply.Done()))
                .open();
    }

    @AfterEach
    void close() {
        tcc.close();
        pool.dispose();
    }

    private TccCall begin() {
        return tcc.begin(GID).timeout(MAX_WAIT);
    }

    private static <T> TccBody<T> order(T value, String... requests) {
        return tx -> {
            List.of(requests).forEach(request -> tx.enlist(STOCK, request));
            return value;
        };
    }

    @SuppressWarnings("NullAway") // null is the only value of Void
    private static Void withoutValue(TccTransaction tx) {
        tx.enlist(STOCK, "book");
        return null;
    }

    private static void assertDuplicate(Outcome<?> outcome, Object value) {
        assertThat(outcome).isEqualTo(new Outcome.Committed<>(GID, value));
        assertThat(((Outcome.Committed<?>) outcome).isDuplicate()).isTrue();
    }

    private void execute(String sql) {
        Jdbi.create(pool).useHandle(db -> db.execute(sql));
    }

    @Test
    void commitWithLocalWork_storesTheValue() throws Exception {
        begin().run(order(1L), (connection, id) -> {});

        assertDuplicate(begin().run(order(2L), (connection, id) -> {}), 1L);
    }

    @Test
    void valueThatIsNotStored_needsRunOrLoad() throws Exception {
        begin().run(order(new Object(), "book")).orElseThrow();

        assertThatThrownBy(() -> begin().run(order(new Object(), "book")))
                .isInstanceOf(AlreadyCommittedException.class);
        assertDuplicate(begin().runOrLoad(failing, () -> "loaded"), "loaded");
    }

    @Test
    void requestWithAFreshId_needsRunOrLoad() throws Exception {
        begin().run(order("first", "book for order 1"));

        assertThatThrownBy(() -> begin().run(order("second", "book for order 2")))
                .isInstanceOf(ReusedGidException.class)
                .hasMessageContainingAll(GID, "'stock'", "runOrLoad");
        assertDuplicate(begin().runOrLoad(order("second", "book for order 2"), () -> "loaded"), "loaded");
    }

    @Test
    void runOnce_thatAnotherRunOvertakes_acceptsItsRequestsAndItsValue() throws Exception {
        for (String request : List.of("book", "book at another time")) {
            String gid = request.replace(' ', '-');
            Outcome<Void> outcome = tcc.runOnce(gid, MAX_WAIT, () -> {
                tcc.begin(gid).timeout(MAX_WAIT).run(order(new Object(), "book"));
                return tcc.begin(gid).timeout(MAX_WAIT).run(order(new Object(), request));
            });

            assertThat(((Outcome.Committed<Void>) outcome).isDuplicate()).isTrue();
        }
    }

    @Test
    void sameRequestsInAnotherOrder_match() throws Exception {
        begin().run(order("first", "book", "lamp"));

        assertDuplicate(begin().run(order("second", "lamp", "book")), "first");
    }

    @Test
    void requestWhoseClassHasGainedAProperty_matches() throws Exception {
        Codec<String> withNote = Codec.of(
                sku -> Codec.text().write(sku + ",note="),
                bytes -> Codec.text().read(bytes).replace(",note=", ""));
        begin().run(order("first", "book"));

        assertDuplicate(begin().run(tx -> tx.enlist(ParticipantType.of("stock", withNote), "book")), "first");
    }

    @Test
    void bodyThatFailsAfterAnotherRequest_isNoRetry() throws Exception {
        begin().run(order("first", "book"));

        assertThatThrownBy(() -> begin().run(tx -> tx.enlist(STOCK, "lamp") + failing.run(tx)))
                .isInstanceOf(ReusedGidException.class)
                .hasCause(emptyCart);
    }

    @Test
    void commitWithoutAStoredValue_leavesTheRetryItsOwn() throws Exception {
        begin().run(order("first", "book"));
        execute("UPDATE coordkit_txn_log SET run_value = NULL, coordinator = 'release-8/1'");

        assertDuplicate(begin().run(order("second", "book")), "second");
        assertThat(begin().run(failing)).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void listThatLocalWorkCanChange_isNotReturnedByARetry() throws Exception {
        LocalWork<List<Integer>> addKey = (connection, keys) -> keys.add(1);
        begin().run(tx -> new ArrayList<>(), addKey);
        tcc.begin("fixed").timeout(MAX_WAIT).run(tx -> List.of(1), (connection, keys) -> {});

        assertThatThrownBy(() -> begin().run(tx -> new ArrayList<>(), addKey))
                .isInstanceOf(AlreadyCommittedException.class);
        assertThat(tcc.begin("fixed")
                        .timeout(MAX_WAIT)
                        .run(tx -> List.of(1), (connection, keys) -> {})
                        .orElseThrow())
                .containsExactly(1);
    }

    @Test
    void duplicates_waitForTheConfirmOfTheFirstRun() throws Exception {
        for (boolean once : List.of(false, true)) {
            String gid = "slow-" + once;
            CompletableFuture<BranchReply> confirm = new CompletableFuture<>();
            try (Tcc first = TccCoordinator.builder()
                    .log(SqlTxnLog.using(pool))
                    .lease(MAX_WAIT)
                    .participant(
                            "stock",
                            call -> call.operation() == Operation.CONFIRM
                                    ? confirm
                                    : CompletableFuture.completedFuture(new BranchReply.Done()))
                    .open()) {
                first.begin(gid).timeout(MAX_WAIT).awaitPhase2(Duration.ZERO).run(order("first", "book"));
                TxnService.Run again = () -> tcc.begin(gid).timeout(MAX_WAIT).run(order("first", "book"));
                var _ = confirm.completeOnTimeout(new BranchReply.Done(), 200, TimeUnit.MILLISECONDS);

                assertThat(once ? tcc.runOnce(gid, MAX_WAIT, again) : again.run())
                        .isInstanceOf(Outcome.Committed.class);

                assertThat(confirm).isDone();
            }
        }
    }

    @Test
    void logWithoutTheColumnForValues_failsOnlyARetryWithAValue() throws Exception {
        begin().run(order("first", "book"));
        execute("ALTER TABLE coordkit_txn_log DROP COLUMN run_value");

        try (Tcc without = open()) {
            assertThatThrownBy(() -> without.begin(GID).timeout(MAX_WAIT).run(order("second", "book")))
                    .isInstanceOf(AlreadyCommittedException.class);
            assertThat(without.begin(GID).timeout(MAX_WAIT).run(RetryTest::withoutValue))
                    .isInstanceOf(Outcome.Committed.class);
        }
    }

    @Test
    void failedBody_isNotReported_whileTheLogCannotTellOfAnEarlierCommit() {
        execute("ALTER TABLE coordkit_txn_log RENAME TO elsewhere");

        assertThatThrownBy(() -> begin().run(failing))
                .isInstanceOf(LogUnavailableException.class)
                .hasSuppressedException(emptyCart);
    }
}
