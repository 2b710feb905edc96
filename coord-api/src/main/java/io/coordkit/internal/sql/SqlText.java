package io.coordkit.internal.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Simplifies an SQL text, so that the kind of each statement can be recognised. The result is in upper case, with
 * single spaces and without comments. A quoted part becomes {@code ''}, or {@code 'WORD'} if it is a single word.
 */
public final class SqlText {
    private static final Pattern QUOTED_WORD = Pattern.compile("['\"`](\\w++)['\"`]");
    private static final Pattern WRITE = Pattern.compile(
            "(INSERT|UPDATE|DELETE|MERGE|REPLACE|TRUNCATE)\\b|WITH\\b.*[()] ?(INSERT INTO|UPDATE|DELETE|MERGE INTO)\\b");
    private static final Pattern LOCK =
            Pattern.compile("^LOCK\\b|\\b(FOR (NO KEY )?UPDATE|FOR (KEY )?SHARE|LOCK IN SHARE MODE)\\b");

    private final String sql;
    private final SqlSyntax syntax;
    private final Matcher token;
    private final List<String> statements = new ArrayList<>();
    private final StringBuilder statement = new StringBuilder();
    private int position;
    private boolean inCodeComment;
    private boolean hasCodeComment;
    private boolean inBody;

    private SqlText(String sql, SqlSyntax syntax) {
        this.sql = sql;
        this.syntax = syntax;
        this.token = syntax.word().matcher(sql);
    }

    public static SqlText read(String sql, SqlSyntax syntax) {
        SqlText text = new SqlText(sql, syntax);
        while (text.position < sql.length()) {
            text.readToken();
        }
        text.endStatement();
        return text;
    }

    public List<String> statements() {
        return statements;
    }

    /** Whether the statements depend on the server's version. They were read as if the server ran all such comments. */
    public boolean hasCodeComment() {
        return hasCodeComment;
    }

    /** Whether a statement changes rows. What a procedure or a function does is unknown. */
    public boolean writes() {
        return statements.stream().anyMatch(each -> WRITE.matcher(each).lookingAt());
    }

    /** Whether a statement is a locking read, or locks a table. */
    public boolean locks() {
        return statements.stream().anyMatch(each -> LOCK.matcher(each).find());
    }

    private void readToken() {
        if (skip(syntax.quoted())) {
            Matcher word = QUOTED_WORD.matcher(sql).region(token.start(), position);
            statement.append('\'').append(word.matches() ? word.group(1) : "").append('\'');
        } else if (skip(syntax.word())) {
            statement.append(token.group());
        } else if (skipComment()) {
            statement.append(' ');
        } else if (skip(";")) {
            endStatement();
        } else {
            statement.append(sql.charAt(position++));
        }
    }

    private boolean skipComment() {
        if (skip(syntax.codeComment())) {
            inCodeComment = true;
            hasCodeComment = true;
            return true;
        }
        if (inCodeComment && skip("*/")) {
            inCodeComment = false;
            return true;
        }
        if (!skip("/*")) {
            return skip(syntax.lineComment());
        }
        int depth = 1;
        while (depth > 0 && position < sql.length()) {
            if (skip("*/")) {
                depth--;
            } else if (syntax.nestsComments() && skip("/*")) {
                depth++;
            } else {
                position++;
            }
        }
        return true;
    }

    private boolean skip(Pattern pattern) {
        boolean found = token.usePattern(pattern).region(position, sql.length()).lookingAt();
        position = found ? token.end() : position;
        return found;
    }

    private boolean skip(String text) {
        boolean found = sql.startsWith(text, position);
        position += found ? text.length() : 0;
        return found;
    }

    /** Removes parentheses before the statement's first word, and the braces and question mark of a JDBC call. */
    private void endStatement() {
        String text = statement.toString().toUpperCase(Locale.ROOT).replaceAll("\\s+", " ");
        String kind = text.replaceFirst("^[^A-Z]+", "").strip();
        statement.setLength(0);
        if (inBody && kind.startsWith("END")) {
            inBody = false;
        } else if (!kind.isEmpty()) {
            statements.add(kind);
            inBody |= syntax.opensBody().matcher(kind).matches();
        }
    }
}
