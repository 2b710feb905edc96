package io.coordkit.txn.core.internal;

import org.jdbi.v3.core.config.Configurable;
import org.jdbi.v3.core.statement.ColonPrefixSqlParser;
import org.jdbi.v3.core.statement.SqlParser;
import org.jdbi.v3.core.statement.SqlStatements;

/**
 * A shared cache of SQL statements that Jdbi has parsed. Without it, Jdbi would parse every statement again
 * for each borrowed connection. This took a third of a participant's processor time. Thread-safe.
 */
public final class JdbiParseCache {
    /** Keeps the latest 1,000 statements. */
    private static final SqlParser PARSER = new ColonPrefixSqlParser();

    private JdbiParseCache() {}

    /** Makes a {@code Jdbi} or a handle use the cache, and returns it. */
    public static <T extends Configurable<T>> T sharedWith(T jdbi) {
        return jdbi.configure(SqlStatements.class, statements -> statements.setSqlParser(PARSER));
    }
}
