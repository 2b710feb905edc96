package io.coordkit.lock.internal.engine;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockOptions;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordEvent;
import io.coordkit.testkit.time.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The transitions of a lock and what they ask for, without a client, threads or a store. */
class LockStateTest {
    private static final LockOptions OPTIONS = LockOptions.DEFAULTS;

    private final ManualScheduler time = new ManualScheduler();
    private final EffectQueue effects = new EffectQueue();
    private final LockState state = lock(false);
    private final Recorder asked = new Recorder();

    @Test
    void firstWaiter_sendsARequest_andAGrantGoesToIt() {
        Waiter waiter = join();
        assertThat(carriedOut()).containsExactly("request");
        state.answered(asked.lastRequest(), new Answer.Granted(7, OPTIONS.ttl()), null);
        assertThat(carriedOut()).containsExactly("acquired " + (7 << 10));
        assertThat(state.owned()).isSameAs(asked.lastRequest());
        assertThat(waiter.result())
                .as("answered by the effect, which is only recorded here")
                .isNotDone();
    }

    @Test
    void waiterThatLeavesDuringARequest_isFollowedByARelease_onlyAfterTheAnswer() {
        Waiter waiter = join();
        assertThat(carriedOut()).containsExactly("request");
        state.withdraw(waiter, "cancelled");
        assertThat(carriedOut()).containsExactly("LockNotAcquired");
        state.answered(asked.lastRequest(), new Answer.Granted(7, OPTIONS.ttl()), null);
        assertThat(carriedOut()).containsExactly("release");
        state.releaseAnswered(asked.lastRequest(), null);
        assertThat(carriedOut()).containsExactly("retired");
    }

    @Test
    void wakeUpDuringARequest_repeatsTheRequest_ifTheAnswerIsBusy() {
        join();
        assertThat(carriedOut()).containsExactly("request");
        state.woken(asked.lastRequest());
        assertThat(carriedOut()).isEmpty();
        state.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).containsExactly("request");
        state.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).containsExactly("schedule PT9S");
    }

    @Test
    void renewalThatFails_isReported_andTheLockIsLostOnlyAtItsDeadline() {
        join();
        assertThat(carriedOut()).containsExactly("request");
        LockRequest request = asked.lastRequest();
        state.answered(request, new Answer.Granted(7, OPTIONS.ttl()), null);
        assertThat(carriedOut()).hasSize(1);
        time.pause(ofSeconds(10));
        assertThat(state.startRenewal(request, time.nanoTime(), ofSeconds(9))).isTrue();
        state.renewed(request, time.nanoTime(), null, new IllegalStateException("down"));
        assertThat(carriedOut()).containsExactly("renew failed");
        assertThat(state.loseIfExpired()).isFalse();
        time.pause(ofSeconds(20));
        state.renewed(request, time.nanoTime(), new Renewal.Extended(OPTIONS.ttl()), null);
        assertThat(carriedOut()).as("an answer after the deadline").containsExactly("lost", "retired");
    }

    private LockState lock(boolean keepsOrder) {
        return new LockState(
                LockId.mutex("a"),
                OPTIONS,
                new LockTiming(time, OPTIONS.ttl()),
                effects,
                keepsOrder,
                request -> new NoCandidacy());
    }

    @Test
    void nextRequest_waitsForTheRelease_unlessTheStoreKeepsTheOrder() {
        releaseAndTryAgain(state);
        assertThat(carriedOut()).as("without order").isEmpty();
        state.releaseAnswered(asked.lastRequest(), null);
        assertThat(carriedOut()).containsExactly("request");

        releaseAndTryAgain(lock(true));
        assertThat(carriedOut()).as("in order").containsExactly("request");
    }

    @Test
    void busyAnswer_countsOnlyAfterTheReleaseIsAcknowledged() {
        LockState inOrder = lock(true);
        Waiter waiter = releaseAndTryAgain(inOrder);
        LockRequest released = asked.lastRequest();
        assertThat(carriedOut()).containsExactly("request");
        inOrder.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).as("the release may be late").containsExactly("schedule PT9S");
        inOrder.releaseAnswered(released, null);
        assertThat(carriedOut()).containsExactly("request");
        inOrder.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).containsExactly("LockNotAcquired", "release");
        assertThat(waiter.result()).isCompletedWithValue(Optional.empty());
        inOrder.releaseAnswered(asked.lastRequest(), null);
        assertThat(carriedOut()).containsExactly("retired");
    }

    /** A store may carry out the request first, and nevertheless acknowledge the release first. */
    @Test
    void busyAnswer_thatMayBeOlderThanTheRelease_isNotFinal() {
        LockState inOrder = lock(true);
        Waiter waiter = releaseAndTryAgain(inOrder);
        LockRequest released = asked.lastRequest();
        assertThat(carriedOut()).containsExactly("request");
        inOrder.releaseAnswered(released, null);
        assertThat(carriedOut()).isEmpty();
        inOrder.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).as("the request is repeated").containsExactly("request");
        inOrder.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).containsExactly("LockNotAcquired", "release");
        assertThat(waiter.result()).isCompletedWithValue(Optional.empty());
    }

    @Test
    void busyAnswer_becauseOfAnotherClient_isFinalBeforeTheReleaseIsAcknowledged() {
        LockState inOrder = lock(true);
        Waiter waiter = releaseAndTryAgain(inOrder);
        assertThat(carriedOut()).containsExactly("request");
        inOrder.behindOthers();
        inOrder.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).containsExactly("LockNotAcquired", "release");
        assertThat(waiter.result()).isCompletedWithValue(Optional.empty());
    }

    @Test
    void requestBehindAnotherClient_isNotRepeatedAfterTheRelease() {
        LockState inOrder = lock(true);
        var unusedWaiter = releaseAndTryAgain(inOrder);
        LockRequest released = asked.lastRequest();
        assertThat(inOrder.join(Waiter.withWait(time.nanoTime(), ofSeconds(60))))
                .isTrue();
        assertThat(carriedOut()).containsExactly("request");
        inOrder.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).as("sent for a caller that does not wait").containsExactly("request");
        inOrder.behindOthers();
        inOrder.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).containsExactly("LockNotAcquired", "schedule PT9S");
        inOrder.releaseAnswered(released, null);
        assertThat(carriedOut()).isEmpty();
    }

    @Test
    void lockWithAReleaseUnderWay_isNotRetired() {
        LockState inOrder = lock(true);
        Waiter waiter = releaseAndTryAgain(inOrder);
        LockRequest released = asked.lastRequest();
        assertThat(carriedOut()).containsExactly("request");
        inOrder.answered(asked.lastRequest(), null, new IllegalStateException("down"));
        assertThat(carriedOut()).contains("request failed", "release");
        assertThat(waiter.result()).isCompletedExceptionally();
        inOrder.releaseAnswered(asked.lastRequest(), null);
        assertThat(carriedOut()).isEmpty();
        inOrder.releaseAnswered(released, null);
        assertThat(carriedOut()).containsExactly("retired");
    }

    /** Acquires the lock, releases it, and requests it again without waiting for a busy lock. */
    @SuppressWarnings("NullAway") // the state needs the hold only to find its onLost actions, and here it has none
    private Waiter releaseAndTryAgain(LockState lock) {
        assertThat(lock.join(Waiter.withWait(time.nanoTime(), ofSeconds(60)))).isTrue();
        assertThat(carriedOut()).containsExactly("request");
        lock.answered(asked.lastRequest(), new Answer.Granted(7, OPTIONS.ttl()), null);
        assertThat(carriedOut()).hasSize(1);
        lock.close(asked.lastOwnership(), null);
        assertThat(carriedOut()).containsExactly("LockReleased", "release");
        Waiter next = Waiter.withoutWait(time.nanoTime());
        assertThat(lock.join(next)).isTrue();
        return next;
    }

    private Waiter join() {
        Waiter waiter = Waiter.withWait(time.nanoTime(), ofSeconds(60));
        assertThat(state.join(waiter)).isTrue();
        return waiter;
    }

    private List<String> carriedOut() {
        asked.lines.clear();
        for (Consumer<LockEffects> effect : effects.takeAll()) {
            effect.accept(asked);
        }
        return asked.lines;
    }

    /** Writes down what is asked for. */
    private static final class Recorder implements LockEffects {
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
