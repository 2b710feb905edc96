package io.coordkit.jdbc.internal.background;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Finds the call that kills its process. Other calls die together with it. So from their second death on, calls take
 * turns, and only the one that has the turn can be counted again. A turn is limited, because its call may hang.
 * Thread-safe.
 */
public final class CrashSuspects {
    public static final int MAX_DEATHS = 5;

    public static final int SUSPICIOUS_DEATHS = 2;

    /** It doubles with each further death, so that a slow call is at last alone too. */
    public static final Duration FIRST_TURN = Duration.ofSeconds(5);

    private @Nullable Object holder;
    private long turnEnds;

    /** Whether a call with that many deaths may run now. If so, {@link #leave} must follow. */
    public boolean admit(Object call, int deaths) {
        return deaths < SUSPICIOUS_DEATHS || takeTurn(call, FIRST_TURN.toNanos() << (deaths - SUSPICIOUS_DEATHS));
    }

    private synchronized boolean takeTurn(Object call, long nanos) {
        if (isFree()) {
            holder = call;
            turnEnds = System.nanoTime() + nanos;
        }
        return call.equals(holder);
    }

    /** Whether a suspect would get the turn now. */
    public synchronized boolean isFree() {
        return holder == null || System.nanoTime() - turnEnds >= 0;
    }

    public synchronized void leave(Object call) {
        if (call.equals(holder)) {
            holder = null;
        }
    }

    /** How long to wait for another chance. It is random, so that the suspects return one after another. */
    public static Duration pause() {
        return Duration.ofMillis(ThreadLocalRandom.current().nextLong(50, 1_000));
    }
}
