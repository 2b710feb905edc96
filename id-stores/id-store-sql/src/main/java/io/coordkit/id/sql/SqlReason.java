package io.coordkit.id.sql;

import io.coordkit.internal.Secrets;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Returns the database's own error message, without the text that Jdbi adds and without passwords. */
final class SqlReason {
    private SqlReason() {}

    static String of(Exception failure) {
        return Secrets.hide(String.valueOf(message(failure)));
    }

    private static @Nullable String message(Exception failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException) {
                return cause.getMessage();
            }
        }
        return failure.getMessage();
    }
}
