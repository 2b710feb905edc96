package io.coordkit.internal.sql;

/**
 * A table whose schema is fixed. Statements that name it reach the same table, whatever the connection's own schema is.
 *
 * @param schema the name of the schema as the database stores it, without quotes
 * @param name a plain SQL identifier
 * @param qualified the name for statements
 * @param shown the name for messages, which has the schema if the user has set one
 */
public record QualifiedTable(String schema, String name, String qualified, String shown) {
    /** Returns the name for statements. */
    @Override
    public String toString() {
        return qualified;
    }
}
