package io.coordkit.redis.internal;

import io.coordkit.internal.concurrent.SharedTimer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Leaves a server that has become a replica. The address of a managed Redis leads to the new primary, but the old one
 * keeps its connections. For a while, the address may still lead to the old one too. So there is a pause between two
 * reconnects, and a call that is rejected meanwhile waits for the next one. Thread-safe.
 */
public final class ReplicaReconnects {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Supplier<CompletionStage<?>> closeConnections;
    private volatile Reconnect next = new Reconnect(System.nanoTime());

    /** @param closeConnections does not block. After its result, calls use new connections */
    public ReplicaReconnects(Supplier<CompletionStage<?>> closeConnections) {
        this.closeConnections = closeConnections;
    }

    /** Returns the reconnect that ends the present connections. Get it before you send a call. */
    public Reconnect next() {
        return next;
    }

    /** One reconnect, which all calls on the same connections share. */
    public final class Reconnect {
        private final long notBefore;
        private final AtomicBoolean demanded = new AtomicBoolean();
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        private Reconnect(long notBefore) {
            this.notBefore = notBefore;
        }

        /** Whether a replica has rejected one of the calls. */
        public boolean isDemanded() {
            return demanded.get();
        }

        /** Returns a stage that completes when a call can be retried. It never fails. */
        public CompletionStage<Void> demand() {
            if (!demanded.getAndSet(true)) {
                Duration pause = Duration.ofNanos(Math.max(0, notBefore - System.nanoTime()));
                var _ = SharedTimer.completeAfter(pause, null, new CompletableFuture<Void>())
                        .thenCompose(over -> closeConnections.get())
                        .whenComplete((closed, failure) -> {
                            next = new Reconnect(System.nanoTime() + PAUSE.toNanos());
                            done.complete(null);
                        });
            }
            return done;
        }
    }
}
