package io.coordkit.jta;

import io.coordkit.internal.framework.Frameworks;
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
 * {@code sagas.start} join the caller's transaction. Coordkit's other statements never join it. The main rules
 * are in {@code docs/reference/your-code.md}. Stateless.
 *
 * <p>Hibernate flushes in an interposed synchronization. Coordkit's checks and timeouts cover such listeners only if
 * the manager is Narayana, and nothing wraps its transactions. With any other manager, call {@code flush()} at the end
 * of your code, and catch no SQL errors in such listeners.
 *
 * <h2>Further limits</h2>
 *
 * <ul>
 *   <li>Coordkit cannot see the statements that JPA sends. So let deadlock exceptions propagate, and avoid native
 *       queries that commit, such as {@code TRUNCATE} on MySQL: either ends the transaction while your code continues.
 *       A JPA statement times out after one minute, unless the pool's URL has a {@code socketTimeout}.
 *   <li>While a local step runs, {@code cancel} of its saga waits. Do not call it while you lock rows that the step
 *       needs.
 *   <li>The timeout of the JTA transaction manager also applies to your code. The commit itself is limited only by the
 *       pool's {@code socketTimeout}.
 *   <li>Agroal, the pool of Quarkus, rejects {@code rollback(savepoint)}. Use the SQL statements {@code SAVEPOINT} and
 *       {@code ROLLBACK TO SAVEPOINT}.
 *   <li>Without Spring, Coordkit rejects an Agroal pool that takes part in JTA, unless you pass it through {@code
 *       dataSource}. It cannot detect other JTA pools. With one of those, a {@code @Transactional} method in a step
 *       commits separately, even if the step fails.
 * </ul>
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
        JtaFramework framework = new JtaFramework(manager, new EnlistingPool(pool));
        Frameworks.add(framework);
        return new FrameworkDataSource(pool, framework);
    }
}
