package io.coordkit.id;

import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * A generator of time-ordered UUIDs (version 7) and random UUIDs (version 4).
 *
 * <p><b>Promised:</b> version 7 UUIDs of one instance are strictly ascending in the order of the calls, even after a
 * clock rollback. This is true for their text and for unsigned comparison. {@link UUID#compareTo} is signed and may
 * order them differently. UUIDs of different processes differ by 62 random bits from a cryptographic source.
 *
 * <p><b>Layout.</b> A version 7 UUID contains 48 bits of milliseconds, a 12-bit counter and 62 random bits, as in RFC
 * 9562, section 6.2, method 1. In each millisecond, the counter starts at a random number in the lower half of its
 * range. After a counter overflow or a clock rollback, the timestamp in the UUIDs is ahead of the clock for a while.
 *
 * <p>Thread-safe.
 */
public final class Uuids {
    private static final int COUNTER_BITS = 12;
    private static final int COUNTER_STARTS = 1 << (COUNTER_BITS - 1);
    private static final long COUNTER_MASK = (1 << COUNTER_BITS) - 1;
    private static final long VERSION_7 = 0x7000;
    private static final long VARIANT = 0x8000_0000_0000_0000L;

    private final AtomicLong last = new AtomicLong();
    private final InstantSource clock;
    private final RandomGenerator random;

    /** Uses the system clock and a cryptographic source of random numbers. */
    public Uuids() {
        this(InstantSource.system(), new SecureRandom());
    }

    /** Uses the given clock and source of random numbers. Both must be thread-safe. */
    public Uuids(InstantSource clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    /** Creates a UUID of version 7. */
    public UUID v7() {
        long now = (clock.millis() << COUNTER_BITS) | random.nextInt(COUNTER_STARTS);
        long position = last.updateAndGet(before -> Math.max(before + 1, now));
        return new UUID(
                (position >>> COUNTER_BITS << 16) | VERSION_7 | (position & COUNTER_MASK),
                VARIANT | (random.nextLong() >>> 2));
    }

    /** Creates a UUID of version 4. */
    public UUID v4() {
        long high = random.nextLong();
        return new UUID((high & ~0xf000L) | 0x4000, VARIANT | (random.nextLong() >>> 2));
    }

    /**
     * Returns the time in a version 7 UUID, in whole milliseconds.
     *
     * @throws IllegalArgumentException if the UUID has another version
     */
    public static Instant timeOf(UUID uuid) {
        if (uuid.version() != 7) {
            throw new IllegalArgumentException("uuid must be of version 7, was " + uuid);
        }
        return Instant.ofEpochMilli(uuid.getMostSignificantBits() >>> 16);
    }
}
