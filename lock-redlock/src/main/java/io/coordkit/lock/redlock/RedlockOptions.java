package io.coordkit.lock.redlock;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.StoreSetting;
import java.time.Duration;

/**
 * Options of locks on several independent Redis servers, called nodes. Immutable.
 *
 * @param maxTtl the longest TTL or lease that any lock may have, 100 ms to 1 day, default 30 s. All clients must use the same
 *     value, because the nodes store it and reject clients with another one. A node that may have lost data does not
 *     vote until this time has passed
 * @param nodeTimeout the maximum wait for the answer of one node, 10 ms to a quarter of {@code maxTtl}, default 500 ms.
 *     A call waits that long only if the answers of the other nodes do not decide the result. The value must be at most
 *     half of a lock's TTL, and should be far below that
 */
public record RedlockOptions(Duration maxTtl, Duration nodeTimeout) {
    private static final int TIMEOUTS_PER_MAX_TTL = 4;
    private static final int TIMEOUTS_PER_TTL = 2;

    /** {@code maxTtl} 30 s, {@code nodeTimeout} 500 ms. */
    public static final RedlockOptions DEFAULTS =
            new RedlockOptions(StoreSetting.MAX_TTL.byDefault(), StoreSetting.NODE_TIMEOUT.byDefault());

    public RedlockOptions {
        nodeTimeouts(StoreSetting.MAX_TTL.check(maxTtl)).check(nodeTimeout);
    }

    static Setting<Duration> nodeTimeouts(Duration maxTtl) {
        return StoreSetting.NODE_TIMEOUT.atMost(maxTtl.dividedBy(TIMEOUTS_PER_MAX_TTL));
    }

    /** Returns these options with another {@code maxTtl}. */
    public RedlockOptions withMaxTtl(Duration newMaxTtl) {
        return new RedlockOptions(newMaxTtl, nodeTimeout);
    }

    /** Returns these options with another {@code nodeTimeout}. */
    public RedlockOptions withNodeTimeout(Duration newNodeTimeout) {
        return new RedlockOptions(maxTtl, newNodeTimeout);
    }

    /**
     * Rejects a TTL that is longer than {@code maxTtl}, or too short to ask all nodes within it.
     *
     * @throws ConfigurationException if the TTL does not fit these options
     */
    void requireTtl(Duration ttl) {
        requireTtl("ttl", ttl);
    }

    void requireTtl(String key, Duration ttl) {
        if (ttl.compareTo(maxTtl) > 0) {
            throw new ConfigurationException(key + " must be at most the max TTL of these nodes, " + maxTtl + ", was "
                    + ttl + ". Shorten the TTL, or raise the max TTL of all clients and nodes");
        }
        if (nodeTimeout.multipliedBy(TIMEOUTS_PER_TTL).compareTo(ttl) > 0) {
            throw new ConfigurationException(key + " must be at least twice the node timeout of " + nodeTimeout
                    + ", was " + ttl + ". Lengthen the TTL, or shorten the node timeout");
        }
    }

    /**
     * Rejects a lease that is longer than {@code maxTtl}.
     *
     * @throws ConfigurationException if the lease is too long
     */
    void requireLease(Duration lease) {
        if (lease.compareTo(maxTtl) > 0) {
            throw new ConfigurationException("A lease of " + lease + " is longer than Redlock's max-ttl of " + maxTtl
                    + ", which is how long a restarted node waits before it votes. Take a shorter lease and extend it,"
                    + " or raise max-ttl for all clients and nodes");
        }
    }
}
