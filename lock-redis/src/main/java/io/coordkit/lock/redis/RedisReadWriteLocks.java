package io.coordkit.lock.redis;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.ReadWriteBackend;
import io.coordkit.redis.internal.AcknowledgedCalls.Result;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Provides read-write locks on Redis. Each lock has one queue with all its requests, in the order of their arrival. A
 * request stays there while it waits and while it holds the lock. If it is not renewed in time, it counts as dead. The
 * script {@code share-request.lua} decides which requests get the lock.
 */
final class RedisReadWriteLocks implements ReadWriteBackend {
    private final RedisLockBackend backend;
    private final RedisScript request;
    private final RedisScript renew;
    private final RedisScript abandon = RedisScript.load(RedisReadWriteLocks.class, "share-remove", "share-abandon");

    RedisReadWriteLocks(RedisLockBackend backend, ReplicaAcks acks) {
        this.backend = backend;
        this.request = acks.load("term", "next-grant", "share-remove", "share-request");
        this.renew = acks.load("term", "reclaim", "share-remove", "share-renew");
    }

    @Override
    public Candidacy stand(String name, Access access, Duration ttl, Runnable wake) {
        return new ReadWriteRequest(name, access, ttl, wake);
    }

    /** Removes a request from the lock's queue, and wakes the requests that can then get the lock. */
    CompletionStage<List<Object>> release(RedisKeys keys, String candidate) {
        return backend.run(
                        abandon,
                        keys.shared(),
                        List.of(candidate, backend.wakeups().channelPrefix(keys)))
                .thenApply(backend.wakeups()::checkRights);
    }

    private final class ReadWriteRequest extends RedisRequest {
        private final Access access;

        ReadWriteRequest(String name, Access access, Duration ttl, Runnable wake) {
            super(RedisReadWriteLocks.this.backend, name, ttl, wake);
            this.access = access;
        }

        @Override
        RedisScript renewal() {
            return renew;
        }

        @Override
        List<String> renewalKeys() {
            return keys().shared();
        }

        @Override
        public CompletionStage<Answer> request() {
            return runRequest(true, term -> send(true, term), this::answer);
        }

        @Override
        public CompletionStage<Answer> requestOnce() {
            return runRequest(false, term -> send(false, term), this::answer);
        }

        private CompletionStage<Result> send(boolean waits, String term) {
            List<String> arguments = List.of(id(), Long.toString(ttl().toMillis()), side(), waits ? "1" : "0", term);
            return backend.acks()
                    .run(request, keys().sharedRequest(backend.terms().markerOf(keys())), arguments);
        }

        private String side() {
            return access == Access.WRITE ? "w" : "r";
        }

        @Override
        String holder() {
            return super.holder() + " " + side();
        }

        @Override
        CompletionStage<Void> release() {
            return RedisReadWriteLocks.this.release(keys(), id()).thenAccept(left -> {});
        }
    }
}
