package io.coordkit.id.redis;

import io.coordkit.ConfigurationException;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.RedisSuitability;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that a Redis server is suitable as a store for ids. */
final class RedisIdChecks {
    private static final Logger log = LoggerFactory.getLogger(RedisIdChecks.class);
    private static final IdScript INSPECT = IdScript.load("inspect");

    private RedisIdChecks() {}

    /**
     * Refuses a server that does not allow the command {@code INFO} inside scripts. The scripts need it to detect a
     * restart of Redis. After a restart, the data may be older than the ids that were already issued.
     *
     * @return the server's report, which has its memory settings
     * @throws io.coordkit.BackendUnreachableException if the server does not answer
     */
    static RedisInfo requireInfo(RedisConnection redis, String key) {
        List<Object> reply = INSPECT.run(redis, key);
        if (reply.size() > 1) {
            throw new ConfigurationException(
                    "Redis refuses INFO inside scripts (" + reply.get(1) + "). Ids need it to detect restarts of Redis."
                            + " Give this user the right +info. Redis Cloud and Redis Software never allow INFO inside"
                            + " scripts, so they cannot store ids: use a database, etcd or ZooKeeper");
        }
        return RedisInfo.parse(String.valueOf(reply.get(0)));
    }

    /**
     * Does the same check, and also refuses a server that may evict keys without a TTL. The counters of id ranges are
     * such keys.
     */
    static void requireForRanges(RedisConnection redis, String key) {
        RedisSuitability.requireForRanges(requireInfo(redis, key), log::warn);
        if (redis.isCluster()) { // the script has run on only one of the primaries
            IdScript.await(redis.infoOfPrimaries()).forEach(info -> RedisSuitability.requireForRanges(info, log::warn));
        }
    }
}
