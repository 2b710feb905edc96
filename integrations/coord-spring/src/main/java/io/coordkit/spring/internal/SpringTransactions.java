package io.coordkit.spring.internal;

import io.coordkit.outbox.internal.FrameworkTransactions;
import java.sql.Connection;
import java.util.Optional;
import java.util.ServiceLoader;
import javax.sql.DataSource;

/** Lets messages and sagas join the transactions of Spring's managers, if those are beans. Thread-safe. */
public final class SpringTransactions implements FrameworkTransactions {
    private final boolean hasJdbc = isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

    /** Called by {@link ServiceLoader}. */
    public SpringTransactions() {}

    /** Uses no class of Spring, because every outbox loads this class, also if Spring is absent. */
    private static boolean isPresent(String type) {
        try {
            Class.forName(type, false, SpringTransactions.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }

    @Override
    public Optional<Connection> connection(DataSource source) {
        return hasJdbc ? OpenTransaction.connection(source) : Optional.empty();
    }

    @Override
    public void afterCommit(Runnable action) {
        if (hasJdbc) {
            OpenTransaction.afterCommit(action);
        }
    }

    @Override
    public void requireNotEnded(DataSource source, Connection connection) {
        if (hasJdbc) {
            OpenTransaction.requireNotEnded(source, connection);
        }
    }

    @Override
    public void markRollbackOnly(DataSource source, Connection connection) {
        if (hasJdbc) {
            OpenTransaction.markRollbackOnly(source, connection);
        }
    }
}
