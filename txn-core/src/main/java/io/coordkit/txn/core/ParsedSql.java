package io.coordkit.txn.core;

import io.coordkit.txn.core.internal.JdbiParseCache;
import org.jdbi.v3.core.config.Configurable;

/**
 * Internal: a shared cache of the SQL statements that the library Jdbi has parsed.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code JdbiParseCache}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class ParsedSql {
    private ParsedSql() {}

    public static <T extends Configurable<T>> T sharedWith(T jdbi) {
        return JdbiParseCache.sharedWith(jdbi);
    }
}
