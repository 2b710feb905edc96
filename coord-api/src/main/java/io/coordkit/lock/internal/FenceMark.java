package io.coordkit.lock.internal;

import io.coordkit.lock.Hold;
import java.util.Locale;

/**
 * Creates marks that show which of two lock holders is newer, for stores that cannot compare 64-bit numbers. Store the
 * newest mark beside the protected data, and reject writes of a holder with an older mark. A mark is a text that
 * consists of an era, which is a number that you configure, and the holder's fencing token. Newer marks sort after
 * older ones, both by character and by byte.
 */
public final class FenceMark {
    private FenceMark() {}

    /**
     * Returns the mark of a lock holder, which is 30 characters long.
     *
     * @param era the era of the lock store, 0 or greater. Raise it when the lock store is replaced, restored or
     *     rebuilt, because new tokens may then be lower than old ones
     * @throws IllegalArgumentException if the era is negative
     */
    public static String of(int era, Hold hold) {
        return String.format(Locale.ROOT, "%010d:%019d", checkEra(era), hold.token());
    }

    /**
     * Returns the given era if it is valid.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public static int checkEra(int era) {
        if (era < 0) {
            throw new IllegalArgumentException("era must be 0 or greater, was " + era);
        }
        return era;
    }
}
