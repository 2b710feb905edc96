package io.coordkit.txn.internal;

import io.coordkit.txn.TxnDetails;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One transaction log, with everything else that operators can ask about its transactions. Immutable.
 *
 * @param owners the coordinators on this log that run in this process
 * @param databases null without two-phase commit
 */
public record TxnOperatorView(
        LogAccess log, List<Owner> owners, @Nullable XaAccess databases) {

    /** Implemented by the {@link io.coordkit.txn.TxnAdmin} of Coordkit's coordinators. */
    public interface Source {
        TxnOperatorView operatorView();
    }

    /** A coordinator in this process. No method uses the log. */
    public interface Owner {
        /** Empty unless this coordinator has carried out the decision under the entry's epoch. */
        Optional<Progress> progress(TxnEntry entry);

        /** Makes no more calls for the transaction. */
        void stop(String gid);
    }

    /**
     * The second phase of a transaction, as far as only its coordinator knows it.
     *
     * @param traceparent empty if the transaction has no trace
     */
    public record Progress(String traceparent, List<Attempts> branches) {}

    /**
     * The calls to one branch.
     *
     * @param nextIn the time until the next call; null if none is planned
     */
    public record Attempts(
            TxnDetails.Branch branch, @Nullable Duration nextIn) {}

    public TxnOperatorView with(XaAccess newDatabases) {
        return new TxnOperatorView(log, owners, newDatabases);
    }

    /** Adds the coordinators and databases of another view for the same log. */
    public TxnOperatorView sharedWith(TxnOperatorView other) {
        return new TxnOperatorView(
                log,
                Stream.concat(owners.stream(), other.owners.stream()).toList(),
                databases == null ? other.databases : databases);
    }
}
