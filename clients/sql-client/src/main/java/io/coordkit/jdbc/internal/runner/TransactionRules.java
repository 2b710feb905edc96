package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlText;
import java.util.regex.Pattern;

/**
 * Tells which SQL statements end the transaction that they run in. Some databases commit by themselves before they
 * change the definition of a table, and before many other statements, even if the statement then fails.
 *
 * <p>Each {@link Dialect} has two lists: statements that end the transaction, and harmless statements. Any other
 * statement, such as {@code CALL}, may or may not end the transaction.
 */
final class TransactionRules {
    /** Statements that are harmless on every database, by their first word. */
    private static final Pattern HARMLESS = Pattern.compile(
            "\\s*+(SELECT|INSERT|UPDATE|DELETE|MERGE|REPLACE|WITH|VALUES|TABLE|SHOW|EXPLAIN|SAVEPOINT|RELEASE)\\b",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern EXPLICIT_END =
            Pattern.compile("(ABORT|COMMIT|END|PREPARE|ROLLBACK|SET\\b.*\\bAUTOCOMMIT|XA)\\b");

    /** What a statement does to its transaction. */
    enum Effect {
        NONE,
        UNKNOWN,
        ENDS
    }

    private TransactionRules() {}

    /** Whether the text is a single statement that never ends its transaction, on any database. This check is fast. */
    static boolean isPlain(String sql) {
        return HARMLESS.matcher(sql).lookingAt() && sql.indexOf(';') < 0;
    }

    /** Whether a statement that ends its transaction has no other purpose. */
    static boolean isExplicitEnd(String statement) {
        return EXPLICIT_END.matcher(statement).lookingAt();
    }

    /** @param statement a statement in the form that {@link SqlText} returns */
    static Effect effect(String statement, Dialect dialect) {
        if (dialect.endingStatements().matcher(statement).lookingAt()) {
            return Effect.ENDS;
        }
        return isPlain(statement)
                        || dialect.harmlessStatements().matcher(statement).lookingAt()
                ? Effect.NONE
                : Effect.UNKNOWN;
    }
}
