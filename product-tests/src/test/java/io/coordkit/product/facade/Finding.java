package io.coordkit.product.facade;

import java.util.OptionalLong;

/**
 * A violation of the contract.
 *
 * @param transfer the number of the transfer that is wrong, if it is one transfer
 */
public record Finding(Check check, String text, OptionalLong transfer) {
    public enum Check {
        BALANCES,
        OUTCOMES,
        UNIQUE_IDS,
        NOTHING_OPEN,
        RECOVERY
    }

    Finding(Check check, String text) {
        this(check, text, OptionalLong.empty());
    }

    Finding(Check check, long transfer, String text) {
        this(check, "transfer-" + transfer + " " + text, OptionalLong.of(transfer));
    }
}
