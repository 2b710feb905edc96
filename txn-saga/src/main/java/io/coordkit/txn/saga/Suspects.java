package io.coordkit.txn.saga;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Finds the call that kills its process. Other calls die together with it. So from their second death on, calls take
 * turns, and only the one that has the turn can be counted again. A turn is limited, because its call may hang.
 * Thread-safe.
 */
final class Suspects {
    static final int MAX_DEATHS = 5;

    private static final int SUSPICIOUS_DEATHS = 2;

    /** It doubles with each further death, so that a slow call is at last alone too. */
    private static final Duration FIRST_TURN = Duration.ofSeconds(5);

    private @Nullable Object holder;
    private long turnEnds;

    /** Whether a call with that many deaths may run now. If so, {@link #leave} must follow. */
    boolean admit(Object call, int deaths) {
        return deaths < SUSPICIOUS_DEATHS || takeTurn(call, FIRST_TURN.toNanos() << (deaths - SUSPICIOUS_DEATHS));
    }

    private synchronized boolean takeTurn(Object call, long nanos) {
        long now = System.nanoTime();
        if (holder == null || now - turnEnds >= 0) {
            holder = call;
            turnEnds = now + nanos;
        }
        return call.equals(holder);
    }

    synchronized void leave(Object call) {
        if (call.equals(holder)) {
            holder = null;
        }
    }

    /** How long to wait for another chance. It is random, so that the suspects return one after another. */
    static Duration pause() {
        return Duration.ofMillis(ThreadLocalRandom.current().nextLong(50, 1_000));
    }
}
