package io.coordkit.txn;

import java.util.stream.Stream;

/** The kinds of {@link AbortCause}. Later versions may add codes, so give every {@code switch} a default branch. */
public enum AbortCode {
    /**
     * A participant refused for a business reason, for example because a product is out of stock.
     * {@link AbortCause#businessCode} has the participant's own code for the reason, if it gave one.
     */
    REFUSED("refused"),
    /**
     * A participant refused a call for a technical reason. For example, the participant's name is unknown, the payload
     * differs from an earlier call, or the calls came in the wrong order.
     */
    PROTOCOL_ERROR("protocol-error"),
    /** The transaction was not decided before its deadline. */
    TIMED_OUT("timed-out"),
    /**
     * Other transactions were in the way. Too many calls were waiting, or a participant's rows stayed locked until the
     * deadline. Or a database of a two-phase commit rolled back because of a deadlock or a serialization failure. Run
     * the work again, with a new global ID.
     */
    BUSY("busy"),
    /**
     * The coordinator lost its lease or was closed before the decision. The transaction was aborted when a participant
     * asked for the outcome.
     */
    COORDINATOR_LOST("coordinator-lost"),
    /** The coordinator was closed while the transaction was running. */
    SHUT_DOWN("shut-down"),
    /** The thread that ran the transaction was interrupted. */
    INTERRUPTED("interrupted"),
    /** The caller's {@link LocalWork} failed. Its writes were to be committed together with the decision. */
    LOCAL_WORK_FAILED("local-work-failed"),
    /** The transaction was to commit with the database transaction of its caller, and that was rolled back. */
    CALLER_ROLLED_BACK("caller-rolled-back"),
    /**
     * The transaction log did not answer when the decision was to be written. When the log answered again, it contained
     * no decision, so the transaction was aborted.
     */
    LOG_UNAVAILABLE("log-unavailable"),
    /** The branches and payloads of the transaction are larger than the log can write. */
    TOO_LARGE("too-large"),
    /** {@link TxnService#resolve} was called for the transaction before it was decided. */
    RESOLVED("resolved"),
    /** An operator aborted the transaction by {@link TxnAdmin#force}. */
    FORCED("forced"),
    /** The cause is unknown, has no code of its own, or has a code that only a later version of Coordkit knows. */
    OTHER("other");

    private final String stored;

    AbortCode(String stored) {
        this.stored = stored;
    }

    /** Returns the text that logs store for this code: 1 to 24 ASCII characters. The text never changes. */
    public String stored() {
        return stored;
    }

    /** Returns the code for a text that a log has stored, or {@link #OTHER} if this version does not know the text. */
    public static AbortCode ofStored(String text) {
        return Stream.of(values())
                .filter(code -> code.stored.equals(text))
                .findFirst()
                .orElse(OTHER);
    }
}
