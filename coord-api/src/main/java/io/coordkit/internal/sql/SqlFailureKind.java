package io.coordkit.internal.sql;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.SecretMasking;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a failure of a database means. Each {@link Dialect} knows its own codes, and this class the standard ones. */
public enum SqlFailureKind {
    /** A deadlock, or a concurrent update. The transaction can run again. */
    CONFLICT,
    /** The database has stopped waiting for a locked row or table. The transaction can run again. */
    LOCK_TIMEOUT,
    DUPLICATE_KEY,
    /** The result is unknown. */
    LOST_CONNECTION,
    /** The server, the schema or the connection accepts no writes. */
    READ_ONLY,
    /** The statement is too large, and has changed nothing. */
    TOO_LARGE,
    /** A column cannot store a text in the database's encoding. */
    UNSTORABLE_TEXT,
    NO_RIGHT,
    BAD_LOGIN,
    NO_DATABASE,
    NO_SCHEMA,
    NO_DRIVER,
    BAD_URL,
    /** The statement does not fit the tables. */
    BAD_STATEMENT,
    /** The table was created or rebuilt after the first read of this transaction. Only a new one can use it. */
    NEWER_TABLE,
    /** The wall filter of the pool Druid has rejected the statement, and the database has not seen it. */
    FILTERED,
    OTHER;

    /** Returns the meaning of the first {@link SQLException} among the failure and its causes. */
    public static SqlFailureKind of(@Nullable Throwable failure) {
        return cause(failure)
                .map(sql -> Dialect.all()
                        .flatMap(dialect -> dialect.classify(sql).stream())
                        .findFirst()
                        .orElseGet(() -> standard(sql)))
                .orElse(OTHER);
    }

    private static SqlFailureKind standard(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        if (String.valueOf(failure.getMessage()).startsWith("No suitable driver")) {
            return NO_DRIVER;
        }
        if (String.valueOf(failure.getMessage()).startsWith("sql injection violation")) {
            return FILTERED;
        }
        return switch (state) {
            case "40001" -> CONFLICT;
            case "23505" -> DUPLICATE_KEY;
            case "25006" -> READ_ONLY;
            case "22001", "22021" -> UNSTORABLE_TEXT;
            case "3D000" -> NO_DATABASE;
            case "3F000" -> NO_SCHEMA;
            default ->
                switch (state.substring(0, Math.min(2, state.length()))) {
                    case "08" -> LOST_CONNECTION;
                    case "28" -> BAD_LOGIN;
                    case "42" -> BAD_STATEMENT;
                    default -> OTHER;
                };
        };
    }

    /** Returns the first {@link SQLException} among the failure and its causes. */
    public static Optional<SQLException> cause(@Nullable Throwable failure) {
        return Causes.first(SQLException.class, failure);
    }

    /** Returns the name of the server's setting, if that timeout has caused the failure or one of its causes. */
    public static Optional<String> exceededLimit(Throwable failure) {
        return Causes.chain(failure)
                .filter(SQLException.class::isInstance)
                .flatMap(
                        cause -> Dialect.all().flatMap(dialect -> dialect.exceededLimit((SQLException) cause).stream()))
                .findFirst();
    }

    /** Returns the database's own message, without passwords and without the text that libraries add. An exception without a message is named by its class. */
    public static String reason(Throwable failure) {
        String message = cause(failure)
                .map(Throwable::getMessage)
                .or(() -> Optional.ofNullable(failure.getMessage()))
                .orElseGet(() -> Causes.root(failure).toString());
        String reason = SecretMasking.hide(message).strip();
        // The filter quotes the whole statement, which may be the script of a table.
        return of(failure) == FILTERED
                ? "the filter 'wall' of the Druid pool has refused a statement: " + reason.replaceFirst("(?s)\\R.*", "")
                : reason;
    }

    /** Whether another transaction was in the way, so that this one can run again. */
    public boolean isContention() {
        return this == CONFLICT || this == LOCK_TIMEOUT;
    }

    /** Whether the account lacks a right, or the server rejects writes. */
    public boolean isForbidden() {
        return this == NO_RIGHT || this == READ_ONLY;
    }

    /** What the user must do before a start can succeed, in a sentence. Empty if it may succeed without a change. */
    public Optional<String> remedy() {
        return switch (this) {
            case NO_DRIVER ->
                Optional.of("Add the database's JDBC driver to the class path, org.postgresql:postgresql for PostgreSQL"
                        + " and com.mysql:mysql-connector-j for MySQL and MariaDB. A URL that names a wrapper, such as"
                        + " jdbc:p6spy:, also needs the wrapper's jar. If the driver is present, correct"
                        + " the URL, or let your build merge the service files of a shaded jar");
            case BAD_LOGIN -> Optional.of("Correct user and password, or the account");
            case NO_DATABASE -> Optional.of("Create the database, or correct its name in the URL");
            case NO_SCHEMA -> Optional.of("Create the schema, or correct the account's search_path");
            case READ_ONLY -> Optional.of("Connect to the primary server, or to a database that accepts writes");
            case NO_RIGHT -> Optional.of("Grant the account this right");
            case BAD_URL -> Optional.of("Correct the URL");
            case BAD_STATEMENT -> Optional.of("Correct the table or the account");
            case FILTERED ->
                Optional.of(
                        "Remove wall from the pool's filters, or set the filter's throwException to false. Locks and"
                                + " ids can also use a pool of their own");
            case CONFLICT,
                    LOCK_TIMEOUT,
                    DUPLICATE_KEY,
                    LOST_CONNECTION,
                    TOO_LARGE,
                    UNSTORABLE_TEXT,
                    NEWER_TABLE,
                    OTHER -> Optional.empty();
        };
    }
}
