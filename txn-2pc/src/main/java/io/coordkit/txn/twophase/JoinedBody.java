package io.coordkit.txn.twophase;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoinScope;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.JoinedConnections;
import io.coordkit.jdbc.internal.runner.JoiningSources;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets the data sources of {@link XaDatabase#joining} take part in one run of a body, or of a participant's work. Only
 * for the thread of that run.
 */
final class JoinedBody implements JoinScope.Transaction {
    private final String gid;
    private final boolean isOfParticipant;
    private final Predicate<String> hasDatabase;
    private final Function<String, JoinedConnections> join;
    private final Map<String, JoinedConnections> joined = new HashMap<>();

    /** Null until the first handle is lent. */
    private @Nullable ApplicationFramework framework;

    private interface Code<T, E extends Exception> {
        T run() throws E;
    }

    private JoinedBody(
            String gid,
            boolean isOfParticipant,
            Predicate<String> hasDatabase,
            Function<String, JoinedConnections> join) {
        this.gid = gid;
        this.isOfParticipant = isOfParticipant;
        this.hasDatabase = hasDatabase;
        this.join = join;
    }

    /** Runs the body, and returns its value. */
    static <T> T call(TwoPhaseBody<T> body, XaTransaction tx) {
        Function<String, JoinedConnections> join =
                name -> new JoinedConnections(tx.connection(name), tx.gid(), cause -> tx.fail(name, cause));
        return new JoinedBody(tx.gid(), false, tx::hasDatabase, join).around(() -> BodyFailures.call(body, tx));
    }

    /** Runs a participant's work on the connection of its branch. Also fails if the work has caught a rollback. */
    static void runWork(String gid, String database, Connection lent, Statements.Call<?> work) throws SQLException {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Function<String, JoinedConnections> join =
                name -> new JoinedConnections(lent, gid, cause -> failure.compareAndSet(null, cause));
        new JoinedBody(gid, true, database::equals, join).around(work::run);
        Throwable cause = failure.get();
        if (cause != null) {
            throw new SQLException("The work has returned, although a part of it has failed: " + cause, cause);
        }
    }

    private <T, E extends Exception> T around(Code<T, E> code) throws E {
        JoiningSources.all()
                .filter(this::covers)
                .findAny()
                .ifPresent(source -> source.framework().returnIdleConnections());
        JoinScope scope = JoinScope.of(this);
        boolean hasReturned = false;
        try {
            T value = code.run();
            hasReturned = true;
            return value;
        } finally {
            try {
                if (framework != null) {
                    framework.returnIdleConnections();
                    framework.releaseHandles(hasReturned);
                }
            } finally {
                scope.end();
            }
        }
    }

    @Override
    public String name() {
        return gid;
    }

    @Override
    public boolean isBody() {
        return true;
    }

    @Override
    public boolean isOfParticipant() {
        return isOfParticipant;
    }

    @Override
    public boolean covers(JoiningSource source) {
        return hasDatabase.test(source.database());
    }

    @Override
    public Connection handle(JoiningSource source, boolean isAutoCommit) {
        framework = source.framework();
        return joined.computeIfAbsent(source.database(), join).handle(isAutoCommit);
    }
}
