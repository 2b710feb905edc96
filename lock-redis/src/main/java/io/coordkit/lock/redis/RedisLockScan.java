package io.coordkit.lock.redis;

import io.coordkit.lock.LockPage;
import io.coordkit.lock.internal.LockPages;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.ScanPosition;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Finds the locks whose names begin with a prefix, by a scan of the keys that {@link RedisKeys} describes.
 *
 * @param kind the part of these keys between the bucket and the name
 */
record RedisLockScan(String kind, String prefix) {
    /** The mutexes that are held. */
    static RedisLockScan ofMutexes(String prefix) {
        return new RedisLockScan("l:", prefix);
    }

    /** The read-write locks that are held or waited for. */
    static RedisLockScan ofReadWriteLocks(String prefix) {
        return new RedisLockScan("p:", prefix);
    }

    /** Returns all names. Blocks while the stream is read. */
    Stream<String> all(RedisConnection redis) {
        return names(redis.scan(pattern()));
    }

    /** Continues the scan with one command, and inspects the locks that it finds. */
    CompletionStage<LockPage> page(RedisConnection redis, String after, int limit, AdminBackend admin) {
        return redis.scan(pattern(), ScanPosition.parse(after), limit)
                .thenCompose(step -> LockPages.of(names(step.keys().stream()).toList(), step.next(), admin::holders));
    }

    private String pattern() {
        return "ck:{*}:" + kind + prefix.replaceAll("[*?\\[\\]\\\\^-]", "\\\\$0") + "*";
    }

    private Stream<String> names(Stream<String> keys) {
        return keys.map(key -> key.substring(key.indexOf("}:") + "}:".length()))
                .filter(rest -> rest.startsWith(kind + prefix)) // the first star also matches parts of a name
                .map(rest -> rest.substring(kind.length()))
                .distinct(); // SCAN may return a key twice
    }
}
