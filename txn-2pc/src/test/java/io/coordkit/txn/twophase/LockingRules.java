package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.sql.SqlFence;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** What a transaction has locked stays true. Part of {@link TwoPhaseContract}. */
abstract class LockingRules extends VisibleCommitRules {
    private static final String LOCK = "SELECT id FROM item WHERE id = 'checked' FOR UPDATE";

    private boolean isLocked() {
        try {
            withConnection(stock, other -> execute(other, LOCK + " NOWAIT"));
            return false;
        } catch (SQLException e) {
            assertThat(SqlFailureKind.of(e)).as("%s", e).isEqualTo(SqlFailureKind.LOCK_TIMEOUT);
            return true;
        }
    }

    private static String lock(TwoPhaseTransaction tx) throws SQLException {
        execute(tx.connection("stock"), LOCK);
        execute(tx.connection("stock"), "UPDATE item SET id = id"); // counts a row, but changes nothing
        return "checked";
    }

    @Test
    void X63_aBranchThatOnlyLocks_keepsItsLocksDuringLocalWorkAndParticipants() throws Exception {
        withConnection(stock, connection -> execute(connection, "INSERT INTO item VALUES ('checked')"));
        List<Boolean> wasLocked = new CopyOnWriteArrayList<>();
        BranchEndpoint remote = call -> CompletableFuture.supplyAsync(
                () -> {
                    if (call.operation() == Operation.TRY && call.attempt() == 1) {
                        await(
                                "the stock is prepared",
                                () -> preparesAfterParticipants()
                                        || !prepared(stock).isEmpty()
                                        || !isLocked());
                        wasLocked.add(isLocked());
                    }
                    return new BranchReply.Done();
                },
                task -> new Thread(task).start());
        TwoPhase coordinator = open(builder("first").participant("remote", remote));

        coordinator
                .begin(gid + "-work")
                .timeout(MAX_WAIT)
                .run(LockingRules::lock, (connection, value) -> wasLocked.add(isLocked()))
                .orElseThrow();
        coordinator
                .begin(gid + "-participant")
                .timeout(MAX_WAIT)
                .run(tx -> lock(tx) + tx.enlist(raw("remote"), new byte[0]))
                .orElseThrow();

        assertThat(wasLocked).hasSizeGreaterThan(1).containsOnly(true);
        assertThat(isLocked()).isFalse();
        withConnection(
                stock,
                connection -> assertThat(Statements.on(connection)
                                .list(row -> row.getString(1), "SELECT home FROM coordkit_xa_resource"))
                        .noneMatch(home -> home.startsWith("lock ")));
    }

    @Test
    void X64_theFirstReadOfTheBody_seesAllEarlierCommits_alsoAfterANewFence() throws Exception {
        withConnection(stock, connection -> {
            execute(connection, "CREATE TABLE shelf (id VARCHAR(9) PRIMARY KEY, fence_era INT, fence_token BIGINT)");
            execute(connection, "INSERT INTO shelf VALUES ('top', 0, 0)");
        });
        try (LockClient locks = Locks.open("memory:" + gid);
                Hold hold = locks.mutex("shelf").acquire(MAX_WAIT)) {
            List<String> seen = coordinator()
                    .begin(gid)
                    .timeout(MAX_WAIT)
                    .run(tx -> {
                        assertThat(new SqlFence("shelf", "id", 0).enter(tx.connection("stock"), "top", hold))
                                .isTrue();
                        withConnection(stock, other -> execute(other, "INSERT INTO item VALUES ('later')"));
                        return Statements.on(tx.connection("stock"))
                                .list(row -> row.getString(1), "SELECT id FROM item");
                    })
                    .orElseThrow();

            assertThat(seen).containsExactly("later");
        }
    }
}
