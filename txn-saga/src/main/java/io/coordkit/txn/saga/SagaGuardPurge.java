package io.coordkit.txn.saga;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.PurgeRateLimit;
import io.coordkit.txn.core.internal.GuardedCalls;
import java.time.Duration;
import java.util.List;

/** Records the ends of runs, and deletes their guard rows after the retention. Thread-safe. */
final class SagaGuardPurge {

    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PAUSE_IN_BACKLOG = Duration.ofSeconds(1);

    private final SqlExecutor database;
    private final SagaGuardTable table;
    private final Duration retention;
    private final BackgroundLoop loop;
    private final PurgeRateLimit pace = new PurgeRateLimit(System::nanoTime);

    SagaGuardPurge(SqlExecutor database, SagaGuardTable table, Duration retention, Threads threads) {
        this.database = database;
        this.table = table;
        this.retention = retention;
        this.loop = new BackgroundLoop(
                threads,
                "coordkit-saga-guard-purge",
                "Guard rows of ended sagas could not be deleted",
                PAUSE,
                this::purge);
    }

    void start() {
        loop.start();
    }

    void forget(List<String> runs) {
        int rows = database.call(GuardedCalls.AFTER_CONTENTION, sql -> sql.inTransaction(() -> table.end(sql, runs)));
        for (int row = 0; row < rows; row++) {
            pace.rowAdded();
        }
    }

    private void purge() {
        PurgeRateLimit.Purged purged = pace.purge(
                PAUSE_IN_BACKLOG,
                () -> loop.isStopped() ? 0 : database.call(SqlRetryPolicy.NEVER, sql -> table.purge(sql, retention)));
        if (!purged.isComplete()) {
            loop.wakeIn(PAUSE_IN_BACKLOG);
        }
    }

    void close() {
        loop.stop();
    }
}
