package io.coordkit.lock.internal.engine;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Renewal;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The transitions of a lock and what they ask for, without a client, threads or a store. */
class LockStateTest extends LockTransitions {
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
        assertThat(inOrder.join(Waiter.withWait(time.nanoTime()))).isTrue();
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
}
