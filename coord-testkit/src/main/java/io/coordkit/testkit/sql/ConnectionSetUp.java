package io.coordkit.testkit.sql;

import java.util.function.Function;
import javax.sql.DataSource;

/**
 * What lies between a backend and its {@link SchemaAccount} in one rule of {@link SurroundingsContract}. Thread-safe.
 */
interface ConnectionSetUp extends AutoCloseable {
    /** The size of each pool, which is HikariCP's default. */
    int POOL_SIZE = 10;

    /** Opens a backend on a new pool. */
    <T> T open(Function<DataSource, T> backend);

    /** The URL to which the pools connect. */
    String jdbcUrl();

    /** Checks what the backends have left behind. They are closed by now. */
    void verify();

    /** Closes the pools. */
    @Override
    void close();
}
