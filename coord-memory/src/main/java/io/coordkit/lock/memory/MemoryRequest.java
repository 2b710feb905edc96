package io.coordkit.lock.memory;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.memory.MemoryStore.Reply;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.ClientNames;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** One request for one lock. Thread-safe. Two requests are equal only if they are the same object. */
final class MemoryRequest implements Candidacy {
    private static final AtomicLong NUMBERS = new AtomicLong();
    private static final String CLIENT = ClientNames.next();

    private final MemoryStore store;
    private final String id = CLIENT + ":" + NUMBERS.incrementAndGet();
    private final LockKey key;
    private final boolean reader;
    private final Duration ttl;
    private final Runnable wake;

    /** Identifies a lock in the store. A mutex and a read-write lock with the same name are different locks. */
    record LockKey(String name, boolean readWrite) {}

    static MemoryRequest forMutex(MemoryStore store, String name, Duration ttl, Runnable wake) {
        return new MemoryRequest(store, new LockKey(name, false), false, ttl, wake);
    }

    static MemoryRequest toShare(MemoryStore store, String name, Access access, Duration ttl, Runnable wake) {
        return new MemoryRequest(store, new LockKey(name, true), access == Access.READ, ttl, wake);
    }

    private MemoryRequest(MemoryStore store, LockKey key, boolean reader, Duration ttl, Runnable wake) {
        this.store = store;
        this.key = key;
        this.reader = reader;
        this.ttl = ttl;
        this.wake = wake;
    }

    /** The unique name of this request. {@link LockStatus#holder} reports it when the request has the lock. */
    String id() {
        return id;
    }

    LockKey key() {
        return key;
    }

    boolean isReader() {
        return reader;
    }

    Duration ttl() {
        return ttl;
    }

    Runnable wake() {
        return wake;
    }

    @Override
    public CompletionStage<Answer> request() {
        return request(true);
    }

    @Override
    public CompletionStage<Answer> requestOnce() {
        return request(false);
    }

    private CompletionStage<Answer> request(boolean waits) {
        try {
            Reply<Answer> reply = store.request(this, waits);
            reply.wake().run();
            return CompletableFuture.completedStage(reply.answer());
        } catch (BackendUnreachableException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    CompletionStage<Renewal> renew() {
        return keepFor(ttl);
    }

    /** Calls to a store in memory are never late, so they need no numbers. */
    @Override
    public CompletionStage<Renewal> keepFor(Duration time) {
        try {
            return CompletableFuture.completedStage(store.renew(this, time));
        } catch (BackendUnreachableException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    @Override
    public CompletionStage<Optional<String>> poll() {
        try {
            return CompletableFuture.completedStage(store.whyLost(this));
        } catch (BackendUnreachableException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    @Override
    public CompletionStage<Void> abandon() {
        try {
            store.abandon(this).run();
            return CompletableFuture.completedStage(null);
        } catch (BackendUnreachableException e) {
            return CompletableFuture.failedStage(e);
        }
    }
}
