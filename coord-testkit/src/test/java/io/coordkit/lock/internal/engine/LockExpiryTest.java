package io.coordkit.lock.internal.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.time.ManualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The two limits between which a lock expires. A TTL of 100 s has a drift of 1.002 s. */
class LockExpiryTest {
    private static final Duration TTL = ofSeconds(100);
    private static final Duration INTERVAL = ofSeconds(30);

    private final ManualScheduler time = new ManualScheduler();
    private final LockExpiry expiry = new LockExpiry(new LockTiming(time, TTL));

    @Test
    void grantForLessThanTheTtl_isRenewedEarlier() {
        grant(ofSeconds(80));

        time.pause(ofSeconds(9));
        assertThat(expiry.startRenewal(time.nanoTime(), INTERVAL)).isFalse();
        time.pause(ofSeconds(1));
        assertThat(expiry.startRenewal(time.nanoTime(), INTERVAL)).isTrue();
    }

    @Test
    void renewalWithoutAnAnswer_mayKeepTheLockInTheStoreForAnotherTtl() {
        grant(TTL);
        time.pause(INTERVAL);
        assertThat(expiry.startRenewal(time.nanoTime(), INTERVAL)).isTrue();

        time.pause(TTL);
        assertThat(expiry.isForgotten()).isFalse();
        time.pause(ofMillis(1_002));
        assertThat(expiry.isForgotten()).isTrue();
    }

    @Test
    void lateAnswerToAnOlderRenewal_keepsTheLaterDeadline() {
        grant(TTL);
        long older = time.nanoTime();
        time.pause(INTERVAL);

        expiry.renewed(time.nanoTime(), TTL);
        expiry.renewed(older, TTL);

        assertThat(expiry.remaining()).isEqualTo(ofMillis(98_998));
    }

    @Test
    void leaseThatIsBeingChanged_endsAtTheEarlierOfBothTimes() {
        grant(TTL);

        expiry.leaseChanging(time.nanoTime(), ofSeconds(200));
        assertThat(expiry.remaining()).isEqualTo(ofMillis(98_998));
        expiry.leaseChanging(time.nanoTime(), ofSeconds(10));
        assertThat(expiry.remaining()).isEqualTo(ofMillis(9_898));
    }

    private void grant(Duration validFor) {
        expiry.requested(time.nanoTime());
        expiry.granted(time.nanoTime(), validFor);
    }
}
