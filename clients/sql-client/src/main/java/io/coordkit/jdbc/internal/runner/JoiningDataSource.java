package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.jdbc.internal.pool.PoolWrapper;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Lends {@link JoiningConnection}s to the application, and the pool's own connections to Coordkit. Thread-safe. */
final class JoiningDataSource extends PoolWrapper implements JoiningSource {
    private final String database;

    JoiningDataSource(String database, DataSource pool) {
        super(JoiningSource.poolOf(pool));
        this.database = database;
    }

    @Override
    public String database() {
        return database;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return TransactionScope.isOfCoordkit() ? super.getConnection() : JoiningConnection.open(this);
    }

    /** Another account cannot join, so its writes in a transaction are rejected. */
    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return JoiningConnection.apart(this, super.getConnection(user, password));
    }

    @Override
    public String toString() {
        return "XaDatabase.joining(" + database + ")";
    }
}
