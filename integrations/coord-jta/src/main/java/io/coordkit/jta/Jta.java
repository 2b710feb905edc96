package io.coordkit.jta;

import io.coordkit.jdbc.internal.pool.EnlistingPool;
import io.coordkit.jdbc.internal.pool.FrameworkDataSource;
import jakarta.transaction.TransactionManager;
import java.util.Objects;
import javax.sql.DataSource;

/**
 * Integrates Coordkit with the application's JTA transactions, such as those of Quarkus.
 *
 * <pre>{@code
 * Coordkit.on(Jta.dataSource(pool, transactionManager))
 * }</pre>
 *
 * <p>Each step then runs in a new JTA transaction, which also contains Coordkit's record of that step. The same holds
 * for a {@link io.coordkit.txn.LocalWork} and its decision. {@code outbox.send}, {@code inbox.once} and
 * {@code sagas.startInTransaction} join the caller's transaction. Coordkit's other statements never join it. The limits
 * are in {@code docs/reference/your-code.md}. Stateless.
 *
 * <p>Hibernate flushes in an interposed synchronization. Coordkit's checks and timeouts cover such listeners only if
 * the manager is Narayana, and nothing wraps its transactions. With any other manager, call {@code flush()} at the end
 * of your code, and catch no SQL errors in such listeners.
 */
public final class Jta {
    private Jta() {}

    /**
     * Returns the data source for {@code Coordkit.on}, or for any component that you open yourself. Do not wrap it. The
     * rest of the application keeps using the pool. The result is thread-safe.
     *
     * @param pool must enlist its connections with the manager, and give each transaction one connection. Otherwise a
     *     {@link io.coordkit.ConfigurationException} fails the startup of participants and of sagas with local steps.
     *     Other transactions fail with it before they write
     */
    public static DataSource dataSource(DataSource pool, TransactionManager manager) {
        Objects.requireNonNull(pool, "pool");
        Objects.requireNonNull(manager, "manager");
        return new FrameworkDataSource(pool, new JtaFramework(manager, new EnlistingPool(pool)));
    }
}
