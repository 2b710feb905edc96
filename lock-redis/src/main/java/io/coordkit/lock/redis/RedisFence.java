package io.coordkit.lock.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.internal.FenceMark;
import io.coordkit.lock.internal.engine.FenceRejection;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisScript;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.redisson.api.RedissonClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fencing token check that protects data in Redis against writes by a process that has lost its lock and does not
 * know it yet. Each hold of a lock has a fencing token, and later holders have greater tokens. The fence remembers the
 * greatest token that was used for a key, and rejects holds with smaller ones. The lock can come from any backend,
 * including another Redis.
 *
 * <p>The fence of a key is stored in a second key, {@code ckf:{key}}, in the same cluster slot. If Redis loses or
 * restores data, this affects both keys. Only eviction could remove the fence and keep the data. So this class rejects
 * a Redis that may evict any key: one with a {@code maxmemory} and a {@code maxmemory-policy} that begins with
 * {@code allkeys}.
 *
 * <p>A client library may send a write again, and the first copy may then arrive after a later write. So each process
 * numbers its writes, and Redis ignores such a copy. The last number is kept for 20 minutes in a third key, whose name
 * begins like that of the fence.
 *
 * <p>The era is a number in your configuration. Raise it when the lock store is replaced, restored from a backup or
 * rebuilt. Tokens may then start lower, and the higher era makes fences accept them.
 *
 * <p>Before the fence rejects a hold that seems valid, it asks the lock store. If the store confirms the hold, the era
 * is wrong, and the fence throws a {@link io.coordkit.ConfigurationException}. If the store does not answer, it throws
 * a {@link io.coordkit.lock.LockUnreachableException}. Nothing is written in either case.
 *
 * <p>Create one fence and reuse it, because each new fence checks the server again. Thread-safe. Fencing is described
 * in Martin Kleppmann's article "How to do distributed locking" (2016).
 */
public final class RedisFence {
    private static final Logger log = LoggerFactory.getLogger(RedisFence.class);
    private static final RedisScript FENCE = RedisScript.load(RedisFence.class, "fence");

    /** Shared by all fences, because a holder may write the same key through several of them. */
    private static final AtomicLong WRITES = new AtomicLong();

    private static final String PROCESS = UUID.randomUUID().toString();

    private final RedisConnection redis;
    private final int era;
    private volatile boolean checked;

    private RedisFence(RedisConnection redis, int era) {
        this.redis = redis;
        this.era = era;
    }

    /**
     * Creates a fence that uses the caller's own Redisson client. The caller closes the client.
     *
     * @param era 0 or greater
     * @throws io.coordkit.ConfigurationException if Redis may evict fences. If Redis does not answer now, this is
     *     checked when the fence is first used
     */
    public static RedisFence using(RedissonClient redisson, int era) {
        return create(RedissonConnection.using(redisson), era);
    }

    /**
     * Creates a fence like {@link #using}, but with a connection of the caller, for example through Lettuce. Keep the
     * connection open until the last use of the fence. If a call fails, the fence throws the exception of the client
     * library. If connecting or the first check of the server times out, it may also throw a {@link
     * BackendUnreachableException}.
     */
    public static RedisFence on(RedisAccess redis, int era) {
        return create(RedisConnection.of(redis), era);
    }

    private static RedisFence create(RedisConnection redis, int era) {
        RedisFence fence = new RedisFence(redis, FenceMark.checkEra(era));
        try {
            fence.check();
        } catch (BackendUnreachableException e) {
            log.warn(
                    "Redis did not answer ({}). Whether it may evict fences is checked when this fence is first used",
                    RedisFailure.reason(e));
        }
        return fence;
    }

    private void check() {
        if (!checked) {
            RedisServerCheck.requireForFences(redis);
            checked = true;
        }
    }

    /**
     * Checks the token of a hold and stores it in the key's fence. From then on, the fence rejects older holders. Call
     * this method before the first read that a write depends on.
     *
     * @param key the guarded key
     * @return false if a newer holder has already used the key. Then write nothing
     * @throws IllegalArgumentException if the key is empty, or contains empty braces or only a closing brace. Its fence
     *     could then be in another cluster slot
     * @throws org.redisson.client.RedisException if the call fails. The token may have been stored nevertheless
     */
    public boolean enter(String key, Hold hold) {
        return run(key, hold, List.of(FenceMark.of(era, hold)));
    }

    /**
     * Checks the token of a hold, stores it in the key's fence and writes the key, in one atomic step.
     *
     * @return false if a newer holder has already used the key. Then nothing is written
     * @throws IllegalArgumentException if the key is empty, or contains empty braces or only a closing brace. Its fence
     *     could then be in another cluster slot
     * @throws org.redisson.client.RedisException if the call fails. The key may have been written nevertheless
     */
    public boolean set(String key, String value, Hold hold) {
        String number = String.format(Locale.ROOT, "%019d", WRITES.incrementAndGet());
        return run(key, hold, List.of(FenceMark.of(era, hold), value, number));
    }

    private boolean run(String key, Hold hold, List<String> arguments) {
        String fence = fenceInSlotOf(key);
        List<String> keys = List.of(key, fence, fence + ":" + PROCESS);
        List<Object> answer;
        try {
            check();
            answer = FENCE.run(redis, keys, arguments).toCompletableFuture().join();
        } catch (BackendUnreachableException | CompletionException e) {
            throw ofClientLibrary(e);
        }
        if (((Number) answer.get(0)).intValue() == 1) {
            return true;
        }
        String name = "The fence of key '" + LogText.escape(LogText.excerpt(key)) + "'";
        FenceRejection.byMark(name, era, hold, answer.get(1).toString()).requireStale();
        return false;
    }

    /** Returns the exception of the client library, which the methods of this class have always thrown. */
    private static RuntimeException ofClientLibrary(RuntimeException failure) {
        RuntimeException found = failure;
        while ((found instanceof BackendUnreachableException || found instanceof CompletionException)
                && found.getCause() instanceof RuntimeException cause) {
            found = cause;
        }
        return found;
    }

    /**
     * Returns the name of the key that holds the fence, so that both keys are in the same cluster slot. This works even
     * if the caller has set a Redisson NameMapper that changes the names of keys.
     */
    private String fenceInSlotOf(String key) {
        String fence = fenceOf(key);
        if (!redis.isCluster()) {
            return fence;
        }
        String mappedKey = redis.nameInRedis(key);
        return hashTag(redis.nameInRedis(fence)).equals(hashTag(mappedKey)) ? fence : fenceOf(mappedKey);
    }

    /** Returns the part of a key that determines its cluster slot. */
    private static String hashTag(String key) {
        int open = key.indexOf('{');
        int close = key.indexOf('}', open + 1);
        return open >= 0 && close > open + 1 ? key.substring(open + 1, close) : key;
    }

    /**
     * Returns the name of the key that holds the fence. In a cluster, the text in the first pair of braces determines a
     * key's slot. Both keys have the same text there, so they are in the same slot.
     */
    static String fenceOf(String key) {
        int open = key.indexOf('{');
        int close = key.indexOf('}', open + 1);
        if (open >= 0 && close > open + 1) {
            return "ckf:" + key;
        }
        if (key.isEmpty() || close >= 0) {
            throw new IllegalArgumentException(
                    "key must not be empty, and a closing brace in it must end a pair of braces with text between"
                            + " them, was '" + LogText.excerpt(key) + "'");
        }
        return "ckf:{" + key + "}";
    }
}
