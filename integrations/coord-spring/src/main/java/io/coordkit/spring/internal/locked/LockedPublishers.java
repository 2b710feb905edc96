package io.coordkit.spring.internal.locked;

import io.coordkit.lock.Hold;
import io.coordkit.spring.Locked;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.ContextView;

/**
 * Locks {@link Locked} methods that return a publisher, once for each subscription. Inside Spring's proxies, a
 * {@code suspend} function is a publisher too. This class can only be used if Reactor is on the class path. Thread-safe.
 */
record LockedPublishers(LockRequests requests, ThreadHolds holds, BeanFactory beans) {

    /** Returns a publisher of the type that the method declares. */
    Object publisher(LockedMethod method, ProxyMethodInvocation invocation) {
        ReactiveAdapter adapter = Objects.requireNonNull(ReactiveAdapterRegistry.getSharedInstance()
                .getAdapter(method.method().getReturnType()));
        Flux<Object> locked = Flux.deferContextual(context -> {
            LockedCall call = new LockedCall(method, (ProxyMethodInvocation) invocation.invocableClone(), beans);
            return new Subscription(call, adapter::toPublisher, Runnable::run).run(context);
        });
        return adapter.fromPublisher(adapter.isMultiValue() ? locked : locked.singleOrEmpty());
    }

    /** Returns the publisher from which Spring's proxy takes the result of a {@code suspend} function. */
    Object coroutine(LockedMethod method, ProxyMethodInvocation invocation) {
        Flux<Object> locked = Flux.deferContextual(context -> {
            ProxyMethodInvocation own = (ProxyMethodInvocation) invocation.invocableClone();
            LockedCall call = new LockedCall(method, own, beans);
            return new Subscription(call, LockedPublishers::asPublisher, CoroutineEnd.watch(own)).run(context);
        });
        Class<?> result = LockedResultKind.resultOf(method.method());
        boolean many = result.getName().equals("kotlinx.coroutines.flow.Flow")
                || (Publisher.class.isAssignableFrom(result) && !Mono.class.isAssignableFrom(result));
        return many ? locked : locked.singleOrEmpty();
    }

    /** Inner advice may answer with a plain value. */
    private static Publisher<?> asPublisher(Object result) {
        return result instanceof Publisher<?> publisher ? publisher : Mono.just(result);
    }

    /** The key of a hold in Reactor's context, by which inner methods enter the lock again. */
    private record Key(ThreadHolds owner, LockKey lock) {}

    private final class Subscription {
        private final LockedCall call;
        private final Function<Object, Publisher<?>> toPublisher;
        private final Consumer<Runnable> afterCancelledWork;
        /** Is set by the start of the work or by a cancellation, whichever comes first. */
        private final AtomicBoolean decided = new AtomicBoolean();
        /** Completes when the method has returned, and its publisher has accepted the subscriber. */
        private final CompletableFuture<AsyncHold> started = new CompletableFuture<>();

        /** @param afterCancelledWork runs an action when cancelled work has ended */
        Subscription(
                LockedCall call, Function<Object, Publisher<?>> toPublisher, Consumer<Runnable> afterCancelledWork) {
            this.call = call;
            this.toPublisher = toPublisher;
            this.afterCancelledWork = afterCancelledWork;
        }

        Flux<Object> run(ContextView context) {
            LockRequests.Request request = requests.acquireAsync(call, lock -> {
                Hold outer = context.getOrDefault(new Key(holds, lock), null);
                return outer != null && outer.isHeld() ? outer : holds.find(lock);
            });
            return Mono.<Publisher<Object>>create(
                            sink -> request.whenAnswered((hold, failure) -> sink.success(answer(hold, failure))))
                    .flatMapMany(work -> work)
                    .doFinally(signal -> end(request.hold()));
        }

        private Publisher<Object> answer(@Nullable Hold hold, @Nullable Throwable failure) {
            if (failure != null) {
                return call.isSkippedAfter(failure)
                        ? Mono.justOrEmpty(call.method().skipped())
                        : Mono.error(failure);
            }
            return Flux.defer(() -> decided.compareAndSet(false, true)
                    ? work(new AsyncHold(call, Objects.requireNonNull(hold)))
                    : Flux.empty());
        }

        /** The lock is released before the subscriber learns of the end, so that its next call finds the lock free. */
        private Flux<Object> work(AsyncHold work) {
            Sinks.One<Boolean> lost = Sinks.one();
            work.hold().onLost(() -> lost.tryEmitValue(true));
            Mono<Object> released = Mono.fromFuture(() -> release(work));
            Flux<Object> locked = Mono.fromCallable(() -> work.begin(holds))
                    .<Object>flatMapMany(toPublisher)
                    .takeUntilOther(lost.asMono())
                    .concatWith(
                            Mono.defer(() -> Mono.justOrEmpty(work.lossOr(null)).flatMap(Mono::error)))
                    .onErrorMap(failure -> Objects.requireNonNull(work.lossOr(failure)))
                    .onErrorResume(failure -> released.then(Mono.error(failure)))
                    .concatWith(released)
                    .contextWrite(context -> context.putAllMap(entriesOf(work.hold())));
            return Flux.from(subscriber -> {
                try {
                    locked.subscribe(subscriber);
                } finally {
                    started.complete(work);
                }
            });
        }

        /** A loss only cancels the work. If the client closes, the lock must stay taken until that work has ended. */
        private CompletableFuture<Void> release(AsyncHold work) {
            if (work.hold().isHeld()) {
                return work.release();
            }
            var _ = started.thenRun(() -> afterCancelledWork.accept(() -> {
                var unusedRelease = work.release();
            }));
            return CompletableFuture.completedFuture(null);
        }

        private Map<Key, Hold> entriesOf(Hold hold) {
            Map<Key, Hold> entries = new HashMap<>();
            call.byKey(hold).forEach((lock, part) -> entries.put(new Key(holds, lock), part));
            return entries;
        }

        /** After a cancellation, this runs when the method's publisher has been cancelled. */
        private void end(CompletableFuture<Hold> request) {
            if (decided.compareAndSet(false, true)) {
                request.cancel(false);
                var _ = request.thenAccept(Hold::close);
            } else {
                var _ = started.thenAccept(work -> afterCancelledWork.accept(work::close));
            }
        }
    }
}
