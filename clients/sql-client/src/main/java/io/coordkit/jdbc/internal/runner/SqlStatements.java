package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlText;
import io.coordkit.sql.DatabaseKind;
import java.util.List;

/** Splits SQL texts into their statements, for code that must recognise what these statements do. */
public final class SqlStatements {
    private SqlStatements() {}

    /** Returns the statements in the simplified form that {@link SqlText} describes. */
    public static List<String> of(String sql, DatabaseKind database) {
        return SqlText.read(sql, Dialect.of(database).syntax()).statements();
    }

    /** Whether the text is a single plain statement, such as a query or an update. This check is fast. */
    public static boolean isPlain(String sql) {
        return TransactionRules.isPlain(sql);
    }
}
