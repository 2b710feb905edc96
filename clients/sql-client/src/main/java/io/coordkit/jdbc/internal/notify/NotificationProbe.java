package io.coordkit.jdbc.internal.notify;

import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.SqlSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;

/**
 * Finds out whether a connection would receive what other connections send. Its driver or a pooler may prevent that.
 * Thread-safe.
 *
 * @param others lends the second connection
 * @param thread waits for that connection
 */
record NotificationProbe(SqlExecutor others, Executor thread) {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration STEP = Duration.ofMillis(50);
    private static final Duration WAIT_FOR_OTHER = Duration.ofMillis(800);
    private static final int POOLER_ROUNDS = 32;

    /** The probe comes from another connection. A pooler delivers a connection's own notification with its answer. */
    boolean reaches(SqlSession session, String channel) throws SQLException {
        Optional<Object> atLogin = DriverTypes.ask(session.connection(), ListeningSession.DRIVER, "getBackendPID");
        if (atLogin.isEmpty() || !keepsItsProcess(session, atLogin.get())) {
            return false;
        }
        // A negative number is neither the ticket of a lock request nor the name of a queue.
        String probe = Long.toString(ThreadLocalRandom.current().nextLong(Long.MIN_VALUE, 0));
        try (ListeningSession listening = new ListeningSession(session)) {
            listening.listenOn(Set.of(channel));
            onOther(other -> other.one(row -> true, "SELECT pg_notify(?, ?)", channel, probe));
            for (long sent = System.nanoTime(); System.nanoTime() - sent < TIMEOUT.toNanos(); ) {
                if (listening.await(STEP).contains(new ListeningSession.Notification(channel, probe))) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Recognises a pooler that lends the server's processes for one transaction, such as PgBouncer in transaction mode.
     * It gives this connection the next process in turn, or gives another connection the process that was used last. A
     * {@code LISTEN} would stay in some process, because the {@code UNLISTEN} may reach another one.
     *
     * <p>While other clients use the pooler, it can pass one round of this check by chance. So the check is repeated,
     * unless the login has named this process. A pooler invents that number, also if it keeps its sessions.
     */
    private boolean keepsItsProcess(SqlSession session, Object processAtLogin) throws SQLException {
        int first = process(session);
        for (int rounds = processAtLogin.equals(first) ? 1 : POOLER_ROUNDS; rounds > 0; rounds--) {
            if (process(session) != first
                    || onOther(NotificationProbe::process) == first
                    || process(session) != first) {
                return false;
            }
        }
        return true;
    }

    /** The probe may hold the pool's last connection. Other work would then time out together with this call. */
    private <T> T onOther(SqlExecutor.Work<T> work) throws SQLException {
        CompletableFuture<T> call =
                CompletableFuture.supplyAsync(() -> others.call(SqlRetryPolicy.NEVER, work), thread);
        try {
            return Uninterruptibly.get(call, WAIT_FOR_OTHER);
        } catch (ExecutionException | TimeoutException e) {
            call.cancel(false);
            throw new SQLException("The probe got no answer on a second connection", e);
        }
    }

    private static int process(Statements sql) throws SQLException {
        return sql.one(row -> row.getInt(1), "SELECT pg_backend_pid()");
    }
}
