package io.coordkit.txn.tcc;

import io.coordkit.saga.KeyGuarantee;
import java.time.Duration;

/**
 * What an external service guarantees about its idempotency keys, and for how long. Immutable.
 *
 * @deprecated Use {@link KeyGuarantee}, which has the same methods and also serves sagas.
 */
@Deprecated(since = "0.1.0")
public final class OutsideGuarantee {
    final KeyGuarantee keys;

    private OutsideGuarantee(KeyGuarantee keys) {
        this.keys = keys;
    }

    /** See {@link KeyGuarantee#repeatsAnswers}. */
    public static OutsideGuarantee repeatsAnswers(Duration memory) {
        return new OutsideGuarantee(KeyGuarantee.repeatsAnswers(memory));
    }

    /** See {@link KeyGuarantee#remembersCancels}. */
    public static OutsideGuarantee remembersCancels(Duration memory) {
        return new OutsideGuarantee(KeyGuarantee.remembersCancels(memory));
    }

    @Override
    public String toString() {
        return keys.toString();
    }
}
