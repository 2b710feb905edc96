package io.coordkit.txn.saga;

import io.coordkit.internal.BackgroundLoop;
import io.coordkit.internal.PurgePace;
import io.coordkit.internal.Threads;
import io.coordkit.jdbc.internal.Lane;
import io.coordkit.jdbc.internal.Repeats;
import io.coordkit.txn.core.internal.GuardedCalls;
import java.time.Duration;
import java.util.List;

/** Records the ends of runs, and deletes their guard rows after the retention. Thread-safe. */
final class GuardPurge {

    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PAUSE_IN_BACKLOG = Duration.ofSeconds(1);

    private final Lane database;
    private final GuardTable table;
    private final Duration retention;
    private final BackgroundLoop loop;
    private final PurgePace pace = new PurgePace(System::nanoTime);

    GuardPurge(Lane database, GuardTable table, Duration retention, Threads threads) {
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
        PurgePace.Purged purged = pace.purge(
                PAUSE_IN_BACKLOG,
                () -> loop.isStopped() ? 0 : database.call(Repeats.NEVER, sql -> table.purge(sql, retention)));
        if (!purged.isComplete()) {
            loop.wakeIn(PAUSE_IN_BACKLOG);
        }
    }

    void close() {
        loop.stop();
    }
}
