package io.coordkit.txn.twophase;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.Frameworks;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.JoiningSources;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * The transaction of one run of a body, or of a participant's work. The data sources of {@link XaDatabase#joining} take
 * part in it, and so does the application's framework. Only for the thread of that run.
 */
abstract sealed class JoinedBody extends OwnTransaction {
    private ApplicationFramework.Body framework = new ApplicationFramework.Body() {};

    interface Code<T, E extends Exception> {
        T run() throws E;
    }

    private JoinedBody(String gid, Kind kind, TransactionConnections connections) {
        super(gid, kind, connections);
    }

    /** The body of a coordinator's transaction. Call {@link #runEnded} when the run has its outcome. */
    static final class OfRun extends JoinedBody {
        private final XaTransaction tx;

        OfRun(XaTransaction tx) {
            super(tx.gid(), Kind.BODY, tx.connections());
            this.tx = tx;
        }

        /** Runs the body, and returns its value if the transaction may commit. */
        <T> T call(TwoPhaseBody<T> body) {
            T value = around(() -> BodyFailures.call(body, tx));
            failure().ifPresent(cause -> tx.fail(name(), cause));
            tx.requireNoJoinedFailure();
            return value;
        }

        @Override
        public boolean covers(JoiningSource source) {
            return tx.hasDatabase(source.database());
        }

        @Override
        public Connection branch(JoiningSource source) throws SQLException {
            return tx.connection(source);
        }

        @Override
        public boolean hasDatabaseOf(DataSource source) {
            return tx.hasDatabaseOf(source);
        }
    }

    private static final class OfParticipant extends JoinedBody {
        private final OpenDatabase database;
        private final Connection lent;

        OfParticipant(String gid, OpenDatabase database, Connection lent) {
            super(gid, Kind.PARTICIPANT, new TransactionConnections());
            this.database = database;
            this.lent = lent;
            connections().add(lent);
        }

        @Override
        public boolean covers(JoiningSource source) {
            return database.name().equals(source.database());
        }

        @Override
        public Connection branch(JoiningSource source) throws SQLException {
            int ofPool = database.pools().admit(source);
            if (ofPool != TransactionConnections.DEFAULT_ISOLATION) {
                connections().isolate(ofPool);
            }
            return lent;
        }
    }

    /** Returns the coordinator's transaction whose body runs on this thread. That of another log cannot be joined. */
    static Optional<XaTransaction> running(CoordinatorEngine coordinator) {
        return TransactionScope.bodies()
                .flatMap(each -> each instanceof OfRun body ? Stream.of(body.tx) : Stream.empty())
                .filter(tx -> tx.belongsTo(coordinator))
                .findFirst();
    }

    /** Runs a participant's work on the connection of its branch. Also fails if the work has caught a rollback. */
    static void runWork(String gid, OpenDatabase database, Connection lent, Statements.Call<?> work)
            throws SQLException {
        JoinedBody joined = new OfParticipant(gid, database, lent);
        try {
            joined.around(work::run);
        } finally {
            joined.runEnded(End.UNKNOWN);
        }
        Throwable cause = joined.failure().orElse(null);
        if (cause != null) {
            throw new SQLException("The work has returned, although a part of it has failed: " + cause, cause);
        }
    }

    final <T, E extends Exception> T around(Code<T, E> code) throws E {
        TransactionScope scope = TransactionScope.of(this);
        try {
            framework = Frameworks.ON_CLASS_PATH.enter(this);
            T value = code.run();
            if (failure().isEmpty()) {
                framework.beforeCommit();
                check();
            }
            return value;
        } finally {
            try {
                framework.leave();
            } finally {
                scope.end();
            }
        }
    }

    final void runEnded(End end) {
        try {
            ended(end);
        } finally {
            framework.resume();
        }
    }

    @Override
    public final Optional<Connection> connection(DataSource source) {
        return JoiningSources.connection(this, source);
    }
}
