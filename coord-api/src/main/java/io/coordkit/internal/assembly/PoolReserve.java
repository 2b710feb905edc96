package io.coordkit.internal.assembly;

import javax.sql.DataSource;

/**
 * Keeps the reserved connections of a Coordkit instance from its start. When a component opens at its first use, its
 * callers may already hold all other connections. The SQL client provides this through {@link java.util.ServiceLoader}.
 */
public interface PoolReserve {
    /** Returns the action that gives the connections back. Keeps none if the pool is too small, unknown or down. */
    Runnable keep(DataSource pool, PartContext context);
}
