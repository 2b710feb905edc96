package io.coordkit.benchmarks;

import io.coordkit.lock.redis.RedisLocks;
import io.coordkit.redis.internal.ArrivalOrder;
import io.coordkit.redis.internal.RedisScript;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/** Runs the two scripts of a lock on Redis through Lettuce: the request and the release. Thread-safe. */
final class BareScripts implements AutoCloseable {
    private static final String TTL = "30000";
    private static final String MARKER = "ck:{term}:h";

    private final RedisClient client;
    private final StatefulRedisConnection<String, String> connection;
    private final String request;
    private final String release;
    private final String term;
    private final String me = "bare." + UUID.randomUUID();
    private final AtomicLong requests = new AtomicLong();

    BareScripts(String uri) {
        client = RedisClient.create(uri);
        connection = client.connect();
        request = load("request");
        release = load("abandon");
        List<Object> current =
                connection.sync().evalsha(load("term-read"), ScriptOutputType.MULTI, new String[] {MARKER}, "");
        term = (String) current.get(0);
    }

    private String load(String name) {
        RedisScript script = RedisScript.load(RedisLocks.class, "term", "next-grant", name);
        return connection
                .sync()
                .scriptLoad(ArrivalOrder.FUNCTIONS.followedBy(script).text());
    }

    /** Acquires a free lock and releases it, and waits for both answers. */
    void pair(String name) throws ExecutionException, InterruptedException {
        String id = me + ":" + requests.incrementAndGet();
        String bucket = "ck:{" + (name.hashCode() & 0xff) + "}:";
        String lock = bucket + "l:bare:" + name;
        String queue = bucket + "q:bare:" + name;
        String arrivals = bucket + "a:bare:" + name;
        List<Object> granted =
                run(request, List.of(lock, bucket + "h", queue, arrivals, MARKER), id, TTL, "0", TTL, term);
        if (!granted.get(0).equals(1L)) {
            throw new IllegalStateException("The lock " + name + " was not free: " + granted);
        }
        List<Object> released =
                run(release, List.of(lock, queue, arrivals, bucket + "h", MARKER), "ck:w:", "1000", id, "0", "1", term);
        if (!released.get(0).equals(1L)) {
            throw new IllegalStateException("The lock " + name + " was lost: " + released);
        }
    }

    private List<Object> run(String digest, List<String> keys, String... arguments)
            throws ExecutionException, InterruptedException {
        return connection
                .async()
                .<List<Object>>evalsha(digest, ScriptOutputType.MULTI, keys.toArray(String[]::new), arguments)
                .get();
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
