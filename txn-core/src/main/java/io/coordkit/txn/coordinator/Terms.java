package io.coordkit.txn.coordinator;

import io.coordkit.txn.coordinator.internal.TxnTerms;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.util.List;

/**
 * Internal: the caller's options for one transaction, such as its timeout.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code TxnTerms}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public record Terms(Duration timeout, Duration patience, List<Operation> rounds) {
    public static final Terms DEFAULTS = wrap(TxnTerms.DEFAULTS);

    public Terms {
        rounds = List.copyOf(rounds);
    }

    static Terms wrap(TxnTerms terms) {
        return new Terms(terms.timeout(), terms.phase2Timeout(), terms.rounds());
    }

    TxnTerms unwrap() {
        return new TxnTerms(timeout, patience, rounds);
    }

    public Terms threePhase() {
        return wrap(unwrap().threePhase());
    }

    public boolean isThreePhase() {
        return unwrap().isThreePhase();
    }

    public Terms withTimeout(Duration newTimeout) {
        return wrap(unwrap().withTimeout(newTimeout));
    }

    public Terms withPatience(Duration newPatience) {
        return wrap(unwrap().withPhase2Timeout(newPatience));
    }
}
