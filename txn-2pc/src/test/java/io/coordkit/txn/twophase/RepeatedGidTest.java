package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction runs again with the same global ID. */
class RepeatedGidTest {
    private final TestShop shop = new TestShop(TestShop.Kind.H2);

    @AfterEach
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestsBesideADatabase_areCompared(boolean onePhase) throws Exception {
        BranchEndpoint willing = call -> CompletableFuture.completedStage(new BranchReply.Done());
        TwoPhase coordinator = shop.open(
                shop.builder(XaDatabase.of("shop", shop.source()), onePhase).participant("sale", willing));
        Outcome<String> first =
                run(coordinator, "one", tx -> write(tx, insert("a")) + tx.enlist(raw("sale"), new byte[1]));
        run(coordinator, "two", tx -> write(tx, insert("b")));

        assertThat(run(coordinator, "one", tx -> tx.enlist(raw("sale"), new byte[1]) + write(tx, insert("c"))))
                .isEqualTo(first);
        for (String gid : List.of("one", "two")) {
            assertOtherWork(
                    () -> run(coordinator, gid, tx -> write(tx, insert(gid)) + tx.enlist(raw("sale"), new byte[2])),
                    "other requests to participant 'sale'");
        }
    }

    @Test
    void outcomeTableWithoutTheColumnForValues_failsOnlyRetries_untilItsScriptIsApplied() throws Exception {
        shop.coordinator(shop.source(), true).close();
        shop.execute("ALTER TABLE coordkit_xa_outcome DROP COLUMN run_value");
        try (TwoPhase before = shop.coordinator(shop.source(), true)) {
            assertThat(order(before, "one", "a")).isEqualTo("a");
            assertThatThrownBy(() -> order(before, "one", "b")).isInstanceOf(AlreadyCommittedException.class);
        }

        shop.execute("RUNSCRIPT FROM 'classpath:/io/coordkit/txn/twophase/tables/h2/R__coordkit_txn_twophase_003.sql'");
        TwoPhase after = shop.coordinator(shop.source(), true);

        assertThat(List.of(order(after, "one", "c"), order(after, "two", "d"), order(after, "two", "e")))
                .containsExactly("c", "d", "d");
        assertThat(shop.items()).containsExactly("a", "d");
    }

    private static String order(TwoPhase coordinator, String gid, String item) throws InterruptedException {
        return run(coordinator, gid, tx -> {
                    write(tx, insert(item));
                    return item;
                })
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBodyThatFails_getsTheEarlierOutcome_andOtherwiseItsFailure(boolean onePhase) throws Exception {
        TwoPhase coordinator = shop.coordinator(shop.source(), onePhase);
        Outcome<String> first = run(coordinator, "one", tx -> write(tx, insert("a")));

        assertThat(run(coordinator, "one", tx -> write(tx, insert("b"), insert("a"))))
                .isEqualTo(first);
        Outcome<String> unchecked = run(
                coordinator,
                "one",
                tx -> XaDatabase.jdbi(tx, "shop").withHandle(db -> "rows: " + db.execute(insert("a"))));
        assertThat(unchecked).isEqualTo(first);

        assertThatThrownBy(() -> run(coordinator, "two", tx -> write(tx, insert("a"))))
                .isInstanceOf(TxnException.class);
        coordinator.resolve("two");
        assertThat(run(coordinator, "two", tx -> write(tx, insert("a")))).isInstanceOf(Outcome.Aborted.class);
        assertThat(shop.items()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runOnce_runsNoBodyAfterTheCommit_andIsRefusedInsideABody(boolean onePhase) throws Exception {
        TwoPhase coordinator = shop.coordinator(shop.source(), onePhase);
        TxnService.Run never = () -> fail("the work has run");

        Outcome<Void> first = coordinator.runOnce(
                "one",
                MAX_WAIT,
                () -> run(coordinator, "one", tx -> {
                    for (String gid : List.of("one", "two")) {
                        assertThatThrownBy(() -> coordinator.runOnce(gid, MAX_WAIT, never))
                                .isInstanceOf(IllegalStateException.class);
                    }
                    return write(tx, insert("a"));
                }));

        assertThat(first).isInstanceOf(Outcome.Committed.class).isEqualTo(coordinator.runOnce("one", MAX_WAIT, never));
        assertThat(shop.items()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGidThatTccHasCommitted_isNotReportedAsCommitted(boolean onePhase) throws Exception {
        TwoPhase coordinator = shop.coordinator(shop.source(), onePhase);
        Instant deadline = shop.log().now().plus(MAX_WAIT);
        shop.log()
                .decide(
                        new TxnProposal("one", Decision.COMMIT, deadline, "gone/1", List.of()),
                        TxnFacts.NONE.ofKind("tcc"));
        shop.log().finish(List.of("one"));

        assertOtherWork(() -> run(coordinator, "one", tx -> write(tx, insert("a"))), "'tcc'");
        assertOtherWork(() -> run(coordinator, "one", tx -> write(tx, insert("a"), insert("a"))), "'tcc'");
        assertOtherWork(
                () -> coordinator.begin("one").run(tx -> "only own writes", (connection, value) -> {}), "'tcc'");
        assertOtherWork(() -> coordinator.runOnce("one", MAX_WAIT, () -> fail("the work has run")), "'tcc'");
        coordinator.resolve("one"); // with one phase, the database now has an outcome too
        assertOtherWork(() -> run(coordinator, "one", tx -> write(tx, insert("a"))), "'tcc'");

        assertThat(shop.items()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGidThatOtherParticipantsHaveCommitted_isNotReportedAsCommitted(boolean onePhase) throws Exception {
        BranchEndpoint willing = call -> CompletableFuture.completedStage(new BranchReply.Done());
        TwoPhase coordinator = shop.open(shop.builder(XaDatabase.of("shop", shop.source()), onePhase)
                .participant("sale", willing)
                .participant("refund", willing));
        run(coordinator, "one", tx -> tx.enlist(raw("sale"), new byte[0])).orElseThrow();
        run(coordinator, "two", tx -> write(tx, insert("a"))).orElseThrow();

        assertOtherWork(() -> run(coordinator, "one", tx -> write(tx, insert("b"))), "[sale] instead of [shop]");
        assertOtherWork(() -> run(coordinator, "one", tx -> write(tx, insert("a"))), "[sale] instead of [shop]");
        assertOtherWork(
                () -> coordinator.begin("one").threePhase().run(tx -> tx.enlist(raw("refund"), new byte[0])),
                "[refund]");
        assertOtherWork(
                () -> run(coordinator, "two", tx -> {
                    tx.enlist(raw("refund"), new byte[0]);
                    throw new SQLException("failed");
                }),
                "[refund]");
        TxnService.Run overtaken = () -> {
            run(coordinator, "three", tx -> tx.enlist(raw("sale"), new byte[0])).orElseThrow();
            return run(coordinator, "three", tx -> write(tx, insert("c")));
        };
        assertOtherWork(() -> coordinator.runOnce("three", MAX_WAIT, overtaken), "[sale] instead of [shop]");

        assertThat(shop.items()).containsExactly("a");
    }

    private static void assertOtherWork(ThrowingCallable run, String difference) {
        assertThatThrownBy(run)
                .isInstanceOf(ReusedGidException.class)
                .hasMessageContainingAll(difference, "a gid of its own");
    }
}
