package io.coordkit.lock.redis;

import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Shows and releases the readers or the writers of read-write locks for operators. Thread-safe. */
final class RedisReadWriteAdmin implements AdminBackend {
    private static final int FIRST_HOLDER = 3;

    private final RedisReadWriteLocks locks;
    private final RedisConnection redis;
    private final Executor scans;
    private final Access side;
    private final RedisScript inspect = RedisScript.load(RedisReadWriteAdmin.class, "share-inspect");
    private final RedisScript revoke = RedisScript.load(RedisReadWriteAdmin.class, "share-revoke");

    RedisReadWriteAdmin(RedisReadWriteLocks locks, RedisConnection redis, Access side, Executor scans) {
        this.locks = locks;
        this.redis = redis;
        this.scans = scans;
        this.side = side;
    }

    @Override
    public CompletionStage<Optional<LockStatus>> inspect(String name) {
        return holders(name).thenApply(holders -> holders.stream().findFirst());
    }

    @Override
    public CompletionStage<List<LockStatus>> holders(String name) {
        return report(name).thenApply(reply -> {
            int waiters = (int) number(reply, 1);
            long grant = number(reply, 2);
            // A writer's grant is the server's time in microseconds. Readers share the grant of an earlier holder.
            Optional<Instant> since =
                    side == Access.WRITE ? Optional.of(Instant.EPOCH.plus(grant, ChronoUnit.MICROS)) : Optional.empty();
            List<LockStatus> holders = new ArrayList<>();
            for (int i = FIRST_HOLDER; i < reply.size(); i += 2) {
                String entry = String.valueOf(reply.get(i));
                boolean revoked = entry.startsWith("!");
                Optional<Duration> left = Optional.of(Duration.ofMillis(number(reply, i + 1)));
                holders.add(
                        new LockStatus(name, entry.substring(revoked ? 1 : 0), grant, since, left, waiters, revoked));
            }
            return holders;
        });
    }

    @Override
    public CompletionStage<List<String>> list(String prefix, int limit) {
        return CompletableFuture.supplyAsync(
                () -> RedisLockScan.ofReadWriteLocks(prefix)
                        .all(redis)
                        .filter(name ->
                                number(report(name).toCompletableFuture().join(), 0) > 0)
                        .limit(limit)
                        .toList(),
                scans);
    }

    @Override
    public CompletionStage<LockPage> page(String prefix, String after, int limit) {
        return RedisLockScan.ofReadWriteLocks(prefix).page(redis, after, limit, this);
    }

    @Override
    public CompletionStage<Boolean> revoke(LockStatus holder, String reason) {
        return revoke.run(redis, RedisKeys.of(holder.name()).shared(), List.of(holder.holder(), reason))
                .thenApply(RedisAdmin::isDone);
    }

    @Override
    public CompletionStage<Boolean> delete(LockStatus holder) {
        return locks.release(RedisKeys.of(holder.name()), holder.holder()).thenApply(RedisAdmin::isDone);
    }

    private CompletionStage<List<Object>> report(String name) {
        return inspect.run(redis, RedisKeys.of(name).shared(), List.of(side == Access.WRITE ? "w" : "r"));
    }

    private static long number(List<Object> reply, int index) {
        return Long.parseLong(String.valueOf(reply.get(index)));
    }
}
