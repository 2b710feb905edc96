package io.coordkit.spring.internal.transaction;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlText;
import io.coordkit.internal.sql.WatchedConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;

/**
 * Runs methods whose lock is released at their end. Inside a caller's {@code @DSTransactional}, that is before the commit,
 * so such a method may not write or lock rows in that transaction. The library's callbacks cannot release the lock: it
 * skips them if its commit fails. Thread-safe.
 */
public final class LockedInDsTransaction {
    private static final Logger log = LoggerFactory.getLogger(LockedInDsTransaction.class);
    private static final String REMEDY = "Put @Locked on the method that begins the transaction";

    private final BeanFactory beans;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    public LockedInDsTransaction(BeanFactory beans) {
        this.beans = beans;
    }

    /** Watches the method's statements from its first use of the router through Spring. */
    public @Nullable Object run(Object method, Callable<@Nullable Object> work) throws Exception {
        Object transaction = DynamicDataSources.transactionId();
        if (transaction == null) {
            return work.call();
        }
        try (BoundResources bound = new BoundResources()) {
            AtomicBoolean isWatched = new AtomicBoolean();
            Runnable watch = () -> {
                if (!isWatched.getAndSet(true)) {
                    watch(method, transaction, bound);
                }
            };
            beans.getBeanProvider(DataSource.class).stream()
                    .filter(source -> DynamicDataSources.router(source).isPresent())
                    .forEach(source -> bound.beforeUseIfUnbound(DataSourceKeys.of(source), watch));
            return work.call();
        }
    }

    private void watch(Object method, Object transaction, BoundResources bound) {
        boolean seesStatements = DynamicDataSources.wrapConnections(
                transaction,
                bound,
                connection -> WatchedConnection.of(connection, sql -> check(method, connection, sql)));
        if (!seesStatements) {
            warn(method);
        }
    }

    private void check(Object method, Connection connection, String sql) throws SQLException {
        SqlText text = SqlText.read(sql, Dialect.syntaxOf(connection));
        if (text.writes() || text.locks()) {
            throw new ConfigurationException(method + " cannot write or lock rows inside @DSTransactional, because its"
                    + " lock would be released before the commit. " + REMEDY);
        }
        warn(method); // a query can call a function that writes
    }

    private void warn(Object method) {
        if (warned.add(method.toString())) {
            log.warn(
                    "{} uses the database inside @DSTransactional, so its lock is released before the commit. That is"
                            + " harmless if it only reads. Does it call a procedure or function that writes? {}",
                    method,
                    REMEDY);
        }
    }
}
