package io.coordkit.txn.outbox;

import io.coordkit.internal.Host;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Failure;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.Lane;
import io.coordkit.jdbc.internal.Repeats;
import io.coordkit.jdbc.internal.Session;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.FrameworkTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs the transactions of {@link Outbox#inTransaction}, and finds the current one of a thread. Thread-safe. */
final class Transactions {
    private static final Repeats REPEATS = Repeats.afterFailures(Duration.ofSeconds(2), Failure.CONFLICT::equals)
            .atLeast(5);

    private final DataSource source;
    private final Dialect dialect;
    private final Host host;
    private final Lane lane;
    private final List<FrameworkTransactions> frameworks;

    @SuppressWarnings("ThreadLocalUsage") // each outbox has its own database, and so its own transactions
    private final ThreadLocal<@Nullable Session> own = new ThreadLocal<>();

    Transactions(DataSource source, Dialect dialect, Host host, Lane lane) {
        this.source = source;
        this.dialect = dialect;
        this.host = host;
        this.lane = lane;
        this.frameworks = ServiceLoader.load(FrameworkTransactions.class).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    void require(Connection connection, String method) throws SQLException {
        frameworks.forEach(framework -> framework.requireNotEnded(source, connection));
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(method + " needs a transaction, but the connection is in auto-commit mode."
                    + " Call setAutoCommit(false), or use outbox.inTransaction");
        }
    }

    <T extends @Nullable Object> T run(Outbox.Work<T> work) throws SQLException {
        List<T> result = new ArrayList<>(1);
        Optional<Host.Transactions> hosted = host.transactions();
        if (hosted.isPresent()) {
            REPEATS.run(attempt -> {
                result.clear();
                hosted.get().run(connection -> result.add(work.run(connection)), this::requireCommittable);
                return true;
            });
            return result.get(0);
        }
        REPEATS.run(attempt -> lane.once(session -> session.inTransaction(() -> {
            result.clear();
            return result.add(run(session, work));
        })));
        return result.get(0);
    }

    private <T extends @Nullable Object> T run(Session session, Outbox.Work<T> work) throws SQLException {
        Session outer = own.get();
        own.set(session);
        try {
            T result = work.run(session.connection());
            requireCommittable(session.connection());
            return result;
        } finally {
            if (outer == null) {
                own.remove();
            } else {
                own.set(outer);
            }
        }
    }

    private void requireCommittable(Connection connection) throws SQLException {
        if (dialect.mayRollBackSilently(connection)) {
            dialect.requireCommittable(new Statements(connection, dialect));
        }
    }

    /** Returns the connection of this thread's transaction. */
    Optional<Connection> current() throws SQLException {
        Session session = own.get();
        if (session != null) {
            return Optional.of(session.connection());
        }
        for (FrameworkTransactions framework : frameworks) {
            Optional<Connection> connection = framework.connection(source);
            if (connection.isPresent()) {
                return connection;
            }
        }
        return Optional.empty();
    }

    /**
     * Marks Spring's transaction as rollback-only. Otherwise it would commit half of the work after a checked exception,
     * or after one that the caller catches.
     */
    void failed(Connection connection, Throwable failure) {
        try {
            frameworks.forEach(framework -> framework.markRollbackOnly(source, connection));
        } catch (RuntimeException alsoFailed) {
            failure.addSuppressed(alsoFailed);
        }
    }

    /** Runs the action after the commit of this thread's transaction, if there is one. */
    void afterCommit(Runnable action) {
        Session session = own.get();
        if (session != null) {
            session.afterCommit(action);
        } else {
            frameworks.forEach(framework -> framework.afterCommit(action));
        }
    }
}
