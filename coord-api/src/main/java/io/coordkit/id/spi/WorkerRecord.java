package io.coordkit.id.spi;

import java.time.Instant;

/**
 * The record that a store keeps for one worker ID. A worker ID is a part of each snowflake ID, and
 * distinguishes the generators that run at the same time. Immutable.
 *
 * @param owner the ID of the generator that has the worker ID, at most 40 characters without blanks; empty if the
 *     worker ID was released
 * @param reservedUntil the latest timestamp that IDs of this owner and all earlier owners may contain, in whole
 *     milliseconds
 */
public record WorkerRecord(String owner, Instant reservedUntil) {
    /** The value of {@code owner} for a released worker ID. */
    public static final String NOBODY = "";
}
