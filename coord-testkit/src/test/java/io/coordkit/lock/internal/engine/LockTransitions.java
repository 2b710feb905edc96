package io.coordkit.lock.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockOptions;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.observe.CoordEvent;
import io.coordkit.testkit.time.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** What the tests of {@link LockState} share. They play the part of its driver, and write down the effects. */
abstract class LockTransitions {
    static final LockOptions OPTIONS = LockOptions.DEFAULTS;

    final ManualScheduler time = new ManualScheduler();
    private final EffectQueue effects = new EffectQueue();
    final LockState state = lock(false);
    final Recorder asked = new Recorder();

    final LockState lock(boolean keepsOrder) {
        return lock(LockId.mutex("a"), keepsOrder);
    }

    final LockState lock(LockId id, boolean keepsOrder) {
        LockPolicy policy = LockPolicy.of(id, OPTIONS, new LockTiming(time, OPTIONS.ttl()), time, keepsOrder);
        return new LockState(policy, effects, request -> new NoCandidacy(), Optional::empty);
    }

    final Waiter join() {
        return join(state);
    }

    final Waiter join(LockState lock) {
        Waiter waiter = Waiter.withWait(time.nanoTime());
        assertThat(lock.join(waiter)).isTrue();
        return waiter;
    }

    final Waiter tryOnce(LockState lock) {
        Waiter waiter = Waiter.withoutWait(time.nanoTime());
        assertThat(lock.join(waiter)).isTrue();
        return waiter;
    }

    /** Adds the first waiter, whose request is then on its way. */
    final Waiter request(LockState lock) {
        Waiter waiter = join(lock);
        assertThat(carriedOut()).containsExactly("request");
        return waiter;
    }

    final List<String> grant(LockState lock) {
        lock.answered(asked.lastRequest(), new Answer.Granted(7, OPTIONS.ttl()), null);
        return carriedOut();
    }

    final LockRequest acquire(LockState lock) {
        request(lock);
        assertThat(grant(lock)).hasSize(1);
        return asked.lastRequest();
    }

    @SuppressWarnings("NullAway") // the state calls no method of a hold that needs the driver
    static LockHold hold(LockOwnership ownership) {
        return new LockHold(null, ownership);
    }

    final List<String> close(LockState lock, LockOwnership ownership) {
        lock.close(ownership, hold(ownership));
        return carriedOut();
    }

    final LockRequest acquireAndRelease(LockState lock) {
        LockRequest request = acquire(lock);
        assertThat(close(lock, asked.lastOwnership())).containsExactly("LockReleased", "release");
        return request;
    }

    /** Acquires the lock, releases it, and requests it again without waiting for a busy lock. */
    final Waiter releaseAndTryAgain(LockState lock) {
        acquireAndRelease(lock);
        return tryOnce(lock);
    }

    final List<String> carriedOut() {
        asked.lines.clear();
        for (Consumer<LockEffects> effect : effects.takeAll()) {
            effect.accept(asked);
        }
        return asked.lines;
    }

    /** Writes down what is asked for. */
    static final class Recorder implements LockEffects {
        private final List<String> lines = new ArrayList<>();
        private final List<LockRequest> requests = new ArrayList<>();
        private final List<LockOwnership> ownerships = new ArrayList<>();

        LockRequest lastRequest() {
            return requests.get(requests.size() - 1);
        }

        LockOwnership lastOwnership() {
            return ownerships.get(ownerships.size() - 1);
        }

        @Override
        public void request(LockRequest request, boolean once) {
            requests.add(request);
            lines.add("request");
        }

        @Override
        public void release(LockRequest request) {
            lines.add("release");
        }

        @Override
        public void schedule(RetryTimer timer, Duration delay, Consumer<LockState> transition) {
            lines.add("schedule " + delay);
        }

        @Override
        public void acquired(Waiter waiter, LockOwnership given, boolean handedOver) {
            ownerships.add(given);
            lines.add("acquired " + given.token());
        }

        @Override
        public void lost(LockOwnership ownership, List<Runnable> listeners, String reason) {
            lines.add("lost");
        }

        @Override
        public void runListener(Runnable listener) {
            lines.add("listener");
        }

        @Override
        public void observe(CoordEvent event) {
            lines.add(event.getClass().getSimpleName());
        }

        @Override
        public void callFailed(LockRequest request, String call, Throwable failure, boolean first) {
            lines.add(call + " failed");
        }

        @Override
        public void releaseUnacknowledged() {
            lines.add("release unacknowledged");
        }

        @Override
        public void retired() {
            lines.add("retired");
        }
    }

    /** Never called. */
    private static final class NoCandidacy implements Candidacy {
        @Override
        public CompletionStage<Answer> request() {
            return new CompletableFuture<>();
        }

        @Override
        public CompletionStage<Void> abandon() {
            return new CompletableFuture<>();
        }
    }
}
