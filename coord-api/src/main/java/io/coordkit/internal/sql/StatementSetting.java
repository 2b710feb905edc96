package io.coordkit.internal.sql;

/**
 * A setting of the server that applies only to some statements; see {@link Statements#with}. It must not stay on the
 * connection, which may serve the application next. Behind a pooler such as PgBouncer, it may even serve another one.
 *
 * @param set the statement that makes the setting
 * @param reset the statement that restores the earlier value; empty if the setting ends with its transaction
 */
public record StatementSetting(String set, String reset) {
    /** For databases that need no such setting. */
    public static final StatementSetting NONE = new StatementSetting("", "");
}
