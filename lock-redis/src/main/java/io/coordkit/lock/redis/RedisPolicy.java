package io.coordkit.lock.redis;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreSetting;
import java.time.Duration;

/**
 * What a lock client demands of Redis. Immutable.
 *
 * @param replicaAcks how many replicas must acknowledge a lock: 0 or greater, or {@link RedisLocks#CONNECTED_REPLICAS}
 * @param gracePeriod how long no lock is requested after a restart or failover
 * @param watches whether the client has a {@link RedisWatch}
 */
record RedisPolicy(boolean evictionAllowed, int replicaAcks, Duration gracePeriod, boolean watches) {
    static final RedisPolicy DEFAULTS = of(Settings.NONE);

    static RedisPolicy of(Settings settings) {
        return new RedisPolicy(
                StoreSetting.EVICTION_ALLOWED.get(settings),
                StoreSetting.REPLICA_ACKS.get(settings),
                StoreSetting.GRACE_PERIOD.get(settings),
                true);
    }

    static RedisPolicy of(RedisLockOptions options, int replicaAcks) {
        StoreSetting.REPLICA_ACKS.check(replicaAcks);
        return new RedisPolicy(options.evictionAllowed(), replicaAcks, DEFAULTS.gracePeriod, true);
    }

    /** For a client that only inspects locks. It writes no markers. */
    RedisPolicy onlyReading() {
        return new RedisPolicy(true, 0, gracePeriod, false);
    }

    /** Whether a promoted replica has every lock. With {@code connected}, it may have been left out. */
    boolean trustsReplicas() {
        return replicaAcks != 0 && replicaAcks != RedisLocks.CONNECTED_REPLICAS;
    }
}
