package io.coordkit.lock.spi;

import java.time.Duration;

/**
 * A lock store's answer when a client renews a lock, so that the lock does not expire. It is {@link Renewal.Extended}
 * if the client still has the lock, and {@link Renewal.Gone} if the lock is lost.
 */
public sealed interface Renewal {

    /**
     * This client still has the lock.
     *
     * @param validFor how long the store keeps the lock, counted from the call of {@code renew}
     */
    record Extended(Duration validFor) implements Renewal {}

    /**
     * This client no longer has the lock.
     *
     * @param reason why, for the log: for example, the lock expired, was deleted, or was taken by another client
     */
    record Gone(String reason) implements Renewal {}
}
