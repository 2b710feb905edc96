package io.coordkit.txn.saga;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.txn.core.internal.participant.GuardedCalls;
import java.time.Duration;
import java.util.List;

/** Records the ends of runs, and deletes their guard rows after the retention. Thread-safe. */
final class SagaGuardPurge {

    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final SqlExecutor database;
    private final SagaGuardTable table;
    private final BackgroundLoop loop;
    private final Purge purge;

    SagaGuardPurge(SqlExecutor database, SagaGuardTable table, Duration retention, Threads threads) {
        this.database = database;
        this.table = table;
        this.purge = new Purge(
                "Guard rows of ended sagas",
                System::nanoTime,
                () -> database.call(SqlRetryPolicy.NEVER, sql -> table.purge(sql, retention)));
        this.loop = Purge.loop(threads, "coordkit-saga-guard-purge", PAUSE, List.of(purge));
    }

    void start() {
        loop.start();
    }

    void forget(List<String> runs) {
        int rows = database.call(GuardedCalls.AFTER_CONTENTION, sql -> sql.inTransaction(() -> table.end(sql, runs)));
        purge.added(rows);
    }

    void close() {
        loop.stop();
    }
}
