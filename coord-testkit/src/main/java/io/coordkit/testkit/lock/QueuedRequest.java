package io.coordkit.testkit.lock;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A lock request in the store's queue. It is repeated only after a wake-up or a failure, and records when it is
 * granted. Thread-safe.
 */
final class QueuedRequest {
    private static final Duration RETRY = Duration.ofMillis(100);

    private final Candidacy candidacy;
    private final Queue<QueuedRequest> granted;
    private final CompletableFuture<Void> answered = new CompletableFuture<>();
    private boolean asking;
    private boolean woken;
    private long grant;

    QueuedRequest(LockBackend backend, String name, Duration ttl, Queue<QueuedRequest> granted) {
        this.candidacy = backend.stand(name, ttl, this::wake);
        this.granted = granted;
    }

    /** Requests the lock, and returns when the lock is granted or the request is queued. */
    void enter(Duration maxWait) throws Exception {
        wake();
        answered.get(maxWait.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Releases the lock. Tries again until the store has acknowledged the release. */
    void leave(Duration maxWait) throws Exception {
        long deadline = System.nanoTime() + maxWait.toNanos();
        while (true) {
            try {
                candidacy.abandon().toCompletableFuture().get(maxWait.toMillis(), TimeUnit.MILLISECONDS);
                return;
            } catch (ExecutionException unknown) {
                if (System.nanoTime() - deadline > 0) {
                    throw unknown;
                }
            }
        }
    }

    synchronized long grant() {
        return grant;
    }

    private void wake() {
        synchronized (this) {
            woken = true;
            if (asking || grant != 0) {
                return;
            }
            asking = true;
            woken = false;
        }
        var _ = candidacy.request().whenComplete(this::onAnswer);
    }

    private void onAnswer(@Nullable Answer answer, @Nullable Throwable failure) {
        boolean again;
        synchronized (this) {
            asking = false;
            if (answer instanceof Answer.Granted given) {
                grant = given.grant();
                granted.add(this);
            }
            again = grant == 0 && woken;
        }
        if (failure != null) {
            CompletableFuture.delayedExecutor(RETRY.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::wake);
            return;
        }
        answered.complete(null);
        if (again) {
            wake();
        }
    }
}
