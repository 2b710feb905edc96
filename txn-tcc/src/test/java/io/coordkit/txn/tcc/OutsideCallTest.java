package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class OutsideCallTest {
    /** Computed by another program, from the SHA-256 hash of {@code orders order-1 1 TRY}. */
    private static final String KEY = "854fd09b-b642-8f6c-a60f-6753849ae3e4";

    private static OutsideCall call(String home, long epoch, Operation operation) {
        TxnOrigin origin = new TxnOrigin(home, "coordinator/" + epoch, epoch, Instant.ofEpochSecond(epoch));
        Payload request = Payload.of(new byte[0]);
        return new OutsideCall(
                home, new BranchCall("order-1", "1", "p", operation, 1, origin, request, ""), operation, 0);
    }

    @Test
    void aKey_isTheSameInEveryRelease_andForEveryCoordinator() {
        assertThat(call("orders", 1, Operation.TRY).key()).isEqualTo(KEY);
        assertThat(call("orders", 2, Operation.CANCEL).tryKey()).isEqualTo(KEY);
    }

    @Test
    void aKey_dependsOnTheLog() {
        assertThat(call("Orders", 1, Operation.TRY).key()).isNotEqualTo(KEY);
    }
}
