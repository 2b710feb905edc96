package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.internal.sql.WatchedConnection;
import io.coordkit.jdbc.internal.pool.PoolWrapper;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Lends a handle to the transaction of this thread's {@link TransactionScope}, or else a connection of the pool. Thread-safe. */
final class JoiningDataSource extends PoolWrapper implements JoiningSource {
    private final String database;
    private final ApplicationFramework framework = ApplicationFramework.onClassPath();

    JoiningDataSource(String database, DataSource pool) {
        super(JoiningSource.poolOf(pool));
        this.database = database;
    }

    @Override
    public String database() {
        return database;
    }

    @Override
    public ApplicationFramework framework() {
        return framework;
    }

    @Override
    public Connection getConnection() throws SQLException {
        Optional<OwnTransaction> joined = TransactionScope.joinedBy(this);
        return joined.isPresent() ? guarded(joined.get().handle(this, true)) : ofPool(super.getConnection());
    }

    /** Another account cannot join, so its writes in a body are rejected. */
    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return ofPool(super.getConnection(user, password));
    }

    private Connection ofPool(Connection connection) {
        return TransactionScope.isOfCoordkit()
                ? connection
                : guarded(
                        SnapshotWatch.ofApplication(() -> false, new AtomicBoolean())
                                .on(connection),
                        null);
    }

    @Override
    public Connection guarded(Connection connection) {
        return guarded(connection, body());
    }

    private Connection guarded(Connection connection, @Nullable OwnTransaction lentIn) {
        return WatchedConnection.atEachRun(connection, sql -> {
            OwnTransaction body = body();
            if (body != null && !body.equals(lentIn) && UserSql.writes(sql, connection)) {
                throw new SQLFeatureNotSupportedException(rejection(body), CommitBlocker.NOT_SUPPORTED);
            }
        });
    }

    /** The body in which a write through this source seems to take part. */
    private @Nullable OwnTransaction body() {
        return TransactionScope.bodies()
                .filter(body -> body.covers(this))
                .findFirst()
                .or(() -> TransactionScope.bodies().findFirst())
                .orElse(null);
    }

    private String rejection(OwnTransaction body) {
        return "A write to database '" + database + "' is rejected, because it would not be part of transaction '"
                + body.name() + "': "
                + (body.covers(this)
                        ? "its connection was borrowed before the body, or with another account. Call run outside of"
                                + " @Transactional and of open sessions"
                        : "the coordinator or participant has no database of that name. Correct the name in XaDatabase.joining")
                + ". For a write that should commit on its own, use the plain pool";
    }

    @Override
    public String toString() {
        return "XaDatabase.joining(" + database + ")";
    }
}
