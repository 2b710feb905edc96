package io.coordkit.id.snowflake;

import java.time.Instant;

/**
 * The parts of an ID that a {@link SnowflakeIds} generator issued.
 *
 * @param time when the ID was issued by the generator's clock, rounded down to a time unit of the layout
 * @param datacenter the high bits of the worker ID; 0 if the layout has no datacenter
 * @param machine the other bits of the worker ID
 * @param sequence a number that distinguishes IDs with the same time and worker ID
 */
public record SnowflakeId(Instant time, int datacenter, int machine, long sequence) {}
