package io.coordkit.txn.core.internal;

/**
 * Where the table of a transaction log is.
 *
 * @param database the {@linkplain io.coordkit.internal.sql.Dialect#identity identity} of its database. On PostgreSQL, a copy,
 *     a standby and a restarted server each have another one
 */
public record LogLocation(String database, String schema) {
    /** The name of the table. */
    public static final String TABLE = "coordkit_txn_log";
}
