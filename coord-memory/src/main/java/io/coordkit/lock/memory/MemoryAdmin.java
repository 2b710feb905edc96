package io.coordkit.lock.memory;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.internal.LockPages;
import io.coordkit.lock.memory.MemoryRequest.LockKey;
import io.coordkit.lock.memory.MemoryStore.Reply;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Inspects locks in a memory store and releases them by force. */
final class MemoryAdmin implements AdminBackend {
    private final MemoryStore store;
    private final boolean readWrite;
    private final boolean readers;

    /** @param side the side of read-write locks that this object sees, or null for mutexes */
    MemoryAdmin(MemoryStore store, @Nullable Access side) {
        this.store = store;
        this.readWrite = side != null;
        this.readers = side == Access.READ;
    }

    @Override
    public Optional<AdminBackend> side(Access access) {
        return Optional.of(new MemoryAdmin(store, access));
    }

    @Override
    public CompletionStage<Optional<LockStatus>> inspect(String name) {
        return holders(name).thenApply(holders -> holders.stream().findFirst());
    }

    @Override
    public CompletionStage<List<LockStatus>> holders(String name) {
        return answer(() -> store.holders(new LockKey(name, readWrite), readers));
    }

    @Override
    public CompletionStage<List<String>> list(String prefix, int limit) {
        return answer(() -> store.names(readWrite, readers, prefix, limit));
    }

    @Override
    public CompletionStage<LockPage> page(String prefix, String after, int limit) {
        return list(prefix, Integer.MAX_VALUE)
                .thenCompose(names -> LockPages.cut(names.stream().sorted().toList(), after, limit, this::holders));
    }

    @Override
    public CompletionStage<Boolean> revoke(LockStatus holder, String reason) {
        return answer(() -> store.revoke(new LockKey(holder.name(), readWrite), holder.holder(), reason));
    }

    @Override
    public CompletionStage<Boolean> delete(LockStatus holder) {
        return answer(() -> {
            Reply<Boolean> reply = store.remove(new LockKey(holder.name(), readWrite), holder.holder());
            reply.wake().run();
            return reply.answer();
        });
    }

    private static <T> CompletionStage<T> answer(Supplier<T> question) {
        try {
            return CompletableFuture.completedStage(question.get());
        } catch (BackendUnreachableException e) {
            return CompletableFuture.failedStage(e);
        }
    }
}
