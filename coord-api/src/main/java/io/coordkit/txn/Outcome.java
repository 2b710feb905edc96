package io.coordkit.txn;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a distributed transaction, as far as it is known when {@code run} returns. Immutable.
 *
 * @param <T> what the transaction's body returned
 */
public sealed interface Outcome<T> {

    /** The transaction ID. */
    String gid();

    /**
     * Returns the value of {@link Committed} or {@link Joined}.
     *
     * @throws TxnAbortedException if the transaction is aborted
     * @throws OutcomeUnknownException if the outcome is unknown, so that the transaction may be committed
     */
    default T orElseThrow() {
        if (this instanceof Committed<T> committed) {
            return committed.value();
        }
        if (this instanceof Joined<T> joined) {
            return joined.value();
        }
        if (this instanceof Aborted<T> aborted) {
            throw new TxnAbortedException(gid(), aborted.reason());
        }
        throw new OutcomeUnknownException(gid(), ((Unknown<T>) this).cause());
    }

    /**
     * The transaction is committed, and the decision is durable. Every branch has been confirmed or will be.
     *
     * <p>A retry of a committed gid gets the first run's value. The log stores that value if it is null, a text of up to
     * 1 KiB in UTF-8, a boxed primitive, a {@code BigInteger}, a {@code BigDecimal} or a {@code UUID}. Of longer texts,
     * enums, and records and lists of all these, the log stores a digest, and the retry must return an equal value
     * itself. In all other cases, the retry throws an {@link AlreadyCommittedException}, unless it uses
     * {@code runOrLoad}.
     *
     * @param value what the body returned in the run that has made the commit, or what {@code runOrLoad} has loaded
     * @param isDuplicate false if this run has made the commit. True if another run has, and if {@code runOnce} cannot
     *     tell after a lost answer. A retry's outcome equals the first one, so {@code equals} and {@code toString}
     *     ignore this component
     */
    record Committed<T>(String gid, T value, boolean isDuplicate) implements Outcome<T> {
        /** Creates the outcome of the run that has made the commit. */
        public Committed(String gid, T value) {
            this(gid, value, false);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Committed<?> that && gid.equals(that.gid) && Objects.equals(value, that.value);
        }

        @Override
        public int hashCode() {
            return Objects.hash(gid, value);
        }

        @Override
        public String toString() {
            return "Committed[gid=" + gid + ", value=" + value + "]";
        }
    }

    /**
     * The transaction is aborted, and the decision is durable. Every branch has been cancelled or will be.
     * {@link TxnService#abortCause} returns the cause as a code.
     *
     * @param reason why the transaction was aborted, in a sentence. If a participant refused, failed or did not answer,
     *     the sentence names it. If the participant refused for a business reason, the sentence contains the text of
     *     its {@link RefusedException}. It contains no other text from a participant
     */
    record Aborted<T>(String gid, String reason) implements Outcome<T> {}

    /**
     * The transaction was run inside the body of another transaction, and has become a part of that outer transaction.
     * Nothing is decided yet. The branches will have the outcome of the outer transaction.
     *
     * @param gid the ID of the outer transaction
     */
    record Joined<T>(String gid, T value) implements Outcome<T> {}

    /**
     * The log did not confirm that the decision was written, so the outcome is not known here. The transaction will be
     * either committed or aborted, and all its branches will follow that decision. Ask {@link TxnService#outcome}
     * later.
     *
     * <p>The retry of a committed gid also has this outcome if {@code runOrLoad} cannot load the value. So does a TCC
     * retry whose body fails, if the log has stored the commit without a value.
     */
    record Unknown<T>(String gid, Throwable cause) implements Outcome<T> {}
}
