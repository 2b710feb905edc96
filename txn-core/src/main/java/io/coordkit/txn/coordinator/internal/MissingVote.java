package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.Causes;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.internal.ServerFailures;
import io.coordkit.txn.spi.TxnBranch;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A branch that has not voted yes so far. Immutable.
 *
 * @param cause the class and SQL state of the last attempt's exception; empty unless the reason is {@code FAILED}
 * @param details everything that is known about the missing vote, for the application's log
 */
record MissingVote(TxnBranch branch, Reason reason, String cause, String details) {
    MissingVote(TxnBranch branch, Reason reason, String details) {
        this(branch, reason, "", details);
    }

    /** Describes a branch whose last call has ended without an answer. */
    static MissingVote after(TxnBranch branch, @Nullable Throwable failure, String details) {
        Reason reason = Reason.of(failure);
        String cause = reason == Reason.FAILED && failure != null ? ServerFailures.causeOfCall(failure) : "";
        return new MissingVote(branch, reason, cause, details);
    }

    /** Why the vote is missing, in words that the caller of the transaction may show to customers. */
    enum Reason {
        NOT_CALLED("could not be called by the deadline"),
        SILENT("did not answer by the deadline"),
        FAILED("failed and did not recover by the deadline"),
        BUSY("was busy until the deadline");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** Returns the reason for a call without an answer. */
        static Reason of(@Nullable Throwable failure) {
            Throwable cause = failure == null ? null : Causes.unwrap(failure);
            if (cause instanceof TimeoutException) {
                return SILENT;
            }
            return cause instanceof ParticipantBusyException ? BUSY : FAILED;
        }
    }

    /** Whether a wait for a locked row would look like this. */
    boolean mayWaitForLock() {
        return reason == Reason.SILENT || reason == Reason.BUSY;
    }

    /**
     * Proposes to abort a transaction at its deadline, because these votes are missing.
     *
     * @param likelyCause the end of the abort's reason; may be empty
     */
    static ProposedDecision abort(List<MissingVote> missing, String likelyCause) {
        boolean busy =
                missing.stream().allMatch(vote -> vote.reason == Reason.NOT_CALLED || vote.reason == Reason.BUSY);
        String first = missing.stream()
                .map(vote -> vote.branch.participant())
                .findFirst()
                .orElse("");
        return ProposedDecision.abort(
                new AbortCause(busy && !first.isEmpty() ? AbortCode.BUSY : AbortCode.TIMED_OUT, first, ""),
                missing.stream().map(MissingVote::forCaller).distinct().collect(Collectors.joining("; "))
                        + likelyCause);
    }

    private String forCaller() {
        return "participant '" + branch.participant() + "' " + reason.text
                + (cause.isEmpty() ? "" : " (" + cause + ")");
    }

    /** Describes the missing vote in one line, for the application's log. */
    @Override
    public String toString() {
        return "branch " + branch.id() + " (" + branch.participant() + "): " + details;
    }
}
