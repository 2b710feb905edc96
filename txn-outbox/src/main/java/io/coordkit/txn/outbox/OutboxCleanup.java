package io.coordkit.txn.outbox;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.PurgeRateLimit;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.OutboxAdmin;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the rows of unused keys and the expired ids of inboxes, and measures the backlogs. Thread-safe. */
final class OutboxCleanup {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** Counting a large backlog takes at most this part of the time. */
    private static final int MEASURING_DIVISOR = 100;

    private static final Logger log = LoggerFactory.getLogger(OutboxCleanup.class);

    final PurgeRateLimit keys = new PurgeRateLimit(System::nanoTime);
    final PurgeRateLimit inbox = new PurgeRateLimit(System::nanoTime);

    private final SqlExecutor executor;
    private final Duration interval;
    private final BackgroundLoop loop;

    // Used only by the thread.
    private final Set<String> failing = new HashSet<>();
    private Set<String> withBacklog = Set.of();
    private long nextMeasurement = System.nanoTime();
    private long tookBefore;

    /** @param destinations a live view of the destinations of this process */
    OutboxCleanup(
            SqlExecutor executor,
            OutboxTables tables,
            Duration retention,
            SenderParts parts,
            OutboxAdmin admin,
            Set<String> destinations) {
        this.executor = executor;

        this.interval = retention.compareTo(INTERVAL) < 0 ? retention : INTERVAL;
        CoordObserver observer = parts.observer();
        String now = tables.dialect().nowMillis();
        OldRows unused = new OldRows(
                tables.keys(), List.of("key_hash"), "used_ms < " + now + " - ?", List.of(interval.toMillis()));
        OldRows expired =
                new OldRows(tables.inbox(), SqlInbox.KEY, "expires_ms < " + now, List.of()).oldestFirst("expires_ms");
        boolean isObserved = !observer.equals(CoordObserver.NONE.guarded());
        this.loop = new BackgroundLoop(
                parts.threads(),
                "coordkit-outbox-housekeeping",
                "The outbox could not tidy its tables",
                interval,
                () -> {
                    attempt("delete old rows of " + unused.table().shown(), () -> purge(keys, unused));
                    attempt("delete old rows of " + expired.table().shown(), () -> purge(inbox, expired));
                    if (isObserved && System.nanoTime() - nextMeasurement >= 0) {
                        attempt("measure its backlog", () -> measure(admin, destinations, observer));
                    }
                });
    }

    void start() {
        loop.pause(interval);
        loop.start();
    }

    void stop() {
        loop.stop();
    }

    private void attempt(String what, Runnable task) {
        try {
            if (!loop.isStopped()) {
                task.run();
            }
            failing.remove(what);
        } catch (RuntimeException | Error e) { // the other tasks must still run
            if (!loop.isStopped() && failing.add(what)) {
                log.warn("The outbox could not {}: {}. It keeps trying", what, LogText.brief(e));
            }
        }
    }

    private void purge(PurgeRateLimit pace, OldRows rows) {
        pace.purge(
                INTERVAL,
                () -> loop.isStopped() ? 0 : executor.call(SqlRetryPolicy.NEVER, session -> deleteSome(session, rows)));
    }

    /** H2 waits for a row that a caller uses again. The next purge deletes the others. */
    private static int deleteSome(SqlSession session, OldRows rows) throws SQLException {
        try {
            return rows.deleteSome(session, PurgeRateLimit.BATCH);
        } catch (SQLException e) {
            if (!SqlFailureKind.of(e).isContention()) {
                throw e;
            }
            return 0;
        }
    }

    private void measure(OutboxAdmin admin, Set<String> destinations, CoordObserver observer) {
        long began = System.nanoTime();
        List<OutboxAdmin.Backlog> backlogs = admin.backlogs();
        long took = System.nanoTime() - began;
        // One slow answer, as after an outage, must not leave the alerts without numbers for an hour.
        nextMeasurement = began + MEASURING_DIVISOR * Math.min(took, tookBefore);
        tookBefore = took;
        Set<String> empty = new TreeSet<>(destinations);
        empty.addAll(withBacklog);
        withBacklog = backlogs.stream().map(OutboxAdmin.Backlog::destination).collect(Collectors.toSet());
        empty.removeAll(withBacklog);
        backlogs.forEach(each -> observer.on(new OutboxEvents.MessageBacklog(
                each.destination(), each.messages(), each.blocked(), each.oldestAge())));
        empty.forEach(name -> observer.on(new OutboxEvents.MessageBacklog(name, 0, 0, Duration.ZERO)));
    }
}
