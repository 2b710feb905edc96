package io.coordkit.jdbc.internal.xa;

import java.io.PrintWriter;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.logging.Logger;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;

/** Opens each connection with a new data source of the driver, which has the current password. Thread-safe. */
public final class FreshXaSource implements XADataSource {
    private final Supplier<XADataSource> sources;

    private final @Nullable HikariSettings pool;

    /** @param pool the application's pool that the connections must resemble; null if there is none */
    public FreshXaSource(Supplier<XADataSource> sources, @Nullable HikariSettings pool) {
        this.sources = sources;
        this.pool = pool;
    }

    /** Returns the pool that the connections of a source resemble. */
    public static Optional<HikariSettings> poolOf(XADataSource source) {
        return source instanceof FreshXaSource fresh ? Optional.ofNullable(fresh.pool) : Optional.empty();
    }

    @Override
    public XAConnection getXAConnection() throws SQLException {
        return sources.get().getXAConnection();
    }

    @Override
    public XAConnection getXAConnection(String user, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("The account of this data source is fixed");
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }
}
