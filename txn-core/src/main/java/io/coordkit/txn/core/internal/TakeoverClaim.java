package io.coordkit.txn.core.internal;

import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.TxnRecord;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells which abandoned transactions a coordinator claims (takes over). A transaction is abandoned if it is unfinished
 * and its coordinator has no lease any more. Immutable.
 *
 * @param coordinator the name of the coordinator that claims, as in the transaction log
 * @param kind the kind of transactions, such as {@code tcc}; null for all kinds
 * @param withoutKind tells for a transaction without a kind whether to claim it
 */
public record TakeoverClaim(String coordinator, @Nullable String kind, Predicate<TxnRecord> withoutKind) {
    public TakeoverClaim {
        TxnNames.coordinator(coordinator);
    }

    /** A claim of transactions of every kind. */
    public static TakeoverClaim ofAll(String coordinator) {
        return new TakeoverClaim(coordinator, null, any -> true);
    }

    /**
     * Whether the claim includes a transaction.
     *
     * @param itsKind the transaction's kind; empty if it has none
     */
    public boolean takes(String itsKind, TxnRecord transaction) {
        if (kind == null) {
            return true;
        }
        if (itsKind.isEmpty()) {
            return withoutKind.test(transaction);
        }
        return itsKind.equals(kind)
                && (!(withoutKind instanceof Choice choice) || choice.wanted().test(transaction));
    }

    /**
     * The predicate for transactions without a kind, with a further condition for all transactions. The interface
     * of logs has no parameter for that condition.
     */
    public record Choice(Predicate<TxnRecord> withoutKind, Predicate<TxnRecord> wanted)
            implements Predicate<TxnRecord> {
        @Override
        public boolean test(TxnRecord transaction) {
            return withoutKind.test(transaction) && wanted.test(transaction);
        }
    }
}
