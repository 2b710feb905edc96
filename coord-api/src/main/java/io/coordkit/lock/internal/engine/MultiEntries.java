package io.coordkit.lock.internal.engine;

import io.coordkit.lock.FencedLock;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts which entries of the single locks the current thread has made through one multi-lock. The counts are kept in
 * the {@link ThreadEntries} of each lock, so they end with its hold, and equal multi-locks share them. An application's
 * own implementation of {@link FencedLock} has no counts. Thread-safe.
 */
final class MultiEntries {
    private final List<FencedLock> locks;
    private final List<String> names;

    MultiEntries(List<FencedLock> locks, List<String> names) {
        this.locks = locks;
        this.names = names;
    }

    void add(int change) {
        for (FencedLock lock : locks) {
            ThreadEntries entries = entriesOf(lock);
            if (entries != null) {
                entries.addThrough(names, change);
            }
        }
    }

    /** Calls {@link HoldMarks#guardsWork} for a lock that was just entered, unless outer code holds it too. */
    static void guardsWork(FencedLock lock, boolean guards) {
        ThreadEntries entries = entriesOf(lock);
        if (entries != null && entries.count(LockId.Kind.WRITE) == 1) {
            HoldMarks.guardsWork(entries.hold(), guards);
        }
    }

    /** If one of the entries is lost, forgets all of them, and returns their lock once for each. */
    List<FencedLock> takeIfLost() {
        if (locks.stream().noneMatch(this::isLost)) {
            return List.of();
        }
        return locks.stream()
                .flatMap(lock -> IntStream.range(0, take(lock)).mapToObj(entry -> lock))
                .toList();
    }

    private boolean isLost(FencedLock lock) {
        ThreadEntries entries = entriesOf(lock);
        return entries != null && entries.countThrough(names) > 0 && entries.isLost();
    }

    private int take(FencedLock lock) {
        ThreadEntries entries = entriesOf(lock);
        if (entries == null) {
            return 0;
        }
        int count = entries.countThrough(names);
        entries.addThrough(names, -count);
        return count;
    }

    private static @Nullable ThreadEntries entriesOf(FencedLock lock) {
        return lock instanceof JdkLock own ? own.entered() : null;
    }
}
