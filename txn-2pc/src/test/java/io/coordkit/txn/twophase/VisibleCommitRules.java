package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.testkit.Crowd;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** What the caller sees when {@code run} has returned. Part of {@link TwoPhaseContract}. */
abstract class VisibleCommitRules extends ReadOnlyBranchRules {
    /** Much longer than a caller needs for its next statement. */
    private static final Duration SLOW_COMMIT = Duration.ofMillis(200);

    private final AtomicInteger transfers = new AtomicInteger();

    private TwoPhase withSlowCommitsInTheStock() {
        Runnable delay = () -> LockSupport.parkNanos(SLOW_COMMIT.toNanos());
        stock = XaDatabase.of("stock", HookedCommits.of(stock.source(), delay));
        return coordinator();
    }

    /** Numbers its row by a plain read, so it writes a duplicate key unless it sees all earlier rows. */
    private static String addNext(TwoPhaseTransaction tx) throws SQLException {
        try (Statement statement = tx.connection("stock").createStatement();
                ResultSet count = statement.executeQuery("SELECT COUNT(*) FROM item")) {
            count.next();
            String next = Integer.toString(count.getInt(1) + 1);
            insert(tx, "stock", next);
            insert(tx, "orders", next);
            return next;
        }
    }

    private String addNext(TwoPhase coordinator) throws InterruptedException {
        return coordinator
                .begin(gid + transfers.incrementAndGet())
                .timeout(MAX_WAIT)
                .run(VisibleCommitRules::addNext)
                .orElseThrow();
    }

    @Test
    void X61_theNextCallOfAThread_seesItsWrites() throws Exception {
        TwoPhase coordinator = withSlowCommitsInTheStock();

        assertThat(List.of(addNext(coordinator), addNext(coordinator))).containsExactly("1", "2");

        assertThat(items(stock)).containsExactly("1", "2");
        assertThat(items(orders)).containsExactly("1", "2");
    }

    @Test
    void X61_theNextHolderOfALock_seesTheWrites() throws Exception {
        TwoPhase coordinator = withSlowCommitsInTheStock();
        try (LockClient locks = Locks.open("memory:" + gid)) {
            Callable<String> holder = () -> {
                try (Hold hold = locks.mutex("items").acquire(MAX_WAIT)) {
                    hold.check();
                    return addNext(coordinator);
                }
            };

            assertThat(Crowd.run(List.of(holder, holder, holder))).containsExactlyInAnyOrder("1", "2", "3");
        }
    }

    @Test
    void X62_aRetry_loadsTheStoredValue_whenTheCommitIsVisible() throws Exception {
        // The commit's delay counts from the retry, and ends as soon as the retry has loaded too early.
        CompletableFuture<Boolean> mayCommit = new CompletableFuture<>();
        var _ = mayCommit.completeOnTimeout(true, MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
        stock = XaDatabase.of("stock", HookedCommits.of(stock.source(), mayCommit::join));
        TwoPhase coordinator = coordinator();
        Callable<String> stored = () -> {
            String value = "stored " + items(stock);
            mayCommit.complete(true);
            return value;
        };

        Outcome<String> first = coordinator
                .begin(gid)
                .timeout(MAX_WAIT)
                .awaitPhase2(Duration.ZERO)
                .runOrLoad(TwoPhaseFixture::both, stored);
        Outcome<String> withOtherRows = coordinator
                .begin(gid)
                .timeout(MAX_WAIT)
                .awaitPhase2(Duration.ZERO) // so that only the wait before the load is left
                .runOrLoad(
                        tx -> {
                            var _ = mayCommit.completeOnTimeout(true, 1, TimeUnit.SECONDS);
                            insert(tx, "orders", "again");
                            return "again";
                        },
                        stored);
        Outcome<String> withDuplicateKey =
                coordinator.begin(gid).timeout(MAX_WAIT).runOrLoad(TwoPhaseFixture::both, stored);

        assertThat(first).isEqualTo(new Outcome.Committed<>(gid, "done"));
        assertThat(List.of(withOtherRows, withDuplicateKey)).containsOnly(new Outcome.Committed<>(gid, "stored [b]"));
    }

    @Test
    void X62_aRetryOfAOnePhaseCommit_loadsTheStoredValue() throws Exception {
        TwoPhase coordinator = open(builder("first").onePhase());
        Callable<Outcome<String>> run = () -> coordinator
                .begin(gid)
                .timeout(MAX_WAIT)
                .runOrLoad(
                        tx -> {
                            String id = Integer.toString(transfers.incrementAndGet());
                            insert(tx, "orders", id);
                            return id;
                        },
                        () -> "stored " + items(orders));

        assertThat(run.call()).isEqualTo(new Outcome.Committed<>(gid, "1"));
        assertThat(run.call()).isEqualTo(new Outcome.Committed<>(gid, "stored [1]"));
    }
}
