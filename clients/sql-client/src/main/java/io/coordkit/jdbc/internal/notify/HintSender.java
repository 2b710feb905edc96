package io.coordkit.jdbc.internal.notify;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends {@link Hints} from a thread that ends when it is idle. One statement sends all hints that are due.
 *
 * <p>Coordkit does not see every commit. So the statement asks the server for the state of each hint's transaction, and
 * notifies only for those that have committed. Open and prepared transactions are asked for again, after growing pauses.
 * Thread-safe.
 */
final class HintSender {
    static final String TRANSACTION_ID = "pg_current_xact_id_if_assigned()";

    /** Stands for the ID of a transaction that is known to have committed. */
    static final String COMMITTED = "";

    private static final String SEND = "SELECT status, CASE status WHEN 'committed' THEN pg_notify('" + Hints.CHANNEL
            + "', payload) END FROM (SELECT n, payload, CASE id WHEN '' THEN 'committed' ELSE pg_xact_status(CAST(id AS"
            + " xid8)) END AS status FROM unnest(CAST(? AS TEXT[]), CAST(? AS TEXT[])) WITH ORDINALITY AS hint (id,"
            + " payload, n)) AS known ORDER BY n";

    private static final Duration FIRST_LOOK = Duration.ofMillis(2);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /**
     * The least time between two notifications. Each one makes all receivers scan. So the time grows by a millisecond
     * for each commit that has shared the last one, and reaches its limit at about 1,000 commits per second.
     */
    private static final Duration GATHER = Duration.ofMillis(4);

    private static final int MAX_GATHERED = 150;

    /** Longer transactions, and further hints, are left to the polls. */
    private static final Duration MAX_TRANSACTION = Duration.ofMinutes(1);

    private static final int MAX_PENDING = 2_000;
    private static final Duration LINGER = Duration.ofSeconds(2);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);
    private static final Backoff AFTER_FAILURE = Backoff.forFailures(Duration.ofMillis(100), Duration.ofSeconds(10));
    private static final String THREAD = "coordkit-sql-hints";
    private static final Logger log = LoggerFactory.getLogger(HintSender.class);

    private final SqlExecutor executor;
    private final Threads threads;
    private final BackgroundLoop loop;
    private final Map<Pending, Timing> pending = new ConcurrentHashMap<>();
    private final ReentrantLock sending = new ReentrantLock();
    private volatile long lastAdded;

    /** Guarded by the lock. */
    private int failures;

    private record Pending(String transaction, String payload) {}

    private record Timing(long since, long due) {}

    HintSender(SqlExecutor executor, Threads threads) {
        this.executor = executor;
        this.threads = threads;
        this.loop = new BackgroundLoop(
                threads, THREAD, "Other processes could not be woken", MAX_PAUSE, () -> send(Duration.ZERO));
    }

    /** Throws if the server or the account lacks the functions that tell of a commit. */
    static void requireFunctions(Statements sql) throws SQLException {
        sql.execute("SELECT pg_xact_status(" + TRANSACTION_ID + ")");
    }

    void sendAfter(String transaction, String payload) {
        add(new Pending(transaction, payload), FIRST_LOOK);
    }

    /** Asks for the transaction at once. */
    void sendNow(String transaction, String payload) {
        add(new Pending(transaction, payload), Duration.ZERO);
    }

    private void add(Pending hint, Duration delay) {
        if (pending.size() < MAX_PENDING) {
            long now = System.nanoTime();
            lastAdded = now;
            pending.put(hint, new Timing(now, now + delay.toNanos()));
            loop.wakeIn(delay);
            loop.runWhile(() -> !pending.isEmpty() || System.nanoTime() - lastAdded < LINGER.toNanos());
        }
    }

    /** Sends the hints that are due within this time. */
    private void send(Duration ahead) {
        sending.lock();
        try {
            long now = System.nanoTime();
            List<Map.Entry<Pending, Timing>> due = new ArrayList<>();
            pending.forEach((hint, timing) -> {
                if (timing.due() - now <= ahead.toNanos() && pending.remove(hint, timing)) {
                    due.add(Map.entry(hint, timing));
                }
            });
            if (!due.isEmpty()) {
                send(due);
            }
            pending.values().stream()
                    .mapToLong(timing -> timing.due() - System.nanoTime())
                    .min()
                    .ifPresent(left -> loop.wakeIn(Duration.ofNanos(left)));
        } finally {
            sending.unlock();
        }
    }

    private void send(List<Map.Entry<Pending, Timing>> hints) {
        Object transactions =
                hints.stream().map(each -> each.getKey().transaction()).toArray(String[]::new);
        Object payloads = hints.stream().map(each -> each.getKey().payload()).toArray(String[]::new);
        try {
            List<String> states = executor.once(
                    sql -> sql.list(row -> String.valueOf(row.getString(1)), SEND, transactions, payloads));
            failures = 0;
            int commits = Collections.frequency(states, "committed");
            loop.pause(commits == 0 ? FIRST_LOOK.dividedBy(2) : GATHER.plusMillis(Math.min(commits, MAX_GATHERED)));
            for (int i = 0; i < states.size(); i++) {
                if (states.get(i).equals("in progress")) {
                    askAgain(hints.get(i).getKey(), hints.get(i).getValue().since());
                }
            }
        } catch (SQLException | RuntimeException e) { // drivers and pools throw both
            log.debug("Other processes were not woken, and find their work at the next poll", e);
            loop.pause(AFTER_FAILURE.after(++failures));
        }
    }

    private void askAgain(Pending hint, long since) {
        long now = System.nanoTime();
        if (now - since < MAX_TRANSACTION.toNanos()) {
            pending.putIfAbsent(hint, new Timing(since, now + Math.min((now - since) / 2, MAX_PAUSE.toNanos())));
        }
    }

    /** A hint is not pending while a statement asks for its transaction. */
    private boolean hasWork() {
        if (!sending.tryLock()) {
            return true;
        }
        try {
            return !pending.isEmpty();
        } finally {
            sending.unlock();
        }
    }

    /** Sends the last hints, because a short program may end right after its commit. Waits only a moment for that. */
    void close() {
        loop.stop();
        if (hasWork()) {
            try {
                Uninterruptibly.get(
                        CompletableFuture.runAsync(() -> send(MAX_PAUSE), threads.perTask(THREAD)), CLOSE_WAIT);
            } catch (ExecutionException | TimeoutException e) {
                log.debug("The last hints were not sent, so other processes find that work at the next poll", e);
            }
        }
    }
}
