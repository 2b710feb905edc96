package io.coordkit.internal.framework;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.Optional;
import javax.sql.DataSource;

/** A wrapper of the application's pool whose connections join the transaction of a {@link TransactionScope}. Thread-safe. */
public interface JoiningSource extends DataSource {
    /** The name under which the database is declared for two-phase commit. */
    String database();

    /** The application's pool. */
    DataSource pool();

    /** Returns the pool of a joining source, and any other source itself, both without the proxy of a watch. */
    static DataSource poolOf(DataSource source) {
        return source instanceof JoiningSource joining ? joining.pool() : WatchedSource.bare(source);
    }

    /** Returns the joining source that the source is, or to which it now leads. */
    static Optional<JoiningSource> behind(DataSource source) {
        return unwrap(source, JoiningSource.class);
    }

    /** Returns the transaction that a connection of a joining source is in, also through further wrappers. */
    static Optional<OwnTransaction> transactionOf(Connection connection) {
        return unwrap(connection, OwnTransaction.class);
    }

    private static <T> Optional<T> unwrap(Wrapper wrapper, Class<T> type) {
        try {
            return wrapper.isWrapperFor(type) ? Optional.of(wrapper.unwrap(type)) : Optional.empty();
        } catch (SQLException | RuntimeException e) { // wrappers throw anything
            return Optional.empty();
        }
    }
}
