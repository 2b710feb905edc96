package io.coordkit.txn.core.internal.files;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All transactions of a log in files, in memory. Changes that are not written to disk yet can be undone. Used by one
 * thread.
 */
public final class LogState {
    /**
     * The entries by gid, roughly in the order of their decisions. If the deletion of an entry was undone, the entry
     * comes last.
     */
    private final Map<String, LogEntry> entries = new LinkedHashMap<>();

    /**
     * The unfinished entries of each coordinator, oldest first. Recovery claims only a few at a time. Without this index,
     * each claim would read all of them.
     */
    private final Map<String, NavigableSet<LogEntry>> unfinished = new HashMap<>();

    private final List<LogChange> changes = new ArrayList<>();
    private final Map<String, Optional<LogEntry>> before = new LinkedHashMap<>();
    private long bytes;
    private boolean force;

    /** Returns the state that results from these changes. */
    public static LogState of(Stream<LogChange> history) {
        LogState replayed = new LogState();
        history.forEach(replayed::apply);
        LogState state = new LogState();
        replayed.all()
                .sorted(Comparator.comparing(LogEntry::decided))
                .forEach(entry -> state.keep(entry.gid(), Optional.of(entry)));
        return state;
    }

    /** Applies a change in memory, and keeps it for the next write to disk. */
    public void write(LogChange change) {
        changes.add(change);
        apply(change);
    }

    /** Makes the current requests wait until all changes up to now are on disk. */
    public void force() {
        force = true;
    }

    private void apply(LogChange change) {
        if (change instanceof LogChange.Put put) {
            set(put.entry().gid(), Optional.of(put.entry()));
            bytes += put.entry().bytes();
        } else if (change instanceof LogChange.Finished finished) {
            finished.gids().forEach(gid -> set(gid, find(gid).map(LogEntry::finished)));
        } else if (change instanceof LogChange.Forgotten forgotten) {
            forgotten.gids().forEach(gid -> set(gid, Optional.empty()));
        }
    }

    private void set(String gid, Optional<LogEntry> entry) {
        before.putIfAbsent(gid, find(gid));
        keep(gid, entry);
    }

    private void keep(String gid, Optional<LogEntry> entry) {
        LogEntry old = entry.isPresent() ? entries.put(gid, entry.get()) : entries.remove(gid);
        if (old != null && !old.isFinished()) {
            unfinished.computeIfPresent(old.transaction().coordinator(), (coordinator, own) -> {
                own.remove(old);
                return own.isEmpty() ? null : own;
            });
        }
        entry.filter(kept -> !kept.isFinished())
                .ifPresent(kept -> unfinished
                        .computeIfAbsent(kept.transaction().coordinator(), any -> new TreeSet<>(LogEntry.OLDEST_FIRST))
                        .add(kept));
    }

    public Optional<LogEntry> find(String gid) {
        return Optional.ofNullable(entries.get(gid));
    }

    public Stream<LogEntry> all() {
        return entries.values().stream();
    }

    /**
     * Returns the oldest unfinished transactions, oldest first.
     *
     * @param coordinators selects the coordinators whose transactions are considered
     * @param wanted selects among these transactions
     */
    public List<LogEntry> unfinished(Predicate<String> coordinators, Predicate<LogEntry> wanted, int limit) {
        return unfinished.entrySet().stream()
                .filter(own -> coordinators.test(own.getKey()))
                .flatMap(own -> own.getValue().stream().filter(wanted).limit(limit))
                .sorted(LogEntry.OLDEST_FIRST)
                .limit(limit)
                .toList();
    }

    public List<LogChange> changes() {
        return List.copyOf(changes);
    }

    /** The approximate size, in bytes, of the changes that are not written yet. */
    public long bytes() {
        return bytes;
    }

    boolean mustForce() {
        return force;
    }

    boolean isChanged() {
        return force || !changes.isEmpty();
    }

    /** Keeps the changes for good. Call this when they are written. */
    void keepChanges() {
        changes.clear();
        before.clear();
        bytes = 0;
        force = false;
    }

    /** Undoes the changes. Call this when they could not be written. */
    void takeBackChanges() {
        before.forEach(this::keep);
        keepChanges();
    }
}
