package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Released processes write and read these values, so they never change. */
class ReleasedEncodingsTest {
    @Test
    void deaths_areBitsOfTheClaim() {
        assertThat(DeliveryCrashes.newClaim(3)).isBetween(0x0dead03000000000L, 0x0dead03fffffffffL);
        assertThat(DeliveryCrashes.before(0x0dead03123456789L)).isEqualTo(3);
        assertThat(DeliveryCrashes.before(0x1dead03123456789L)).isZero();
    }

    @Test
    void stopAfterDeaths_isTheLastError() {
        String stored = "5 processes have died or lost their lease during this delivery";
        assertThat(DeliveryCrashes.count(0, false, stored)).isEqualTo(4);
    }

    @Test
    void exceededTimeLimit_isInTheLastError() {
        String stored = "No answer within PT1M";
        assertThat(DeliveryTimeouts.error(Duration.ofMinutes(1))).isEqualTo(stored);
        assertThat(new DeliveryTimeouts(Duration.ofSeconds(30)).after(stored)).hasMinutes(2);
    }

    @Test
    void missingKey_isAByteAndTheId() {
        assertThat(MessageKey.ofKeyless("ab").bytes()).containsExactly(0xff, 0x61, 0x62);
    }

    @Test
    void doubtOfAnInbox_isAddedToItsCounter() {
        assertThat(InboxRow.IN_DOUBT).isEqualTo(1_099_511_627_776L);
    }
}
