package io.coordkit.product.facade;

import java.util.List;
import java.util.stream.Stream;

/**
 * A violation of the contract.
 *
 * @param transfers the number of the wrong transfer, and of the one with which it has collided; may be empty
 */
record Finding(Check check, String text, List<Long> transfers) {
    enum Check {
        BALANCES,
        OUTCOMES,
        UNIQUE_IDS,
        NOTHING_OPEN,
        RECOVERY
    }

    Finding(Check check, String text) {
        this(check, text, List.of());
    }

    Finding(Check check, long transfer, String text) {
        this(check, "transfer-" + transfer + " " + text, List.of(transfer));
    }

    Finding beside(long other) {
        return new Finding(
                check, text, Stream.concat(transfers.stream(), Stream.of(other)).toList());
    }
}
