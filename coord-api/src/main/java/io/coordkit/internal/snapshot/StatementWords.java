package io.coordkit.internal.snapshot;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads one statement in the form of {@code SqlText}, for its {@link StatementEffect}s. Not thread-safe. */
final class StatementWords {
    private static final Pattern TOKEN = Pattern.compile("'[^']*+'|[\\w$\\P{ASCII}]++|[^ ]");
    private static final Set<String> QUERIES = Set.of("SELECT", "WITH", "TABLE", "VALUES");
    private static final Set<String> WRITES = Set.of("INSERT", "UPDATE", "DELETE", "REPLACE", "MERGE");
    private static final Set<String> ROUTINES = Set.of("CALL", "DO", "EXECUTE", "HANDLER", "BEGIN", "DECLARE", "COPY");
    private static final Set<String> ABOUT_SCHEMA = Set.of("SHOW", "DESCRIBE", "DESC");
    private static final Set<String> ABOUT_SERVER = Set.of("GLOBAL", "SESSION", "STATUS", "VARIABLES", "WARNINGS");
    private static final Set<String> CONTROLS = Set.of("SET", "SHOW", "LOCK", "SAVEPOINT", "RELEASE", "ROLLBACK");
    private static final Set<String> AFTER_FOR = Set.of("UPDATE", "SHARE", "NO", "KEY");

    /** One {@code SELECT}. A locking clause covers only its own tables, and not those of subqueries. */
    private static final class Query {
        final int depth;
        int tables;
        int lockedTables;
        boolean isInFrom;

        Query(int depth) {
            this.depth = depth;
        }
    }

    private final boolean locksReadLatest;
    private final List<String> words;
    private final String kind;
    private final Deque<Query> open = new ArrayDeque<>();
    private int depth;
    private boolean hasTable;
    private boolean hasUnlockedTable;
    private boolean hasUnknownCall;
    private boolean locksOrWrites;

    /** @param locksReadLatest whether writes and locking reads see the latest rows, and start no snapshot */
    StatementWords(String statement, boolean locksReadLatest) {
        List<String> all =
                TOKEN.matcher(statement).results().map(MatchResult::group).toList();
        boolean hasPrefix = statement.startsWith("SET STATEMENT "); // MariaDB's settings for one statement
        this.words = hasPrefix ? all.subList(all.indexOf("FOR") + 1, all.size()) : all;
        this.locksReadLatest = locksReadLatest;
        this.kind = words.stream().filter(word -> !word.equals("(")).findFirst().orElse("");
        for (int i = 0; i < words.size(); i++) {
            read(i);
        }
        closeFrom(Integer.MIN_VALUE);
    }

    boolean readsSnapshot() {
        if (WRITES.contains(kind)) {
            return !locksReadLatest && (hasTable || !kind.equals("INSERT"));
        }
        boolean evaluates = QUERIES.contains(kind) || kind.equals("SET");
        return ROUTINES.contains(kind)
                || (evaluates && (hasUnknownCall || (locksReadLatest ? hasUnlockedTable : hasTable)));
    }

    boolean startsSnapshot() {
        boolean readsSchema = ABOUT_SCHEMA.contains(kind) && !ABOUT_SERVER.contains(word(1));
        return readsSnapshot() || (locksReadLatest ? readsSchema : !CONTROLS.contains(kind));
    }

    boolean leavesTrace() {
        // A commit changes no variable of MySQL. It does reset those of PostgreSQL's SET LOCAL.
        boolean setsVariable = locksReadLatest && kind.equals("SET") && !words.contains("AUTOCOMMIT");
        return (QUERIES.contains(kind) || setsVariable)
                ? (locksOrWrites || hasUnknownCall)
                : !ABOUT_SCHEMA.contains(kind);
    }

    private String word(int index) {
        return index >= 0 && index < words.size() ? words.get(index) : "";
    }

    private void read(int index) {
        String word = word(index);
        if (word(index - 1).equals(".") && !word.equals("(") && !word.equals(")")) {
            return; // a qualified name is no keyword
        }
        Query query = open.peek();
        switch (word) {
            case "(" -> {
                hasUnknownCall |= isUnknownCall(index - 1);
                depth++;
            }
            case ")" -> closeFrom(depth--);
            case "SELECT", "TABLE" -> {
                closeFrom(depth); // the previous part of a union
                open.push(new Query(depth));
                open.element().tables = word.equals("TABLE") ? 1 : 0;
            }
            case "INTO" -> locksOrWrites = true;
            case "INSERT", "UPDATE", "DELETE", "MERGE" ->
                locksOrWrites |= !word(index + 1).equals("(");
            case "FOR", "LOCK" -> readLockingClause(index);
            default -> {
                if (query != null) {
                    countTable(query, index);
                }
            }
        }
    }

    private void countTable(Query query, int index) {
        boolean isOwn = query.depth == depth;
        switch (word(index)) {
            case "FROM" -> {
                query.isInFrom |= isOwn;
                query.tables += isOwn && !word(index + 1).equals("DUAL") ? 1 : 0;
            }
            case "JOIN", "STRAIGHT_JOIN" -> query.tables++;
            case "," -> query.tables += isOwn && query.isInFrom ? 1 : 0;
            case "WHERE", "GROUP", "ORDER", "LIMIT", "OF" -> query.isInFrom &= !isOwn;
            default -> {}
        }
    }

    private void readLockingClause(int index) {
        if (!(word(index).equals("FOR")
                ? AFTER_FOR.contains(word(index + 1))
                : word(index + 1).equals("IN"))) {
            return;
        }
        locksOrWrites = true;
        Query query = open.peek();
        if (query != null && query.depth == depth) {
            int named = 1;
            boolean hasNames = word(index + 2).equals("OF");
            while (hasNames
                    && word(index + 2 + 2 * named).equals(",")
                    && !word(index + 1 + 2 * named).equals("FOR")) {
                named++;
            }
            query.lockedTables += hasNames ? named : query.tables;
        }
    }

    private void closeFrom(int least) {
        while (!open.isEmpty() && open.element().depth >= least) {
            Query query = open.pop();
            hasTable |= query.tables > 0;
            hasUnlockedTable |= query.tables > query.lockedTables;
        }
    }

    /** A stored function may read and write. */
    private boolean isUnknownCall(int index) {
        String name = word(index);
        boolean isName = name.length() > 1 || (!name.isEmpty() && isNamePart(name.charAt(0)));
        return isName
                && (word(index - 1).equals(".") || !HarmlessCalls.contains(name, locksReadLatest))
                && !namesColumns(index + 1);
    }

    /** Whether this parenthesis is the first of {@code WITH name (columns) AS (SELECT}. */
    private boolean namesColumns(int opening) {
        int end = opening + 1;
        while (end < words.size() && !word(end).equals("(") && !word(end).equals(")")) {
            end++;
        }
        return word(end).equals(")")
                && word(end + 1).equals("AS")
                && word(end + 2).equals("(")
                && QUERIES.contains(word(end + 3));
    }

    private static boolean isNamePart(char letter) {
        return Character.isLetterOrDigit(letter) || letter == '_' || letter == '$' || letter > 127;
    }
}
