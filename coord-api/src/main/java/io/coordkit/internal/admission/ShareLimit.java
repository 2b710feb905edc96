package io.coordkit.internal.admission;

import java.util.function.IntSupplier;

/**
 * How many calls may run at once under {@link FairShares}. Immutable.
 *
 * @param shared the permits that every kind of work may take
 * @param reserved further permits, for kinds that run few calls
 * @param extra further permits while calls are stalled, at most one for each kind
 * @param mostPerKind how many permits one kind can get while its calls hang
 * @param connectionsInUse that many stalled calls may be waiting in the database, so they bring their kind no permits
 */
public record ShareLimit(int shared, int reserved, int extra, int mostPerKind, IntSupplier connectionsInUse) {
    private static final int MAX_EXTRA = 3;
    private static final int MAX_PER_KIND = 128;
    private static final int PERMITS_PER_RESERVED = 8;

    /** With this factor, a hundred calls that hang have all begun after two stall times. */
    private static final int PERMITS_PER_HANGING = 4;

    /**
     * A limit that is never exceeded, as for a number that the user has set. One or two permits are too few to share.
     */
    public static ShareLimit exactly(int permits) {
        int reserved = permits <= 2 ? 0 : Math.max(1, permits / PERMITS_PER_RESERVED);
        return new ShareLimit(permits - reserved, reserved, 0, permits - reserved, () -> 0);
    }

    /** A limit for a queue with only one kind of work, which needs no reserve. */
    public static ShareLimit forOneKind(int permits) {
        return new ShareLimit(permits, 0, 0, permits, () -> 0);
    }

    /** The default for the steps of sagas. While calls are stalled, up to three other kinds get a permit. */
    public static ShareLimit withExtras(int permits) {
        return new ShareLimit(permits, 0, Math.min(MAX_EXTRA, (permits + 1) / 2), permits, () -> 0);
    }

    /**
     * The default for calls to other services, which cost only a thread. Calls that hang bring more permits, up to 128
     * for one kind and twice as many for all.
     */
    public static ShareLimit growing(int permits, IntSupplier connectionsInUse) {
        return new ShareLimit(permits, 0, MAX_EXTRA, MAX_PER_KIND, connectionsInUse);
    }

    /** The greatest number of calls while none is stalled. */
    public int usual() {
        return shared + reserved;
    }

    /** The greatest number of calls. */
    public int most() {
        return mostShared() + reserved + extra;
    }

    private int mostShared() {
        return mostPerKind > shared ? 2 * mostPerKind : shared;
    }

    /** The number of shared permits while that many calls hang outside the database. */
    int sharedWith(int hanging) {
        return (int) Math.min(mostShared(), shared + (long) PERMITS_PER_HANGING * Math.max(0, hanging));
    }
}
