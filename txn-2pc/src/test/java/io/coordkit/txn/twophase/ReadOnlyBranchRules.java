package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Branches that only read. */
abstract class ReadOnlyBranchRules extends OnePhaseRules {

    private static List<String> read(TwoPhaseTransaction tx, String resource, String suffix) throws SQLException {
        List<String> found = new ArrayList<>();
        try (Statement statement = tx.connection(resource).createStatement();
                var rows = statement.executeQuery("SELECT id FROM item ORDER BY id" + suffix)) {
            while (rows.next()) {
                found.add(rows.getString(1));
            }
        }
        return found;
    }

    @Test
    void X44_aBranchThatOnlyReads_endsWithItsVote() throws Exception {
        withConnection(stock, connection -> execute(connection, "INSERT INTO item VALUES ('there')"));
        CountDownLatch asked = new CountDownLatch(1);
        CompletableFuture<BranchReply> vote = new CompletableFuture<>();
        BranchEndpoint shop = call -> {
            asked.countDown();
            return call.operation() == Operation.TRY
                    ? vote.copy()
                    : CompletableFuture.completedStage(new BranchReply.Done());
        };
        TwoPhase coordinator =
                open(builder("first").keepLocks(!preparesAfterParticipants()).participant("shop", shop));
        CompletableFuture<Outcome<List<String>>> running = CompletableFuture.supplyAsync(() -> {
            try {
                return coordinator
                        .begin(gid)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            tx.readOnly("stock");
                            insert(tx, "orders", "a");
                            tx.enlist(raw("shop"), new byte[0]);
                            return read(tx, "stock", refusesWrites() ? readersLock() : "");
                        });
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(asked.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        await("orders are prepared", () -> prepared(orders).size() == (preparesOrders() ? 1 : 0));
        // Waits until its lock is free.
        withConnection(stock, connection -> execute(connection, "UPDATE item SET id = 'changed' WHERE id = 'there'"));
        assertThat(prepared(stock)).isEmpty();
        assertThat(running).isNotDone();
        vote.complete(new BranchReply.ReadOnly());
        assertThat(running.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(new Outcome.Committed<>(gid, List.of("there")));
        assertThat(log.find(gid).orElseThrow().branches())
                .extracting(TxnBranch::participant)
                .containsExactly("orders");

        // Its connection can be used for writes again.
        assertThat(coordinator
                        .begin(gid + "2")
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            insert(tx, "stock", "b");
                            return "written";
                        }))
                .isInstanceOf(Outcome.Committed.class);
        assertThat(items(stock)).contains("b");
    }

    @Test
    void X44_whoOnlyReads_mayLock_andMayNotWrite() throws Exception {
        withConnection(stock, connection -> execute(connection, "INSERT INTO item VALUES ('there')"));
        TwoPhase coordinator = coordinator();
        assertThat(coordinator
                        .begin(gid + "1")
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            tx.readOnly("orders");
                            tx.readOnly("stock");
                            return read(tx, "stock", readersLock());
                        }))
                .isEqualTo(new Outcome.Committed<>(gid + "1", List.of("there")));
        TwoPhaseBody<String> writing = tx -> {
            tx.readOnly("stock");
            insert(tx, "orders", "a");
            insert(tx, "stock", "a");
            return "written";
        };
        if (refusesWrites()) {
            for (TwoPhaseBody<?> refused : List.<TwoPhaseBody<?>>of(writing, tx -> {
                tx.readOnly("stock");
                return read(tx, "stock", " FOR UPDATE");
            })) {
                assertThatThrownBy(() ->
                                coordinator.begin(gid + "2").timeout(MAX_WAIT).run(refused))
                        .isInstanceOf(TxnException.class)
                        .hasMessageFindingMatch("(?i)read.only");
            }
            assertThat(items(orders)).isEmpty();
            assertThat(items(stock)).containsExactly("there");
        } else {
            assertThat(coordinator
                            .begin(gid + "2")
                            .timeout(MAX_WAIT)
                            .awaitPhase2(MAX_WAIT)
                            .run(writing))
                    .isInstanceOf(Outcome.Committed.class);
            assertThat(items(stock)).as("it stands or falls with the rest").containsExactly("a", "there");
        }
        assertThat(coordinator.begin(gid + "3").timeout(MAX_WAIT).run(tx -> {
                    tx.connection("stock");
                    assertThatThrownBy(() -> tx.readOnly("stock"))
                            .isInstanceOf(IllegalStateException.class)
                            .hasMessageContaining("stock");
                    assertThatThrownBy(() -> tx.readOnly("nowhere"))
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining("nowhere");
                    return "fine";
                }))
                .isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void X44_aVoteWhoseAnswerWasLost_isGivenAgain() throws Exception {
        OpenDatabase database = OpenDatabase.open(asSeen(stock), identity());
        XaBranch branch = database.begin(
                connection -> BranchXid.of(gid, "1", log.now(), connection, 1, "default", "first/1"), true);
        branch.end();
        for (int attempt = 1; attempt <= 2; attempt++) {
            assertThat(database.prepare(branch.xid())).isEqualTo(new BranchReply.ReadOnly());
        }
        database.close();
    }

    @Test
    void X44_whoOnlyReads_needsNoDatabaseToDecide() throws Exception {
        FragileProcess process = new FragileProcess(new Point("nowhere", false, Victim.MESSAGE), 0);
        TwoPhase coordinator = inOnePhase(process);
        assertThat(coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
                    tx.readOnly("orders");
                    return read(tx, "orders", "");
                }))
                .isEqualTo(new Outcome.Committed<>(gid, List.of()));
        assertThat(process.passed().keySet())
                .noneMatch(key -> key.startsWith("XAResource.prepare") || key.startsWith("XAResource.commit"))
                .anyMatch(key -> key.startsWith("XAResource.rollback"));
    }
}
