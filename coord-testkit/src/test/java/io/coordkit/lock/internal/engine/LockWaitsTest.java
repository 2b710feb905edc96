package io.coordkit.lock.internal.engine;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.spi.Answer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How the wait for a lock ends, and what its caller is told. */
class LockWaitsTest extends LockTransitions {
    @Test
    void callerWithoutAWait_isRefusedWithoutTheStore_ifThisClientHasTheLock() {
        request(state);
        Waiter early = tryOnce(state);
        grant(state);
        assertBusy(early);

        assertBusy(tryOnce(state));
    }

    @Test
    void callerWithoutAWait_isRefusedWithoutTheStore_ifOthersWaitForABusyLock() {
        waitForBusyLock();

        assertBusy(tryOnce(state));
    }

    @Test
    void lastWaiterThatTimesOut_hearsBusy_andLeavesTheQueueOfTheStore() {
        Waiter waiter = waitForBusyLock();

        state.timeOut(waiter);

        assertThat(carriedOut()).containsExactly("LockNotAcquired", "release");
        assertBusy(waiter);
    }

    @Test
    void lastWaiterThatCancels_leavesTheQueueOfTheStore() {
        state.withdraw(waitForBusyLock(), "cancelled");

        assertThat(carriedOut()).containsExactly("LockNotAcquired", "release");
    }

    @Test
    void timeoutAfterTheGrant_changesNothing_butACancellationGivesTheLockBack() {
        Waiter waiter = request(state);
        grant(state);

        state.timeOut(waiter);
        assertThat(carriedOut()).isEmpty();
        assertThat(asked.lastRequest().isReceived()).isTrue();

        state.withdraw(waiter, "cancelled");
        carriedOut();
        assertThat(waiter.hasGivenBack()).isTrue();
    }

    @Test
    void failedRequest_isRepeated_andATimeoutThenMeansUnreachable() {
        Waiter waiter = request(state);

        state.answered(asked.lastRequest(), null, new IllegalStateException("down"));
        assertThat(carriedOut()).last().asString().startsWith("schedule");
        state.woken(asked.lastRequest());
        assertThat(carriedOut()).containsExactly("request");

        state.timeOut(waiter);
        assertFailed(waiter, LockUnreachableException.class, "down");
    }

    @Test
    void grantThatHasExpiredOnItsWay_isAFailure() {
        Waiter waiter = tryOnce(state);
        carriedOut();
        time.pause(OPTIONS.ttl());

        grant(state);

        assertFailed(waiter, LockUnreachableException.class, "shorter than the round trip");
    }

    @Test
    void storeThatFallsSilentDuringAWait_isUnreachable_andNotBusy() {
        Waiter waiter = waitForBusyLock();
        state.refresh();
        assertThat(carriedOut()).as("the answer is recent").isEmpty();

        time.pause(LockState.RECENT);
        state.refresh();
        time.pause(LockState.RECENT);
        state.timeOut(waiter);

        assertFailed(waiter, LockUnreachableException.class, "has not answered");
    }

    @Test
    void failedRelease_isReportedToACallerWithoutAWait_andHoldsBackTheNextRequest() {
        Waiter waiter = releaseAndTryAgain(state);
        join();

        state.releaseAnswered(asked.lastRequest(), new IllegalStateException("down"));

        assertThat(carriedOut()).doesNotContain("request");
        assertFailed(waiter, LockUnreachableException.class, "not acknowledged the last release");
    }

    @Test
    void waitThatEndsJustAfterAnAcknowledgedRelease_isBusy_andNotUnreachable() {
        LockRequest released = acquireAndRelease(state);
        Waiter waiter = join();
        state.releaseAnswered(released, null);

        state.timeOut(waiter);

        assertBusy(waiter);
    }

    @Test
    void waitThatEndsJustAfterAReleaseInOrder_isBusy_andNotUnreachable() {
        LockState inOrder = lock(true);
        acquire(inOrder);
        Waiter waiter = join(inOrder);
        time.pause(ofSeconds(25)); // too late for a hand-over
        assertThat(close(inOrder, asked.lastOwnership())).endsWith("release", "request");

        inOrder.timeOut(waiter);

        assertBusy(waiter);
    }

    @Test
    void delayedLock_asksTheStoreOnlyAfterTheDelay_andIsBusyUntilThen() {
        Waiter timedOut = Waiter.withWait(time.nanoTime());
        assertThat(state.joinDelayed(timedOut)).isTrue();
        join();

        state.timeOut(timedOut);
        assertThat(carriedOut()).containsExactly("LockNotAcquired");
        assertBusy(timedOut);

        state.endDelay();
        assertThat(carriedOut()).containsExactly("request");
    }

    @Test
    void shortWait_behindAnUnansweredRelease_reportsTheSilentStore() {
        Waiter brief = Waiter.withShortWait(time.nanoTime());
        assertThat(state.joinDelayed(brief)).isTrue();

        state.timeOutAfterAnswer(brief);
        assertThat(carriedOut()).isEmpty();
        state.timeOut(brief);

        assertThat(carriedOut()).containsExactly("LockNotAcquired", "retired");
        assertFailed(brief, LockUnreachableException.class, "last release");
    }

    @Test
    void shutDown_endsPresentAndLaterWaits_andLeavesTheQueueOfTheStore() {
        Waiter waiter = waitForBusyLock();

        state.shutDown();

        assertThat(carriedOut()).contains("release");
        assertFailed(waiter, IllegalStateException.class, "closed");
        assertFailed(join(), IllegalStateException.class, "closed");
    }

    @Test
    void shutDown_retiresADelayedLock_whichThenTakesNoWaiter() {
        assertThat(state.joinDelayed(Waiter.withWait(time.nanoTime()))).isTrue();

        state.shutDown();

        assertThat(carriedOut()).containsExactly("LockNotAcquired", "retired");
        assertThat(state.join(Waiter.withoutWait(time.nanoTime()))).isFalse();
    }

    private Waiter waitForBusyLock() {
        Waiter waiter = request(state);
        state.answered(asked.lastRequest(), new Answer.Pending(ofSeconds(9)), null);
        assertThat(carriedOut()).containsExactly("schedule PT9S");
        return waiter;
    }

    private void assertBusy(Waiter waiter) {
        carriedOut();
        assertThat(waiter.result()).isCompletedWithValue(Optional.empty());
    }

    private void assertFailed(Waiter waiter, Class<?> type, String text) {
        carriedOut();
        assertThat(waiter.result())
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(type)
                .withMessageContaining(text);
    }
}
