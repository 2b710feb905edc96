package io.coordkit.lock.internal.engine;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A backend whose store did not answer when the client was opened. Each lock request tries to connect again, and all
 * requests share one attempt at a time. The lock client retries failed requests by its own schedule. Thread-safe.
 */
final class LazyBackend implements LockBackend {
    private final String name;
    private final Supplier<LockBackend> opener;
    /** The store is opened later, but with the values and the class loader of the thread that opened the client. */
    private final Threads threads = Threads.ofOpener();

    private @Nullable CompletableFuture<LockBackend> connection;
    private boolean closed;

    /**
     * @param name the name of the backend until the store has answered
     * @param opener connects to the store; it may block
     */
    LazyBackend(String name, Supplier<LockBackend> opener) {
        this.name = name;
        this.opener = opener;
    }

    private synchronized CompletableFuture<LockBackend> connected() {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("Lock client is closed"));
        }
        if (connection == null || connection.isCompletedExceptionally()) {
            connection = CompletableFuture.supplyAsync(opener, task -> threads.start("coordkit-lock-connect", task));
        }
        return connection;
    }

    /** Returns the connected backend, or null if the store has not answered yet. Does not block. */
    private synchronized @Nullable LockBackend known() {
        return connection == null || !connection.isDone() || connection.isCompletedExceptionally()
                ? null
                : connection.join();
    }

    /** Connects to the store if necessary, and waits for it. */
    private LockBackend await() {
        try {
            return connected().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw e;
        }
    }

    @Override
    public String name() {
        LockBackend backend = known();
        return backend == null ? name : backend.name();
    }

    @Override
    public LockGuarantees guarantees() {
        return await().guarantees();
    }

    @Override
    public Candidacy stand(String lock, Duration ttl, Runnable wake) {
        LockBackend backend = known();
        return backend == null
                ? new LateCandidacy(connected -> connected.stand(lock, ttl, wake))
                : backend.stand(lock, ttl, wake);
    }

    @Override
    public List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
        return await().renew(due.stream().map(LazyBackend::real).toList());
    }

    private static Candidacy real(Candidacy candidacy) {
        return candidacy instanceof LateCandidacy late && late.real != null ? late.real : candidacy;
    }

    @Override
    public boolean keepsOrder() {
        LockBackend backend = known();
        return backend != null && backend.keepsOrder();
    }

    @Override
    public Optional<ReadWriteBackend> readWrite() {
        LockBackend backend = known();
        return backend == null ? Optional.of(this::standLate) : backend.readWrite();
    }

    /** Requests a read-write lock. If the store has none, the request fails when the store has answered. */
    private Candidacy standLate(String lock, Access access, Duration ttl, Runnable wake) {
        return new LateCandidacy(connected -> {
            connected.guarantees().require(Set.of(LockGuarantee.READ_WRITE));
            return connected.readWrite().orElseThrow().stand(lock, access, ttl, wake);
        });
    }

    @Override
    public Optional<AdminBackend> admin() {
        return await().admin();
    }

    @Override
    public void close() {
        CompletableFuture<LockBackend> opened;
        synchronized (this) {
            closed = true;
            opened = connection;
        }
        if (opened != null) {
            var _ = opened.thenAccept(LockBackend::close);
        }
    }

    /** A lock request that was created before the store had answered. */
    private final class LateCandidacy implements Candidacy {
        private final Function<LockBackend, Candidacy> stand;
        private volatile @Nullable Candidacy real;

        /** @param stand creates the request when the store has answered */
        LateCandidacy(Function<LockBackend, Candidacy> stand) {
            this.stand = stand;
        }

        private CompletableFuture<Candidacy> standing() {
            return connected().thenApply(this::standing);
        }

        /** The calls of a request never overlap, so this needs no lock. */
        private Candidacy standing(LockBackend backend) {
            Candidacy known = real;
            if (known == null) {
                known = stand.apply(backend);
                real = known;
            }
            return known;
        }

        @Override
        public CompletionStage<Answer> request() {
            return standing().thenCompose(Candidacy::request);
        }

        @Override
        public CompletionStage<Answer> requestOnce() {
            return standing().thenCompose(Candidacy::requestOnce);
        }

        @Override
        public CompletionStage<Void> abandon() {
            Candidacy known = real;
            return known == null ? CompletableFuture.completedFuture(null) : known.abandon();
        }

        @Override
        public CompletionStage<Renewal> keepFor(Duration time) {
            return standing().thenCompose(known -> known.keepFor(time));
        }

        @Override
        public boolean keepAsGranted() {
            Candidacy known = real;
            return known != null && known.keepAsGranted();
        }

        @Override
        public CompletionStage<Renewal> keepAfterRelease(Duration time) {
            return standing().thenCompose(known -> known.keepAfterRelease(time));
        }

        @Override
        public CompletionStage<Optional<String>> poll() {
            return standing().thenCompose(Candidacy::poll);
        }

        @Override
        public Optional<String> knownLoss() {
            return Optional.ofNullable(real).flatMap(Candidacy::knownLoss);
        }
    }
}
