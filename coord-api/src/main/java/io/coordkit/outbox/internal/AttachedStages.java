package io.coordkit.outbox.internal;

import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The stages that Coordkit's own destinations have returned during one delivery. A lambda around such a destination
 * compiles even if it drops the stage. So the delivery waits for the stages that the lambda has not consumed.
 *
 * <p>The delivery is found by its thread, because the lambda may pass on another message than it got. Thread-safe.
 */
public final class AttachedStages {
    private static final ThreadLocal<@Nullable AttachedStages> CURRENT = new ThreadLocal<>();

    private final Queue<Watched<?>> stages = new ConcurrentLinkedQueue<>();

    /** Whether the code returns a stage of its own, which then answers for all stages that the code has used. */
    private final boolean returnsStage;

    private AttachedStages(boolean returnsStage) {
        this.returnsStage = returnsStage;
    }

    /** Attaches a stage to the message that this thread delivers, if any. The destination must return the result. */
    public static <T> CompletionStage<T> attach(CompletionStage<T> stage) {
        AttachedStages delivery = CURRENT.get();
        if (delivery == null) {
            return stage;
        }
        CompletableFuture<T> watched = delivery.watch();
        var _ = stage.whenComplete((result, failure) -> {
            if (failure == null) {
                watched.complete(result);
            } else {
                watched.completeExceptionally(failure);
            }
        });
        return watched;
    }

    /**
     * Calls the destination, and waits for the stages for which it has not waited itself. If it has added steps to a
     * stage, the last step decides. So it can handle a failure, but logging one does not lose the message.
     */
    public static void deliver(Destination destination, Message message) throws Exception {
        AttachedStages delivery = new AttachedStages(destination instanceof AsyncDestination);
        delivery.during(() -> {
            destination.deliver(message);
            return true;
        });
        AsyncDestination rest = any -> CompletableFuture.allOf(delivery.unconsumed());
        rest.deliver(message);
    }

    /** Calls the destination, and returns its stage together with those that it has not used. */
    public static CompletionStage<?> send(AsyncDestination destination, Message message) throws Exception {
        AttachedStages delivery = new AttachedStages(true);
        CompletionStage<?> returned = Objects.requireNonNull(
                delivery.during(() -> destination.send(message)),
                "The destination has returned null instead of a stage");
        if (returned instanceof Watched<?> own) {
            own.isConsumed = true;
        }
        CompletableFuture<?>[] dropped = delivery.unconsumed();
        return dropped.length == 0 ? returned : returned.runAfterBoth(CompletableFuture.allOf(dropped), () -> {});
    }

    private <T> T during(Callable<T> call) throws Exception {
        AttachedStages outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return call.call();
        } finally {
            CURRENT.set(outer);
        }
    }

    private <T> CompletableFuture<T> watch() {
        Watched<T> stage = new Watched<>();
        stages.add(stage);
        return stage;
    }

    private CompletableFuture<?>[] unconsumed() {
        return stages.stream().filter(stage -> !stage.isConsumed).toArray(CompletableFuture<?>[]::new);
    }

    private final class Watched<T> extends CompletableFuture<T> {
        private volatile boolean isConsumed;

        /** Each method that adds a step calls this one. */
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            CompletableFuture<U> next = returnsStage ? new CompletableFuture<>() : watch();
            isConsumed = true;
            return next;
        }

        @Override
        public CompletableFuture<T> toCompletableFuture() {
            if (returnsStage) {
                isConsumed = true;
            }
            return this;
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            isConsumed = true;
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            isConsumed = true;
            return super.get(timeout, unit);
        }

        @Override
        public T join() {
            isConsumed = true;
            return super.join();
        }
    }
}
