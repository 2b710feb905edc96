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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Shows and releases mutexes for operators. To list their names, it runs the command {@code SCAN} on every primary.
 * Thread-safe.
 */
final class RedisAdmin implements AdminBackend {
    private final RedisLockBackend backend;
    private final RedisReadWriteLocks readWrite;
    private final RedisConnection redis;
    private final Executor scans;
    private final RedisScript inspect = RedisScript.load(RedisAdmin.class, "admin-inspect");
    private final RedisScript revoke = RedisScript.load(RedisAdmin.class, "admin-revoke");

    RedisAdmin(RedisLockBackend backend, RedisReadWriteLocks readWrite, RedisConnection redis, Executor scans) {
        this.readWrite = readWrite;
        this.backend = backend;
        this.redis = redis;
        this.scans = scans;
    }

    @Override
    public CompletionStage<Optional<LockStatus>> inspect(String name) {
        RedisKeys keys = RedisKeys.of(name);
        return backend.run(inspect, List.of(keys.lock(), keys.queue()), List.of())
                .thenApply(reply -> reply.isEmpty() ? Optional.empty() : Optional.of(status(name, reply)));
    }

    /**
     * Parses the value of a lock's key, which {@link RedisKeys} describes. The grant is the server's time in
     * microseconds when the lock was acquired.
     */
    private static LockStatus status(String name, List<Object> reply) {
        String value = String.valueOf(reply.get(0));
        boolean revoked = value.startsWith("!");
        String[] parts = value.substring(revoked ? 1 : 0).split(" ", 3);
        long grant = Long.parseLong(parts[1]);
        long left = Long.parseLong(String.valueOf(reply.get(1)));
        return new LockStatus(
                name,
                parts[0],
                grant,
                Optional.of(Instant.EPOCH.plus(grant, ChronoUnit.MICROS)),
                Optional.of(Duration.ofMillis(Math.max(0, left))),
                Integer.parseInt(String.valueOf(reply.get(2))),
                revoked);
    }

    /** A scan blocks, which the caller's thread and the threads of the client library must not do. */
    @Override
    public CompletionStage<List<String>> list(String prefix, int limit) {
        return CompletableFuture.supplyAsync(
                () -> RedisLockScan.ofMutexes(prefix).all(redis).limit(limit).toList(), scans);
    }

    @Override
    public CompletionStage<LockPage> page(String prefix, String after, int limit) {
        return RedisLockScan.ofMutexes(prefix).page(redis, after, limit, this);
    }

    @Override
    public CompletionStage<Boolean> revoke(LockStatus holder, String reason) {
        return backend.run(revoke, List.of(RedisKeys.of(holder.name()).lock()), List.of(holder.holder(), reason))
                .thenApply(RedisAdmin::isDone);
    }

    @Override
    public CompletionStage<Boolean> delete(LockStatus holder) {
        return backend.abandon(RedisKeys.of(holder.name()), holder.holder()).thenApply(RedisAdmin::isDone);
    }

    @Override
    public Optional<AdminBackend> side(Access access) {
        return Optional.of(new RedisReadWriteAdmin(readWrite, redis, access, scans));
    }

    static boolean isDone(List<Object> reply) {
        return ((Number) reply.get(0)).intValue() == 1;
    }
}
