package io.coordkit.internal.snapshot;

import io.coordkit.internal.sql.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What a transaction has done so far. Its statements are only noted, and are classified when somebody asks. So a short
 * transaction without a lock parses nothing. Thread-safe.
 */
final class TransactionHistory {
    private static final int MAX_NOTES = 32;
    private static final int MAX_NOTED_CHARACTERS = 1 << 16;
    private static final int MAX_LENGTH_OF_END = 200;
    private static final Pattern SETS_ISOLATION = Pattern.compile(
            "\\s*+SET\\s++TRANSACTION\\s++ISOLATION\\s++LEVEL\\s++(REPEATABLE)?", Pattern.CASE_INSENSITIVE);

    private record Note(String sql, long time) {}

    private final List<Note> notes = new ArrayList<>();
    private int notedCharacters;
    private OptionalLong snapshot = OptionalLong.empty();
    private boolean hasTrace;
    private boolean isBegunBySql;

    /** What {@code SET TRANSACTION} has chosen. MySQL's drivers report only the level of the session. */
    private Level level = Level.OF_SESSION;

    enum Level {
        OF_SESSION,
        REPEATABLE_READ,
        OTHER
    }

    /** Returns true if the notes must be classified now, to bound the memory. */
    synchronized boolean note(String sql) {
        notes.add(new Note(sql, System.nanoTime()));
        notedCharacters += sql.length();
        return notes.size() >= MAX_NOTES || notedCharacters >= MAX_NOTED_CHARACTERS;
    }

    /** The {@link System#nanoTime} before which the snapshot cannot have started. Is exact after {@link #classify}. */
    synchronized OptionalLong snapshot() {
        return snapshot.isPresent() || notes.isEmpty()
                ? snapshot
                : OptionalLong.of(notes.getFirst().time());
    }

    synchronized void classify(Dialect dialect, boolean isAutoCommit) {
        for (Note note : notes) {
            boolean mayMatter = !hasTrace || snapshot.isEmpty() || note.sql().length() <= MAX_LENGTH_OF_END;
            if (mayMatter) {
                apply(note, StatementEffect.of(note.sql(), dialect), isAutoCommit);
            }
        }
        dropNotes();
    }

    private void apply(Note note, Set<StatementEffect> effects, boolean isAutoCommit) {
        if (effects.contains(StatementEffect.ENDS)) {
            Level chained = effects.contains(StatementEffect.BEGINS) ? level : Level.OF_SESSION;
            forgetTransaction();
            level = chained;
        }
        isBegunBySql |= effects.contains(StatementEffect.BEGINS);
        if (isAutoCommit && !isBegunBySql) {
            return;
        }
        if (effects.contains(StatementEffect.STARTS_SNAPSHOT)) {
            startSnapshot(note.time());
        }
        hasTrace |= effects.contains(StatementEffect.LEAVES_TRACE);
        var isolation = SETS_ISOLATION.matcher(note.sql());
        if (isolation.lookingAt()) {
            level = isolation.group(1) == null ? Level.OTHER : Level.REPEATABLE_READ;
        }
    }

    private void startSnapshot(long time) {
        snapshot = snapshot.isPresent() ? snapshot : OptionalLong.of(time);
    }

    synchronized void forgetSnapshot() {
        snapshot = OptionalLong.empty();
    }

    synchronized void leaveTrace() {
        hasTrace = true;
    }

    synchronized boolean hasTrace() {
        return hasTrace;
    }

    synchronized Level level() {
        return level;
    }

    synchronized void dropNotes() {
        notes.clear();
        notedCharacters = 0;
    }

    synchronized void forgetTransaction() {
        snapshot = OptionalLong.empty();
        hasTrace = false;
        isBegunBySql = false;
        level = Level.OF_SESSION;
    }
}
