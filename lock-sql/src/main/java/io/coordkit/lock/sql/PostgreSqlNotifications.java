package io.coordkit.lock.sql;

import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.time.Uninterruptibly;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * The notifications of {@link PostgreSqlRows}. JDBC has no methods to receive them. Those of the driver are called by
 * reflection, because an application server may hide the driver's classes from Coordkit.
 */
final class PostgreSqlNotifications implements ReleaseNotifications {
    private static final String CHANNEL = "coordkit_lock";
    private static final String DRIVER = "org.postgresql.PGConnection";
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PROBE_STEP = Duration.ofMillis(50);
    private static final Duration WAIT_FOR_OTHER = Duration.ofMillis(800);
    private static final int POOLER_ROUNDS = 32;

    /** @param tickets separated by spaces; the first one is notified */
    static boolean send(Statements sql, String tickets) throws SQLException {
        return sql.one(row -> true, "SELECT " + sending("?"), tickets);
    }

    /** Returns an SQL expression that sends the value of another one when its transaction commits. */
    static String sending(String tickets) {
        return "pg_notify('" + CHANNEL + "', " + tickets + ")";
    }

    /** The probe comes from another connection. A pooler delivers a connection's own notification with its answer. */
    @Override
    public boolean reach(SqlSession session, SqlDatabase others) throws SQLException {
        Optional<DriverTypes.Unwrapped> driver = DriverTypes.unwrap(session.connection(), DRIVER);
        if (driver.isEmpty() || !keepsItsProcess(driver.get(), session, others)) {
            return false;
        }
        long probe = ThreadLocalRandom.current().nextLong(Long.MIN_VALUE, 0); // no request has such a ticket
        try (Subscription subscription = listen(session)) {
            soon(others.call(other -> send(other, Long.toString(probe))));
            for (long sent = System.nanoTime(); System.nanoTime() - sent < PROBE_TIMEOUT.toNanos(); ) {
                if (subscription.await(PROBE_STEP).stream().anyMatch(each -> each.notified() == probe)) {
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
    private static boolean keepsItsProcess(DriverTypes.Unwrapped driver, SqlSession session, SqlDatabase others)
            throws SQLException {
        int first = process(session);
        for (int rounds = first == processAtLogin(driver) ? 1 : POOLER_ROUNDS; rounds > 0; rounds--) {
            if (process(session) != first
                    || soon(others.call(PostgreSqlNotifications::process)) == first
                    || process(session) != first) {
                return false;
            }
        }
        return true;
    }

    private static int processAtLogin(DriverTypes.Unwrapped driver) throws SQLException {
        try {
            return (int) driver.type().getMethod("getBackendPID").invoke(driver.target());
        } catch (ReflectiveOperationException e) {
            throw new SQLException("The driver did not return the number of its server process", e);
        }
    }

    /** The probe may hold the pool's last connection. Requests would then time out together with its own call. */
    private static <T> T soon(CompletableFuture<T> call) throws SQLException {
        try {
            return Uninterruptibly.get(call, WAIT_FOR_OTHER);
        } catch (ExecutionException | TimeoutException e) {
            throw new SQLException("The probe got no answer on a second connection", e);
        }
    }

    private static int process(Statements sql) throws SQLException {
        return sql.one(row -> row.getInt(1), "SELECT pg_backend_pid()");
    }

    @Override
    public Subscription listen(SqlSession session) throws SQLException {
        DriverTypes.Unwrapped driver = DriverTypes.unwrap(session.connection(), DRIVER)
                .orElseThrow(() -> new SQLException("The driver of this connection receives no notifications"));
        session.execute("LISTEN " + CHANNEL);
        return new Subscription() {
            @Override
            public List<Release> await(Duration wait) throws SQLException {
                return payloads(driver, (int) wait.toMillis()).stream()
                        .flatMap(payload -> release(payload).stream())
                        .toList();
            }

            @Override
            public void close() throws SQLException {
                session.execute("UNLISTEN " + CHANNEL);
                payloads(driver, -1); // the driver would keep the last ones for the connection's next user
            }
        };
    }

    /** @param millis how long to wait; -1 for not at all */
    private static List<String> payloads(DriverTypes.Unwrapped driver, int millis) throws SQLException {
        try {
            Method receive = driver.type().getMethod("getNotifications", int.class);
            List<String> payloads = new ArrayList<>();
            if (receive.invoke(driver.target(), millis) instanceof Object[] received) {
                for (Object each : received) {
                    Method payload = receive.getReturnType().getComponentType().getMethod("getParameter");
                    payloads.add(String.valueOf(payload.invoke(each)));
                }
            }
            return payloads;
        } catch (ReflectiveOperationException e) {
            throw e instanceof InvocationTargetException && e.getCause() instanceof SQLException failure
                    ? failure
                    : new SQLException("The driver did not return its notifications", e);
        }
    }

    /** Empty if other software has sent this text. */
    private static Optional<Release> release(String payload) {
        try {
            List<Long> tickets =
                    Stream.of(payload.split(" ", -1)).map(Long::valueOf).toList();
            return Optional.of(new Release(tickets.get(0), tickets.subList(1, tickets.size())));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
