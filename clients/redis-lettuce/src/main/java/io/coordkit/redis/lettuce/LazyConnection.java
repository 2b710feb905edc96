package io.coordkit.redis.lettuce;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.concurrent.Threads;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.api.StatefulConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that is opened when it is first needed. After a failure, the next call tries again. Thread-safe.
 *
 * @param <C> the type of the connection
 */
final class LazyConnection<C extends StatefulConnection<String, String>> {
    /** How long to wait for a connection. Opening the first one can take seconds on a busy machine. */
    static final Duration LIMIT = Duration.ofSeconds(10);

    /** The pause after a failed attempt, so that many calls do not cause as many attempts. */
    private static final Duration AFTER_FAILURE = Duration.ofMillis(100);

    private static final int MAX_TRIES_FOR_REASON = 3;

    private final Supplier<C> connect;
    private final Threads threads = Threads.ofOpener();
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile @Nullable CompletableFuture<C> attempt;
    private volatile int replacements;
    private boolean closed;

    /** @param connect opens the connection; blocks */
    LazyConnection(Supplier<C> connect) {
        this.connect = connect;
    }

    /** Returns the connection. Does not block. */
    CompletableFuture<C> get() {
        CompletableFuture<C> latest = attempt;
        return latest == null || latest.isCompletedExceptionally() ? begin() : latest;
    }

    private synchronized CompletableFuture<C> begin() {
        CompletableFuture<C> latest = attempt;
        if (latest != null && !latest.isCompletedExceptionally()) {
            return latest;
        }
        if (closed) {
            return CompletableFuture.failedFuture(closedFailure());
        }
        CompletableFuture<C> fresh = SharedTimer.failAfter(LIMIT, new CompletableFuture<>());
        attempt = fresh;
        Duration pause = latest == null ? Duration.ZERO : AFTER_FAILURE;
        Thread thread = threads.start("coordkit-redis-connect", () -> open(fresh, pause));
        // If the client is closed meanwhile, Lettuce would wait for ever.
        var _ = fresh.exceptionally(failure -> {
            thread.interrupt();
            return null;
        });
        return fresh;
    }

    private static IllegalStateException closedFailure() {
        return new IllegalStateException("the connection to Redis is closed");
    }

    private void open(CompletableFuture<C> fresh, Duration pause) {
        try {
            TimeUnit.NANOSECONDS.sleep(pause.toNanos());
            C connection = connectOrFindReason();
            if (!fresh.complete(connection)) {
                connection.close(); // too late
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fresh.completeExceptionally(e);
        } catch (RuntimeException | Error e) {
            fresh.completeExceptionally(e);
        }
    }

    private C connectOrFindReason() {
        for (int tries = 1; ; tries++) {
            try {
                return connect.get();
            } catch (RedisConnectionException e) {
                if (tries == MAX_TRIES_FOR_REASON || !LettuceFailure.mayHideRefusedLogin(e)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Sends a command, and closes the connection if the server does not answer in time. The next call then opens a new
     * connection. Without this, a connection to a host that has lost its power would remain until TCP gives up, which
     * takes about 15 minutes. Does not block.
     */
    void replaceIfSilent(Function<C, ? extends CompletionStage<?>> command, Duration limit) {
        replaceIf(connection -> LettuceFailure.isSilent(command.apply(connection), limit));
    }

    /** Closes the connection if it fails a check. Does nothing if it is not open or is being checked. Does not block. */
    void replaceIf(Function<C, CompletableFuture<Boolean>> isUseless) {
        CompletableFuture<C> latest = attempt;
        if (latest == null || !latest.isDone() || latest.isCompletedExceptionally() || checking.getAndSet(true)) {
            return;
        }
        var _ = latest.thenCompose(isUseless).whenComplete((useless, failure) -> {
            checking.set(false);
            if (failure == null && useless) {
                discard(latest);
            }
        });
    }

    /** Closes the connection, so that the next call opens a new one. Does not block. */
    CompletionStage<?> replace() {
        CompletableFuture<C> latest = attempt;
        return latest == null ? CompletableFuture.completedStage(null) : discard(latest);
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private CompletionStage<?> discard(CompletableFuture<C> useless) {
        synchronized (this) {
            if (attempt != useless) {
                return CompletableFuture.completedStage(null);
            }
            attempt = null;
            replacements++;
        }
        return useless.thenCompose(StatefulConnection::closeAsync);
    }

    /** How often the connection was replaced so far. */
    int replacements() {
        return replacements;
    }

    /** Closes the connection, and prevents new ones. Ends an attempt to open one. */
    void close() {
        CompletableFuture<C> latest;
        synchronized (this) {
            closed = true;
            latest = attempt;
        }
        if (latest != null && !latest.completeExceptionally(closedFailure())) {
            var _ = latest.thenAccept(StatefulConnection::close);
        }
    }
}
