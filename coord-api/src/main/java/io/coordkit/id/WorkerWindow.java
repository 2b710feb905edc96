package io.coordkit.id;

import java.time.Instant;

/**
 * The range of times that one owner of a worker ID may put into IDs. The store records the range before the owner
 * uses it. The windows of different owners of one worker ID never overlap. All times are in whole milliseconds.
 * Immutable.
 *
 * @param storeNow the store's clock when the window was recorded
 * @param from the first usable time. It is right after the latest time that an earlier owner may have put into an ID,
 *     and is often long past
 * @param until the last usable time. If it is before {@code from}, no time can be used until a later renewal
 */
public record WorkerWindow(Instant storeNow, Instant from, Instant until) {
    /** The value of {@code until} in a window that never ends and needs no renewal. */
    public static final Instant ENDLESS = Instant.parse("9999-12-31T23:59:59Z");

    /** Returns true if the window needs no renewal, because no store is involved. */
    public boolean isEndless() {
        return until.equals(ENDLESS);
    }
}
