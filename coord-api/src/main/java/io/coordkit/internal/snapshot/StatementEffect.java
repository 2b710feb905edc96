package io.coordkit.internal.snapshot;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlText;
import io.coordkit.sql.DatabaseKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * What an SQL text may do to a transaction under REPEATABLE READ. In doubt, a text reads and leaves a trace. The
 * insides of views and triggers are unknown. Classifying takes time linear in the text. Thread-safe.
 */
enum StatementEffect {
    /** May start the snapshot. A read of the schema does, although no lock protects its answer. */
    STARTS_SNAPSHOT,
    /** May use the rows of the snapshot. */
    READS_SNAPSHOT,
    /** May write, lock or set something, so that a commit would make a difference. */
    LEAVES_TRACE,
    BEGINS,
    ENDS;

    static final int MAX_CACHED_TEXTS = 1024;
    private static final int MAX_CACHED_LENGTH = 4096;

    private static final Set<StatementEffect> WRITE = Set.of(LEAVES_TRACE);
    private static final Pattern PLAIN_WRITE =
            Pattern.compile("\\s*+(?:INSERT|UPDATE|DELETE|REPLACE)\\b[^;]*+", Pattern.CASE_INSENSITIVE);
    private static final Pattern END = Pattern.compile("(?:COMMIT|ROLLBACK)(?: WORK| TRANSACTION)?( AND CHAIN)?");
    private static final Pattern BEGIN = Pattern.compile("(?:BEGIN(?! NOT ATOMIC)|START TRANSACTION)\\b");

    private record Text(DatabaseKind database, String sql) {}

    private static final Map<Text, Set<StatementEffect>> KNOWN = new ConcurrentHashMap<>();

    static Set<StatementEffect> of(String sql, Dialect dialect) {
        if (dialect.startsSnapshotAtFirstRead() && PLAIN_WRITE.matcher(sql).matches()) {
            return WRITE; // a bulk insert takes milliseconds to parse
        }
        if (sql.length() > MAX_CACHED_LENGTH) {
            return parse(sql, dialect);
        }
        if (KNOWN.size() >= MAX_CACHED_TEXTS) {
            KNOWN.clear();
        }
        return KNOWN.computeIfAbsent(new Text(dialect.kind(), sql), same -> parse(sql, dialect));
    }

    static int cachedTexts() {
        return KNOWN.size();
    }

    private static Set<StatementEffect> parse(String sql, Dialect dialect) {
        List<String> statements = SqlText.read(sql, dialect.syntax()).statements();
        Set<StatementEffect> effects = EnumSet.noneOf(StatementEffect.class);
        statements.forEach(each -> add(each, dialect.startsSnapshotAtFirstRead(), effects));
        if (statements.size() > 1 && effects.remove(ENDS)) { // the text may fail before that end
            effects.add(LEAVES_TRACE);
        }
        return Set.copyOf(effects);
    }

    /** @param locksReadLatest whether writes and locking reads see the latest rows, and start no snapshot */
    private static void add(String statement, boolean locksReadLatest, Set<StatementEffect> effects) {
        var end = END.matcher(statement);
        if (end.matches()) {
            effects.addAll(end.group(1) == null ? Set.of(ENDS) : Set.of(ENDS, BEGINS));
        } else if (BEGIN.matcher(statement).lookingAt()) {
            effects.addAll(statement.contains("SNAPSHOT") ? Set.of(BEGINS, STARTS_SNAPSHOT) : Set.of(BEGINS));
        } else {
            StatementWords words = new StatementWords(statement, locksReadLatest);
            if (words.readsSnapshot()) {
                effects.add(READS_SNAPSHOT);
            }
            if (words.startsSnapshot()) {
                effects.add(STARTS_SNAPSHOT);
            }
            if (words.leavesTrace()) {
                effects.add(LEAVES_TRACE);
            }
        }
    }
}
