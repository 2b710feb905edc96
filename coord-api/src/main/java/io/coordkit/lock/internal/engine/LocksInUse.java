package io.coordkit.lock.internal.engine;

import io.coordkit.internal.framework.Frameworks;
import io.coordkit.lock.LockLostException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks under which one thread's code works, so that this code reads nothing older than they are. A lock that only
 * waits for a commit is not among them. Thread-safe, because any thread may close a hold.
 */
public final class LocksInUse {
    /** Only the holds refer to the value, so that threads of the application keep no class of Coordkit. */
    private static final ThreadLocal<@Nullable WeakReference<LocksInUse>> OF_THREAD = new ThreadLocal<>();

    private static final int MIN_CLEANUP_SIZE = 64;

    private final SequencedSet<LockHold> holds = new LinkedHashSet<>();

    /** The locks that the code has unlocked, but that its open transaction keeps. */
    private final Set<LockHold> kept = new HashSet<>(0);

    /** The holds of the running {@link #together}. Only for the thread itself. */
    private @Nullable List<LockHold> arriving;

    private long latestGrant;
    private int cleanupSize = MIN_CLEANUP_SIZE;

    /** Acquires locks on the current thread. */
    @FunctionalInterface
    public interface Acquisition<T, E extends Exception> {
        T run() throws E;
    }

    private LocksInUse() {}

    /** Returns the name of one of this thread's locks that was granted after this {@link System#nanoTime}. */
    public static Optional<String> grantedAfter(long time) {
        LocksInUse mine = find();
        return mine == null ? Optional.empty() : mine.firstAfter(time);
    }

    /** Whether this thread's code works under any lock. */
    public static boolean any() {
        return grantedAfter(System.nanoTime() - Long.MAX_VALUE / 2).isPresent();
    }

    /**
     * Keeps this thread's locks held until the result runs, even if the code unlocks them or its transaction ends. The
     * result does not block, and is empty if there is no lock.
     */
    public static Optional<Runnable> keepAll() {
        LocksInUse mine = find();
        List<LockHold> further = new ArrayList<>();
        for (LockHold hold : mine == null ? List.<LockHold>of() : mine.held()) {
            try {
                LockHold again = hold.reenter();
                again.awaitCommit();
                further.add(again);
            } catch (LockLostException | IllegalStateException _) {
                // It was lost or closed meanwhile, so there is nothing to keep.
            }
        }
        return further.isEmpty() ? Optional.empty() : Optional.of(() -> further.forEach(LockHold::closeAtOnce));
    }

    private synchronized List<LockHold> held() {
        return Stream.concat(holds.stream(), kept.stream())
                .filter(hold -> hold.isInUse() && !hold.isLeadership())
                .toList();
    }

    private synchronized Optional<String> firstAfter(long time) {
        if (holds.isEmpty() || latestGrant - time <= 0) {
            return Optional.empty();
        }
        return holds.reversed().stream()
                .filter(hold -> hold.grantedAt() - time > 0 && hold.isInUse())
                .map(LockHold::name)
                .findFirst();
    }

    /**
     * Acquires any number of locks, and then tells the framework once. It may reload all entities of the thread.
     *
     * @param undo releases the locks if the framework fails
     */
    public static <T, E extends Exception> T together(Acquisition<T, E> acquisition, Consumer<T> undo) throws E {
        LocksInUse mine = ofThisThread();
        if (mine.arriving != null) {
            return acquisition.run();
        }
        List<LockHold> arrived = new ArrayList<>(1);
        mine.arriving = arrived;
        T result;
        try {
            result = acquisition.run();
        } finally {
            mine.arriving = null;
        }
        try {
            announce(arrived);
        } catch (RuntimeException | Error e) {
            undo.accept(result);
            throw e;
        }
        return result;
    }

    private static void announce(List<LockHold> arrived) {
        LockHold latest = null;
        for (LockHold hold : arrived) {
            if (hold.isInUse() && hold.isNewToThisThread()) {
                latest = latest == null || hold.grantedAt() - latest.grantedAt() > 0 ? hold : latest;
            }
        }
        if (latest != null) {
            Frameworks.ON_CLASS_PATH.afterLock(latest.name(), latest.grantedAt());
        }
    }

    /** Adds a hold of the current thread. Call {@link #remove} when it closes. */
    void add(LockHold hold) {
        insert(hold);
        if (arriving == null) {
            announce(List.of(hold));
        } else {
            arriving.add(hold);
        }
    }

    private synchronized void insert(LockHold hold) {
        if (holds.size() >= cleanupSize) { // some code never closes a hold whose lease has ended
            holds.removeIf(each -> !each.isHeld());
            cleanupSize = Math.max(MIN_CLEANUP_SIZE, 2 * holds.size());
        }
        if (holds.isEmpty() || hold.grantedAt() - latestGrant > 0) {
            latestGrant = hold.grantedAt();
        }
        holds.add(hold);
    }

    synchronized void remove(LockHold hold) {
        holds.remove(hold);
        kept.remove(hold);
    }

    /** Adds a hold that the thread's open transaction keeps. Call {@link #remove} when it closes. */
    synchronized void addKept(LockHold hold) {
        kept.add(hold);
    }

    private static @Nullable LocksInUse find() {
        WeakReference<LocksInUse> known = OF_THREAD.get();
        return known == null ? null : known.get();
    }

    static LocksInUse ofThisThread() {
        LocksInUse mine = find();
        if (mine == null) {
            mine = new LocksInUse();
            OF_THREAD.set(new WeakReference<>(mine));
        }
        return mine;
    }
}
