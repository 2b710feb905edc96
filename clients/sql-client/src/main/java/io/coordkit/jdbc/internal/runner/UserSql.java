package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlText;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An SQL text of the application. Parsing can take longer than running a statement. So the text is parsed at most once,
 * however often it runs, and not at all if its first word says enough. Thread-safe.
 */
final class UserSql {
    private static final Pattern FIRST_WORD = Pattern.compile(
            "\\s*+(?:(?<read>SELECT)|(?<rows>UPDATE|DELETE)|INSERT|MERGE|REPLACE)\\b", Pattern.CASE_INSENSITIVE);

    private static final Pattern PROCEDURE = Pattern.compile("^[{?= ]*(CALL|EXECUTE|DO)\\b");

    /** How a statement may change rows. */
    enum Change {
        NONE,
        /** An update or a delete. Other writes, such as {@code TRUNCATE}, can report 0 rows after changing some. */
        IF_ROWS_ARE_REPORTED,
        IF_SUCCESSFUL,
        /** A procedure or a list of statements, which can fail after a write. */
        EVEN_IF_FAILED
    }

    final String sql;
    /** Whether the statement must run in {@link CommitBlocker#watched}. */
    final boolean mayEndTransaction;

    private final @Nullable SqlText parsed;
    private final boolean asksForKeys;
    private volatile @Nullable Change change;

    /** @param parsed null for a text that {@linkplain TransactionRules#isPlain is plain} */
    UserSql(String sql, @Nullable SqlText parsed, boolean mayEndTransaction) {
        this(sql, parsed, mayEndTransaction, false);
    }

    private UserSql(String sql, @Nullable SqlText parsed, boolean mayEndTransaction, boolean asksForKeys) {
        this.asksForKeys = asksForKeys;
        this.sql = sql;
        this.parsed = parsed;
        this.mayEndTransaction = mayEndTransaction;
    }

    boolean isPlain() {
        return parsed == null;
    }

    /** Returns this text for a statement that returns generated keys. */
    UserSql withKeys() {
        return new UserSql(sql, parsed, mayEndTransaction, true);
    }

    /** Whether this is a single insert, update or delete, whose only result is its count. */
    boolean isBareWrite() {
        Matcher first = FIRST_WORD.matcher(sql);
        return isPlain() && !asksForKeys && first.lookingAt() && first.group("read") == null;
    }

    /** Whether the text may change rows, as a procedure may too. Sends no statement. */
    static boolean mayWrite(String sql, Connection connection) throws SQLException {
        Matcher first = FIRST_WORD.matcher(sql);
        if (TransactionRules.isPlain(sql) && first.lookingAt()) {
            return first.group("read") == null;
        }
        SqlText text = SqlText.read(sql, Dialect.of(connection).syntax());
        return text.writes()
                || text.hasCodeComment()
                || text.statements().stream().anyMatch(PROCEDURE.asPredicate());
    }

    Change change(Statements session) throws SQLException {
        Change known = change;
        if (known == null) {
            known = mayEndTransaction ? Change.EVEN_IF_FAILED : classify(session);
            change = known;
        }
        return known;
    }

    private Change classify(Statements session) throws SQLException {
        Matcher first = FIRST_WORD.matcher(sql);
        if (parsed == null && first.lookingAt()) {
            return first.group("read") != null ? Change.NONE : ofWrite(first);
        }
        SqlText text =
                parsed != null ? parsed : SqlText.read(sql, session.dialect().syntax());
        if (!text.writes()) {
            return Change.NONE;
        }
        return text.statements().size() > 1
                ? Change.EVEN_IF_FAILED
                : ofWrite(first.reset(text.statements().get(0)));
    }

    private static Change ofWrite(Matcher first) {
        return first.lookingAt() && first.group("rows") != null ? Change.IF_ROWS_ARE_REPORTED : Change.IF_SUCCESSFUL;
    }
}
