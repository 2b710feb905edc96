package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.observe.CoordEvent;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The caller of a last-resource commit is interrupted while a database works on its vote. */
class LastResourceInterruptTest extends LastResourceFixture {
    private static final Duration ONLY_AT_START = Duration.ofHours(1);
    private static final int FIRST_WITH_VIRTUAL_THREADS = 21;

    /** An older Java has only the name of the group, by which Coordkit detects such a thread. */
    private static Thread startVirtual(Runnable task) throws ReflectiveOperationException {
        if (Runtime.version().feature() >= FIRST_WITH_VIRTUAL_THREADS) {
            return (Thread)
                    Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, task);
        }
        Thread thread = new Thread(new ThreadGroup("VirtualThreads"), task);
        thread.start();
        return thread;
    }

    private static FutureTask<Outcome<String>> transaction(TwoPhase coordinator, TwoPhaseBody<String> body) {
        return new FutureTask<>(() -> coordinator.begin("a").timeout(MAX_WAIT).run(body));
    }

    /** If the interrupt closed the connection, the prepare would end after the rollback, and wait for a scan. */
    @Test
    void virtualThread_duringThePrepare_leavesNoBranchPrepared() throws Exception {
        other.execute(
                "INSERT INTO item VALUES ('locked')",
                "CREATE TABLE line (item VARCHAR(64) REFERENCES item INITIALLY DEFERRED)");
        TwoPhase coordinator = open(builder("").scanEvery(ONLY_AT_START));
        FutureTask<Outcome<String>> outcome = transaction(coordinator, tx -> {
            TwoPhaseFixture.execute(tx.connection("other"), "INSERT INTO line VALUES ('locked')");
            return both("a").run(tx);
        });

        try (Connection holder = DriverManager.getConnection(other.url())) {
            holder.setAutoCommit(false);
            TwoPhaseFixture.execute(holder, "SELECT * FROM item FOR UPDATE");
            Thread caller = startVirtual(outcome);
            await(
                    "the prepare waits",
                    () -> !other.query("SELECT pid FROM pg_stat_activity WHERE datname = current_database()"
                                    + " AND wait_event_type = 'Lock'")
                            .isEmpty());
            caller.interrupt();
            assertThatThrownBy(() -> outcome.get(MAX_WAIT.toMillis() / 2, TimeUnit.MILLISECONDS))
                    .hasCauseInstanceOf(InterruptedException.class);
        }

        assertWritten("a", false);
    }

    @Test
    void platformThread_duringTheCommit_failsNoCall() throws Exception {
        Queue<CoordEvent> events = new ConcurrentLinkedQueue<>();
        TwoPhase coordinator = open(builder("").observer(events::add));
        Connection holder = holdUncommittedRows();
        FutureTask<Outcome<String>> outcome = transaction(coordinator, both("a"));
        Thread caller = new Thread(outcome);
        caller.start();
        awaitWaitFor("advisory");

        caller.interrupt();
        holder.close();

        assertCommitted(outcome.get(), true);
        await("the second phase has ended", () -> coordinator.unfinished(1).isEmpty());
        assertThat(events)
                .filteredOn(CoordEvent.TxnBranchCalled.class::isInstance)
                .hasSize(4);
    }
}
