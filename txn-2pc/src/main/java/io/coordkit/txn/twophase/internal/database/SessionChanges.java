package io.coordkit.txn.twophase.internal.database;

import io.coordkit.jdbc.internal.runner.SqlStatements;
import io.coordkit.sql.DatabaseKind;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Recognises the SQL texts that may change a session of one kind of database beyond the transaction. Thread-safe.
 *
 * @param statement finds such a change in a statement of {@link SqlStatements#of}
 * @param inPlain a text in upper case, without which a {@linkplain SqlStatements#isPlain plain} statement cannot change
 *     the session
 */
record SessionChanges(DatabaseKind database, Pattern statement, String inPlain) {
    /** Splits the text into its statements only if needed, because that is slow. */
    boolean areIn(String sql) {
        if (SqlStatements.isPlain(sql) && !sql.toUpperCase(Locale.ROOT).contains(inPlain)) {
            return false;
        }
        return SqlStatements.of(sql, database).stream().anyMatch(statement.asPredicate());
    }
}
