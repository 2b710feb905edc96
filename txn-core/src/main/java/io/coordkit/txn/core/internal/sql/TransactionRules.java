package io.coordkit.txn.core.internal.sql;

import static io.coordkit.txn.core.internal.sql.SqlSyntax.anyOf;
import static io.coordkit.txn.core.internal.sql.SqlSyntax.between;

import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells which SQL statements end the transaction that they run in. Databases commit by themselves before they change
 * the definition of a table, and before many other statements, even if the statement then fails.
 *
 * <p>Each database has two lists: statements that end the transaction, and harmless statements. Any other statement,
 * such as {@code CALL}, may or may not end the transaction. So {@link #watch} is called before it, and {@link #isSame}
 * after it. If a database can change tables inside a transaction, its first list is short.
 *
 * <p>PostgreSQL commits only when it is told to. But after a failed statement, it accepts nothing except a rollback,
 * and treats a commit as a rollback, without an error. A commit also fails if a deferred constraint is violated. So
 * {@link #refusal} is called before a commit.
 *
 * <p>Sources: "Statements That Cause an Implicit Commit" in the manuals of MySQL and MariaDB. H2's manual has no such
 * list. Its statements were tried one by one, and the tests try them again.
 */
enum TransactionRules {
    MYSQL(
            "(ALTER|BACKUP|CHECK|COMMIT|FLUSH|GRANT|INSTALL|LOCK|OPTIMIZE|RENAME|REPAIR|RESET|REVOKE|TRUNCATE|UNINSTALL|XA)\\b"
                    + "|ANALYZE (LOCAL |NO_WRITE_TO_BINLOG )?TABLE\\b"
                    + "|(BEGIN|BEGIN WORK|START TRANSACTION)\\b(?! NOT ATOMIC)"
                    + "|CREATE (?!(OR REPLACE )?TEMPORARY TABLE\\b)|DROP (?!(TEMPORARY|PREPARE)\\b)"
                    + "|ROLLBACK\\b(?! (WORK )?TO\\b)"
                    + "|SET (PASSWORD|DEFAULT ROLE)\\b"
                    + "|SET\\b.*(?<![^@]@)\\bAUTOCOMMIT'?+ ?+:?= ?+(?!(0|OFF|'OFF'|FALSE) ?(,|$))",
            "(CREATE|DESC|DESCRIBE|DO|DROP|LOAD DATA|PREPARE|ROLLBACK|SET(?! STATEMENT)|USE)\\b") {
        private static final int NO_SUCH_SAVEPOINT = 1305;

        @Override
        String mode(Connection session) throws SQLException {
            return value(session, "SELECT @@SESSION.sql_mode");
        }

        @Override
        SqlSyntax newSyntax(String mode) {
            boolean escapes = !mode.contains("NO_BACKSLASH_ESCAPES");
            return new SqlSyntax(
                    anyOf(
                            between('\'', escapes),
                            between('"', escapes && !mode.contains("ANSI_QUOTES")),
                            between('`', false)),
                    anyOf("(?:#|--(?![^\\p{Cntrl} ]))[^\\n]*+"),
                    false,
                    anyOf("/\\*M?!\\d*+"),
                    anyOf("[\\w$]++"),
                    SqlSyntax.NEVER);
        }

        /** Sets a savepoint, which disappears when the transaction ends. */
        @Override
        @Nullable
        String watch(Connection session) throws SQLException {
            execute(session, "SAVEPOINT coordkit_watch");
            return null;
        }

        @Override
        boolean isSame(Connection session, @Nullable String watched) throws SQLException {
            try {
                execute(session, "RELEASE SAVEPOINT coordkit_watch");
                return true;
            } catch (SQLException e) {
                if (e.getErrorCode() == NO_SUCH_SAVEPOINT) {
                    return false;
                }
                throw e;
            }
        }
    },
    H2(
            "(ANALYZE|COMMENT|COMMIT|DEALLOCATE|DROP|GRANT|PREPARE|REVOKE|RUNSCRIPT|SCRIPT|SHUTDOWN|TRUNCATE)\\b"
                    + "|ALTER (?!SEQUENCE\\b)|CREATE (?!SEQUENCE\\b|.*[ )]TRANSACTIONAL\\b)"
                    + "|ROLLBACK\\b(?! TO\\b)"
                    + "|SET (AUTOCOMMIT\\b(?! ?(=|TO)? ?(0|OFF|FALSE)$)|SESSION CHARACTERISTICS\\b)",
            "(ROLLBACK|SET SCHEMA)\\b") {
        @Override
        String mode(Connection session) {
            return "";
        }

        @Override
        SqlSyntax newSyntax(String mode) {
            return new SqlSyntax(
                    anyOf(between('\'', false), between('"', false), between('`', false), "\\$\\$.*?(?:\\$\\$|\\z)"),
                    anyOf("(?:--|//)[^\\r\\n]*+"),
                    true,
                    SqlSyntax.NEVER,
                    anyOf("\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*+"),
                    SqlSyntax.NEVER);
        }

        /** Returns the transaction's id; null until the transaction has written something. */
        @Override
        @Nullable
        String watch(Connection session) throws SQLException {
            try (Statement statement = session.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT TRANSACTION_ID()")) {
                rows.next();
                return rows.getString(1);
            }
        }

        /**
         * Compares the ids of the transactions. A savepoint would not help, because H2 reports no error for an unknown
         * one.
         */
        @Override
        boolean isSame(Connection session, @Nullable String watched) throws SQLException {
            return watched == null || Objects.equals(watched, watch(session));
        }
    },
    POSTGRESQL("(COMMIT|END|ABORT|PREPARE TRANSACTION)\\b|ROLLBACK\\b(?! ((WORK|TRANSACTION) )?TO\\b)", "") {
        @Override
        String mode(Connection session) throws SQLException {
            return value(session, "SHOW standard_conforming_strings");
        }

        @Override
        SqlSyntax newSyntax(String mode) {
            boolean escapes = mode.equals("off");
            // A string continues, with its kind of escapes, if the next line begins with a quote.
            String gap = "(?:[ \\t\\f]|--[^\\r\\n]*+)*+[\\r\\n](?:\\s|--[^\\r\\n]*+)*+";
            String escaping = between('\'', true) + "(?:" + gap + between('\'', true) + ")*+";
            String letter = "[A-Za-z_\\P{ASCII}]";
            return new SqlSyntax(
                    anyOf(
                            "[eE]" + escaping,
                            between('\'', escapes),
                            between('"', false),
                            "(\\$(?:" + letter + "[\\w\\P{ASCII}]*+)?\\$).*?(?:\\1|\\z)"),
                    anyOf("--[^\\r\\n]*+"),
                    true,
                    SqlSyntax.NEVER,
                    anyOf(letter + "[\\w$\\P{ASCII}]*+"),
                    anyOf("CREATE (OR REPLACE )?(FUNCTION|PROCEDURE)\\b.*\\bBEGIN ATOMIC\\b(?! END\\b).*"));
        }

        @Override
        @Nullable
        String watch(Connection session) {
            return null;
        }

        @Override
        boolean isSame(Connection session, @Nullable String watched) {
            return true;
        }

        @Override
        @Nullable
        SQLException refusal(Connection session) {
            try {
                execute(session, "SET CONSTRAINTS ALL IMMEDIATE"); // checks deferred constraints at once
                return null;
            } catch (SQLException e) {
                return e;
            }
        }
    };

    /** What a statement does to its transaction. */
    enum Effect {
        NONE,
        UNKNOWN,
        ENDS
    }

    private static final String HARMLESS =
            "(SELECT|INSERT|UPDATE|DELETE|MERGE|REPLACE|WITH|VALUES|TABLE|SHOW|EXPLAIN|SAVEPOINT|RELEASE)\\b";
    /** Recognises most harmless statements by their first word. */
    private static final Pattern PLAIN = Pattern.compile("\\s*+" + HARMLESS, Pattern.CASE_INSENSITIVE);

    @SuppressWarnings("ImmutableEnumChecker") // a cache
    private final Map<String, SqlSyntax> syntaxes = new ConcurrentHashMap<>();

    private final Pattern ending;
    private final Pattern harmless;

    /**
     * @param harmless harmless statements, which do not end the transaction; {@code ending} has priority. If this is
     *     empty, all other statements are harmless
     */
    TransactionRules(String ending, String harmless) {
        this.ending = Pattern.compile(ending);
        this.harmless = Pattern.compile(HARMLESS + "|" + harmless);
    }

    static TransactionRules of(DatabaseKind dialect) {
        return switch (dialect) {
            case MYSQL -> MYSQL;
            case H2 -> H2;
            case POSTGRESQL -> POSTGRESQL;
        };
    }

    /** Whether the text is a single statement that never ends its transaction, on any database. This check is fast. */
    static boolean isPlain(String sql) {
        return PLAIN.matcher(sql).lookingAt() && sql.indexOf(';') < 0;
    }

    /** Returns the session's setting that decides what a backslash in quotes means. */
    abstract String mode(Connection session) throws SQLException;

    abstract SqlSyntax newSyntax(String mode);

    /** @param mode the result of {@link #mode}, or empty for the database's default */
    SqlSyntax syntax(String mode) {
        return syntaxes.computeIfAbsent(mode, this::newSyntax);
    }

    private static String value(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }

    /** @param statement a statement in the form that {@link SqlText} returns */
    Effect effect(String statement) {
        if (ending.matcher(statement).lookingAt()) {
            return Effect.ENDS;
        }
        return harmless.matcher(statement).lookingAt() ? Effect.NONE : Effect.UNKNOWN;
    }

    /** Remembers the transaction that is open on that connection. */
    abstract @Nullable String watch(Connection session) throws SQLException;

    /** Whether that transaction is still open. */
    abstract boolean isSame(Connection session, @Nullable String watched) throws SQLException;

    /**
     * Returns why the database would roll back the transaction at a commit; null if it would not.
     */
    @Nullable
    SQLException refusal(Connection session) {
        return null;
    }

    private static void execute(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.execute(sql);
        }
    }
}
