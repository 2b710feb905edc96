package io.coordkit.jdbc.internal.runner;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The calls of Coordkit that have failed in one transaction. Their writes may be done in part. So each prevents the commit,
 * until the transaction returns to a savepoint from before that call. Also counts the writes that no such return has
 * undone, and knows which savepoints are open. Thread-safe; no method blocks.
 */
final class FailedCalls {
    private static final Pattern SAVEPOINT = Pattern.compile(
            "\\s*+(?:SAVEPOINT|(?:(?<back>ROLLBACK)(?:\\s++(?:WORK|TRANSACTION))?\\s++TO|(?<release>RELEASE))"
                    + "(?:\\s++SAVEPOINT\\b)?)\\s++[`\"]?(?<name>\\w++)",
            Pattern.CASE_INSENSITIVE);

    /** The number of each savepoint, by its object or its name. */
    private final Map<Object, Integer> savepoints = new HashMap<>();

    /** The numbers of the savepoints that no release or return has removed. */
    private final NavigableSet<Integer> open = new TreeSet<>();

    /** The failures, by the number of the last savepoint before their call. */
    private final NavigableMap<Integer, Throwable> failures = new TreeMap<>();

    /** The numbers of writes, by the number of the last savepoint before them. */
    private final NavigableMap<Integer, Integer> writesAfter = new TreeMap<>();

    private int lastSavepoint;
    private int writes;

    /** Read this before a call, for {@link #add}. */
    synchronized int lastSavepoint() {
        return lastSavepoint;
    }

    synchronized void add(int savepointBefore, Throwable failure) {
        failures.putIfAbsent(savepointBefore, failure);
    }

    synchronized Optional<Throwable> first() {
        return Optional.ofNullable(failures.firstEntry()).map(Map.Entry::getValue);
    }

    synchronized void addWrite() {
        writesAfter.merge(lastSavepoint, 1, Integer::sum);
        writes++;
    }

    synchronized int writes() {
        return writes;
    }

    synchronized void savepointSet(Object savepoint) {
        savepoints.put(savepoint, ++lastSavepoint);
        open.add(lastSavepoint);
    }

    synchronized boolean isOpen(Object savepoint) {
        return open.contains(numberOf(savepoint));
    }

    private int numberOf(Object savepoint) {
        return savepoints.getOrDefault(savepoint, Integer.MAX_VALUE);
    }

    synchronized void released(Object savepoint) {
        open.tailSet(numberOf(savepoint), true).clear();
    }

    synchronized void returnedTo(Object savepoint) {
        int number = numberOf(savepoint);
        open.tailSet(number, false).clear();
        failures.tailMap(number).clear();
        Map<Integer, Integer> undone = writesAfter.tailMap(number);
        writes -= undone.values().stream().mapToInt(Integer::intValue).sum();
        undone.clear();
    }

    /** Call this after each statement, which may set a savepoint, return to one or release one. */
    void executed(String sql) {
        Matcher found = SAVEPOINT.matcher(sql);
        if (found.lookingAt()) {
            String name = found.group("name").toLowerCase(Locale.ROOT);
            if (found.group("back") != null) {
                returnedTo(name);
            } else if (found.group("release") != null) {
                released(name);
            } else {
                savepointSet(name);
            }
        }
    }
}
