package io.coordkit.txn.outbox;

import io.coordkit.jdbc.internal.background.CrashSuspects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Counts the processes that have died in a row with a claim on a message. A delivery that kills its process never
 * throws, and leaves only a claim whose lease has ended.
 *
 * <p>The number of the next claim contains the count, so counting needs neither a column nor a statement. That number
 * has 24 fixed bits, 4 bits for the count, and 36 random bits. Any other number means no earlier death. An attempt that
 * ends removes the claim, and so resets the count.
 */
final class DeliveryCrashes {

    static final String ERROR =
            CrashSuspects.MAX_DEATHS + " processes have died or lost their lease during this delivery";

    private static final long MARK = 0x0dead0;
    private static final int COUNT_BITS = 4;
    private static final int RANDOM_BITS = 36;

    private DeliveryCrashes() {}

    /** Returns the number of a new claim on messages with that many deaths. */
    static long newClaim(int deaths) {
        long random = ThreadLocalRandom.current().nextLong();
        return deaths == 0
                ? random
                : (((MARK << COUNT_BITS) | deaths) << RANDOM_BITS) | (random >>> (Long.SIZE - RANDOM_BITS));
    }

    /** After an operator's retry, a message that still kills its process is stopped again after one more death. */
    static int count(long claim, boolean isAbandoned, String lastError) {
        return (lastError.equals(ERROR) ? CrashSuspects.MAX_DEATHS - 1 : before(claim)) + (isAbandoned ? 1 : 0);
    }

    /** Returns the deaths before that claim. */
    static int before(long claim) {
        long head = claim >>> RANDOM_BITS;
        return (head >>> COUNT_BITS) == MARK ? (int) (head - (MARK << COUNT_BITS)) : 0;
    }
}
