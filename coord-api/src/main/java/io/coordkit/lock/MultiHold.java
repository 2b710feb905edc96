package io.coordkit.lock;

import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A handle for a multi-lock: several locks that were acquired together. This object counts as held while all of its
 * locks are held. Each lock has its own fencing token, and there is no common token. So assign each resource to one of
 * the locks, and let the resource compare the tokens of that lock.
 *
 * <p>Thread-safe. Any thread may use and close it.
 */
public final class MultiHold implements AutoCloseable {
    private final Map<String, Hold> holds;

    MultiHold(Map<String, Hold> holds) {
        this.holds = Collections.unmodifiableMap(new LinkedHashMap<>(holds));
    }

    /**
     * Combines holds that the caller has acquired itself. Closing the result closes them.
     *
     * @throws IllegalArgumentException if two holds have the same name
     */
    public static MultiHold of(Collection<Hold> holds) {
        Map<String, Hold> byName = new TreeMap<>();
        for (Hold hold : holds) {
            if (byName.put(hold.name(), hold) != null) {
                throw new IllegalArgumentException(
                        "holds must have different names, but two are '" + hold.name() + "'");
            }
        }
        return new MultiHold(byName);
    }

    /** Returns the names of the locks, sorted. */
    public Set<String> names() {
        return holds.keySet();
    }

    /**
     * Returns the hold of one of the locks, for example to pass it to a {@link io.coordkit.sql.SqlFence}. Closing this
     * object closes that hold too.
     *
     * @throws IllegalArgumentException if this object does not include that lock
     */
    public Hold hold(String name) {
        Hold hold = holds.get(name);
        if (hold == null) {
            throw new IllegalArgumentException(
                    "name must be one of " + holds.keySet() + ", was '" + LogText.excerpt(name) + "'");
        }
        return hold;
    }

    /**
     * Returns the fencing token of one of the locks.
     *
     * @throws IllegalArgumentException if this object does not include that lock
     */
    public long token(String name) {
        return hold(name).token();
    }

    /**
     * Returns how long all locks are certainly still held, even if no renewal succeeds from now on. Zero if one of them
     * is lost or closed, or if there is none.
     */
    public Duration remaining() {
        return holds.values().stream()
                .map(Hold::remaining)
                .min(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** Returns whether all locks are held, without a call to the store. */
    public boolean isHeld() {
        return !remaining().isZero();
    }

    /**
     * Checks that all locks are still held, without a call to the store.
     *
     * @throws LockLostException if one was lost; the message names it
     * @throws IllegalStateException if this object is closed
     */
    public void check() {
        holds.values().forEach(Hold::check);
    }

    /**
     * Runs {@code action} once when the first of the locks is lost, on the client's callback executor. If one is
     * already lost, the action runs at once. It never runs if this object was closed before the loss.
     */
    public void onLost(Runnable action) {
        AtomicBoolean reported = new AtomicBoolean();
        holds.values()
                .forEach(hold -> hold.onLost(() -> {
                    if (reported.compareAndSet(false, true)) {
                        action.run();
                    }
                }));
    }

    /**
     * Releases the locks in reverse order. This method does not wait for the store's answer, never throws an exception,
     * and is idempotent.
     */
    @Override
    public void close() {
        List<Hold> all = List.copyOf(holds.values());
        for (int i = all.size() - 1; i >= 0; i--) {
            all.get(i).close();
        }
    }

    /**
     * Releases the locks, and waits until the store has acknowledged this; see {@link Hold#closeAndWait}.
     *
     * @param wait how long to wait for each lock. The releases run at the same time
     */
    public void closeAndWait(Duration wait) throws InterruptedException {
        close();
        for (Hold hold : holds.values()) {
            hold.closeAndWait(wait);
        }
    }

    @Override
    public String toString() {
        return "MultiHold" + holds.values();
    }
}
