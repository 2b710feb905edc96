package io.coordkit.txn;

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
     * @param value what the body returned in this run, even if an earlier run had already committed the gid. Null if
     *     an earlier run had committed a two-phase commit, and the body failed in this run. With {@code runOrLoad}, a
     *     retry has the loaded value instead
     */
    record Committed<T>(String gid, T value) implements Outcome<T> {}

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
     * <p>Three more cases have this outcome. In all, the gid is committed, usually by an earlier run:
     *
     * <ul>
     *   <li>This run uses {@link TccTransaction#call}, and it fails or calls a branch that the committed run did not
     *       have. This run then has no value to return.
     *   <li>{@code runOrLoad} cannot load the stored value.
     *   <li>The gid was used for other work. Coordkit notices this if one transaction is TCC and the other a two-phase
     *       commit. It also notices if both have branches, but no participant in common.
     * </ul>
     *
     * <p>In the last case, {@link TxnService#outcome} describes the other work, and not this run.
     */
    record Unknown<T>(String gid, Throwable cause) implements Outcome<T> {}
}
