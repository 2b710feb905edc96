package io.coordkit.txn.core.internal.sql;

import io.coordkit.sql.DatabaseKind;
import java.util.List;

/** Splits SQL texts into their statements, for code that must recognise what these statements do. */
public final class SqlStatements {
    private SqlStatements() {}

    /** Returns the statements in upper case, with single spaces, without comments and without the text in quotes. */
    public static List<String> of(String sql, DatabaseKind database) {
        return TransactionRules.of(database).statements(sql);
    }
}
