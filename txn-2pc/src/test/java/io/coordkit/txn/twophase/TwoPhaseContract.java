package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.server.Deadlock;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.XAConnection;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Two-phase commit on two databases of one kind: the rules X1 to X19, X44, X45, X49, X51, X52, X54, X55, X57,
 * X58 and X61 to X65 of docs/contributors/contract.md.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
@Timeout(120)
abstract class TwoPhaseContract extends LockingRules {

    @Test
    @InSurroundings
    void X1_bothAreWritten_andNothingStaysPrepared() throws Exception {
        TwoPhase coordinator = coordinator();
        Outcome<String> outcome =
                coordinator.begin(gid).timeout(MAX_WAIT).awaitPhase2(MAX_WAIT).run(TwoPhaseFixture::both);
        assertThat(outcome).isEqualTo(new Outcome.Committed<>(gid, "done"));
        assertThat(items(orders)).containsExactly("a", "c");
        assertThat(items(stock)).containsExactly("b");
        assertThat(prepared(orders)).isEmpty();
        await("it is finished", () -> isFinished(coordinator));
    }

    @Test
    void X2_byJdbi_withItsOwnTransactionsJoining() throws Exception {
        TwoPhase coordinator = coordinator();
        Outcome<Integer> outcome = coordinator
                .begin(gid)
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(tx -> {
                    Jdbi jdbi = ((XaTransaction) tx).jdbi(orders);
                    jdbi.useTransaction(handle -> handle.execute("INSERT INTO item VALUES ('a')"));
                    try (Handle handle = jdbi.open()) {
                        return handle.execute("INSERT INTO item VALUES ('b')");
                    }
                });
        assertThat(outcome).isEqualTo(new Outcome.Committed<>(gid, 1));
        assertThat(items(orders)).containsExactly("a", "b");
    }

    @Test
    @InSurroundings
    void X3_aBodyThatFails_leavesNothing() throws Exception {
        TwoPhase coordinator = coordinator();
        assertThatThrownBy(() -> coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
                    both(tx);
                    throw new IllegalArgumentException("no");
                }))
                .hasMessage("no");
        assertThatThrownBy(() -> coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
                    both(tx);
                    throw new SQLException("checked");
                }))
                .isInstanceOf(TxnException.class)
                .hasMessageContaining(gid)
                .hasMessageContaining("checked");
        assertThat(coordinator.outcome(gid)).isEmpty();
        // The locks are free, too.
        assertThat(coordinator
                        .begin(gid)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(TwoPhaseFixture::both))
                .isInstanceOf(Outcome.Committed.class);
        assertThat(items(orders)).containsExactly("a", "c");
    }

    @Test
    void X4_aParticipantThatRefuses_rollsBothBack() throws Exception {
        // Late enough that the branch is prepared. Otherwise it would just lose its connection.
        BranchEndpoint unwilling = call -> CompletableFuture.supplyAsync(
                () -> {
                    if (call.operation() == Operation.CANCEL) {
                        return new BranchReply.Done();
                    }
                    await(
                            "the databases are prepared",
                            () -> prepared(orders).size() == (preparesOrders() ? 1 : 0)
                                    && prepared(stock).size() == 1);
                    return new BranchReply.Refused(BranchReply.Code.BUSINESS, "not today");
                },
                task -> new Thread(task).start());
        TwoPhase coordinator =
                open(builder("first").keepLocks(!preparesAfterParticipants()).participant("remote", unwilling));
        Outcome<String> outcome = coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
            both(tx);
            return tx.enlist(raw("remote"), new byte[0]);
        });
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Aborted.class,
                        aborted -> assertThat(aborted.reason()).contains("not today"));
        await(
                "nothing is prepared",
                () -> prepared(orders).isEmpty() && prepared(stock).isEmpty());
        assertThat(items(orders)).isEmpty();
        assertThat(items(stock)).isEmpty();
    }

    @Test
    void X5_theSameGidAgain_rollsItsOwnWorkBack_andAnswersWhatStands() throws Exception {
        TwoPhase coordinator = coordinator();
        assertThat(coordinator
                        .begin(gid)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(TwoPhaseFixture::both))
                .isInstanceOf(Outcome.Committed.class);
        Outcome<String> again = coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
            insert(tx, "orders", "again");
            return "again";
        });
        assertThat(again).isEqualTo(new Outcome.Committed<>(gid, "done"));
        await("nothing is prepared", () -> prepared(orders).isEmpty());
        // A branch leaves that list before it has ended. Unlike a query, a write of the same key waits for its end.
        withConnection(orders, connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO item (id) VALUES ('again')");
                statement.execute("DELETE FROM item WHERE id = 'again'");
            }
        });
        assertThat(items(orders)).containsExactly("a", "c");
    }

    @Test
    void X8_inside_joins() throws Exception {
        TwoPhase coordinator = coordinator();
        Outcome<String> outcome = coordinator
                .begin(gid)
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(tx -> {
                    insert(tx, "orders", "outer");
                    try {
                        assertThat(coordinator
                                        .begin("inner-" + gid)
                                        .timeout(MAX_WAIT)
                                        .run(inner -> {
                                            insert(inner, "orders", "inner");
                                            return 1;
                                        }))
                                .isEqualTo(new Outcome.Joined<>(gid, 1));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                    return "both";
                });
        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertThat(items(orders)).containsExactly("inner", "outer");
    }

    @Test
    void X8_whatFailsInside_isNotCommittedByTheOther_thoughItsBodyGoesOn() throws Exception {
        TwoPhase coordinator = coordinator();
        assertThatThrownBy(() -> coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
                    insert(tx, "stock", "outer");
                    try {
                        return coordinator
                                .begin("inner-" + gid)
                                .timeout(MAX_WAIT)
                                .run(inner -> {
                                    insert(inner, "orders", "half");
                                    throw new IllegalArgumentException("no more");
                                });
                    } catch (IllegalArgumentException e) {
                        return "as if nothing had happened";
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                }))
                .isInstanceOf(TxnException.class)
                .hasMessageContainingAll(gid, "inner-" + gid, "no more");
        assertThat(items(orders)).isEmpty();
        assertThat(items(stock)).isEmpty();
        assertThat(coordinator.outcome(gid)).isEmpty();
    }

    @Test
    void X52_whatADeadlockHasRolledBack_isNotCommittedWithoutIt_thoughTheBodyGoesOn() throws Exception {
        TwoPhase coordinator = coordinator();
        XAConnection other = orders.source().getXAConnection();
        try (Deadlock deadlock = new Deadlock(other.getConnection())) {
            Outcome<String> outcome = coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
                insert(tx, "orders", "rolled back");
                SQLException failure = deadlock.strike(tx.connection("orders"));
                assertThat(Stream.iterate(failure, Objects::nonNull, SQLException::getNextException))
                        .anyMatch(cause -> SqlFailureKind.of(cause).isContention());
                try {
                    insert(tx, "orders", "after it");
                } catch (SQLException saysSo) {
                    // All databases except H2 reject it.
                }
                insert(tx, "stock", "elsewhere");
                return "half";
            });
            assertThat(outcome)
                    .as("without the database's own words")
                    .isEqualTo(
                            new Outcome.Aborted<>(
                                    gid,
                                    "database 'orders' rolled back its changes because of a conflict with another transaction"));
            assertThat(coordinator.abortCause(gid)).contains(new AbortCause(AbortCode.BUSY, "orders", ""));
        } finally {
            other.close();
        }
        await("it is rolled back", () -> isFinished(coordinator));
        assertThat(items(orders)).isEmpty();
        assertThat(items(stock)).isEmpty();
    }

    @Test
    void X57_aBodyThatCatchesAFailure_isCommittedAsAWhole_orNotAtAll() throws Exception {
        TwoPhase coordinator = coordinator();
        Outcome<String> outcome = coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
            insert(tx, "stock", gid);
            insert(tx, "orders", gid);
            try {
                insert(tx, "orders", gid);
            } catch (SQLException duplicateKey) {
                // The body continues. PostgreSQL would now answer each commit with success, and roll back.
            }
            return "done";
        });
        await("it is over", () -> isFinished(coordinator));
        List<String> expected = outcome instanceof Outcome.Committed ? List.of(gid) : List.of();
        assertThat(items(orders)).isEqualTo(expected);
        assertThat(items(stock)).isEqualTo(expected);
    }

    @Test
    void X58_branchesFromSeveralThreads_areDecidedTogether() throws Exception {
        TwoPhase twoPhase = TwoPhaseCoordinator.builder()
                .log(log)
                .lease(LEASE)
                .database(asSeen(orders))
                .database(asSeen(stock))
                .participant("remote", call -> CompletableFuture.completedStage(new BranchReply.Done()))
                .onePhase()
                .open();
        opened.add(0, twoPhase);

        twoPhase.begin(gid)
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(tx -> {
                    List<Callable<Object>> threads = new ArrayList<>();
                    for (int i = 0; i < 4; i++) {
                        threads.addAll(List.of(
                                () -> tx.connection("orders"),
                                () -> tx.connection("stock"),
                                () -> tx.enlist(raw("remote"), new byte[0])));
                    }
                    assertThat(Set.copyOf(assertDoesNotThrow(() -> Crowd.run(threads))))
                            .as("two connections and four ids")
                            .hasSize(6);
                    execute(tx.connection("orders"), "INSERT INTO item VALUES ('order')");
                    execute(tx.connection("stock"), "INSERT INTO item VALUES ('piece')");
                    return "done";
                })
                .orElseThrow();

        assertThat(log.find(gid).orElseThrow().branches())
                .extracting(branch -> branch.id().charAt(0))
                .containsExactly('1', '2', '3', '4', '5', '6');
        assertThat(List.of(items(orders), items(stock))).containsExactly(List.of("order"), List.of("piece"));

        TwoPhaseTransaction ended = twoPhase.begin(gid + "-alone")
                .timeout(MAX_WAIT)
                .run(tx -> {
                    execute(tx.connection("orders"), "INSERT INTO item VALUES ('alone')");
                    return tx;
                })
                .orElseThrow();
        assertThatThrownBy(() -> ended.enlist(raw("remote"), new byte[0]))
                .hasMessageContaining("its body has returned");
    }
}
