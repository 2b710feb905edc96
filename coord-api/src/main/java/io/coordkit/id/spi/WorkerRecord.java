package io.coordkit.id.spi;

import java.time.Instant;

/**
 * The record that a store keeps for one worker number. A worker number is a part of each snowflake id, and
 * distinguishes the generators that run at the same time. Immutable.
 *
 * @param owner the id of the generator that has the number, at most 40 characters without blanks; empty if the number
 *     was released
 * @param reservedUntil the latest timestamp that ids of this owner and all earlier owners may contain, in whole
 *     milliseconds
 */
public record WorkerRecord(String owner, Instant reservedUntil) {
    /** The value of {@code owner} for a released number. */
    public static final String NOBODY = "";
}
