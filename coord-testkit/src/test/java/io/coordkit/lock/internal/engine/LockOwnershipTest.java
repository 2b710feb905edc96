package io.coordkit.lock.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How the ownership of a lock ends: by a hand-over, a release or a loss. */
class LockOwnershipTest extends LockTransitions {
    @Test
    void handOver_hasAGreaterToken_andNoReleaseToWaitFor() {
        acquire(state);
        LockOwnership first = asked.lastOwnership();
        join();

        assertThat(close(state, first)).containsExactly("LockReleased", "acquired " + (first.token() + 1));
        assertThat(first.endsInStore()).isFalse();
    }

    @Test
    void lockThatIsGone_isLost_andALateListenerRunsAtOnce() {
        LockRequest held = acquire(state);
        LockOwnership lost = asked.lastOwnership();

        state.renewed(held, time.nanoTime(), new Renewal.Gone("evicted"), null);
        state.listen(lost, hold(lost), () -> {});

        assertThat(carriedOut()).containsExactly("lost", "retired", "listener");
        assertThat(lost.lossReason()).isEqualTo("evicted");
    }

    @Test
    void lateRenewalAndCloseOfALostLock_leaveTheNextHolderAlone() {
        LockRequest old = acquire(state);
        LockOwnership lost = asked.lastOwnership();
        join();
        state.lose("evicted");
        assertThat(carriedOut()).containsExactly("lost", "request");
        grant(state);

        state.renewed(old, time.nanoTime(), new Renewal.Gone("evicted"), null);

        assertThat(close(state, lost)).isEmpty();
        assertThat(state.stillHolds(old)).isFalse();
        assertThat(state.stillHolds(asked.lastRequest())).isTrue();
    }

    @Test
    void lockAfterItsDeadline_isNotHeld_andTheReasonNamesNoFailureBeforeTheLastRenewal() {
        LockRequest held = acquire(state);
        state.renewed(held, time.nanoTime(), null, new IllegalStateException("down"));
        state.renewed(held, time.nanoTime(), new Renewal.Extended(OPTIONS.ttl()), null);

        time.pause(OPTIONS.ttl());

        assertThat(state.stillHolds(held)).isFalse();
        assertThat(asked.lastOwnership().lossReason()).isEqualTo("no renewal succeeded within the TTL of 30 s");
    }

    @Test
    void lease_getsATimerForItsDeadline() {
        LockState leased = lock(LockId.mutex("a").withLease(new FixedLease(Duration.ZERO, OPTIONS.ttl())), false);
        request(leased);

        assertThat(grant(leased)).contains("schedule " + asked.lastRequest().remaining());
    }

    @Test
    void releasesToWaitFor_includeABegunOne_butNoOpenHold() {
        LockRequest held = acquire(state);
        assertThat(state.releases()).isEmpty();

        close(state, asked.lastOwnership());
        assertThat(state.releases()).containsExactly(held);
    }

    @Test
    void releasesToWaitFor_includeARequestThatNoCallerNeeds() {
        Waiter waiter = request(state);
        assertThat(state.releases()).isEmpty();

        state.withdraw(waiter, "cancelled");
        assertThat(state.releases()).containsExactly(asked.lastRequest());
    }
}
