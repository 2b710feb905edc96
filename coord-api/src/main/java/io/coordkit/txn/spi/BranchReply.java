package io.coordkit.txn.spi;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.internal.TxnNames;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A participant's answer to a call. If a call fails, there is no answer. The participant may then have carried out the
 * call or not, so the coordinator retries it.
 */
public sealed interface BranchReply {

    /** The participant has carried out the call, either this time or when the same call came before. */
    record Done() implements BranchReply {}

    /**
     * The participant votes yes to a try that changed nothing. The branch has ended, so the participant is not told the
     * decision.
     */
    record ReadOnly() implements BranchReply {}

    /**
     * The participant refuses the call. The call has changed nothing.
     *
     * <p>If the participant refuses for a business reason, it can add a business code of its own; see
     * {@link #businessCode}. This code is not a component of the record. If you create a new refusal from {@code code}
     * and {@code reason}, it has no business code, but is equal to this one.
     *
     * @param code the kind of refusal
     * @param reason a sentence for people
     */
    record Refused(Code code, String reason) implements BranchReply {
        /**
         * Separates the reason and the business code, which share the field {@code reason}. The record cannot get a new
         * component, because it is already part of a release.
         */
        private static final char BUSINESS_CODE = '\u001f';

        /**
         * Creates a refusal, and replaces a null reason by an empty one. An exception at this point would make the
         * coordinator see a failed call instead of a refusal.
         */
        public Refused {
            reason = Objects.requireNonNullElse(reason, "");
        }

        @Override
        public String reason() {
            int end = reason.indexOf(BUSINESS_CODE);
            return end < 0 ? reason : reason.substring(0, end);
        }

        /**
         * Returns the participant's own code for this refusal, such as {@code out-of-stock}; empty if there is none.
         */
        public String businessCode() {
            String text = reason.substring(reason.indexOf(BUSINESS_CODE) + 1);
            return text.length() < reason.length() && TxnNames.isBusinessCode(text) ? text : "";
        }

        /**
         * Returns a copy of this refusal with that business code.
         *
         * @param newCode 1 to 23 ASCII letters, digits, hyphens and underscores; empty for none. A malformed code is
         *     dropped with a warning. It causes no exception, so the refusal still reaches the coordinator
         */
        public Refused withBusinessCode(@Nullable String newCode) {
            String given = Objects.requireNonNullElse(newCode, "");
            if (TxnNames.isBusinessCode(given)) {
                return new Refused(code, reason() + BUSINESS_CODE + given);
            }
            if (!given.isEmpty()) {
                LoggerFactory.getLogger(BranchReply.class)
                        .warn(
                                "The business code '{}' is left out of a refusal. Use 1 to 23 ASCII letters, digits,"
                                        + " hyphens and underscores",
                                LogText.brief(SecretMasking.hide(given)));
            }
            return new Refused(code, reason());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Refused refused && code == refused.code && reason().equals(refused.reason());
        }

        @Override
        public int hashCode() {
            return Objects.hash(code, reason());
        }

        @Override
        public String toString() {
            String business = businessCode();
            return "Refused[code=" + code + (business.isEmpty() ? "" : " " + business) + ", reason=" + reason() + "]";
        }
    }

    /** The kinds of refusal. Their names are sent over the network, so they never change. */
    enum Code {
        /** The participant's business logic refused a try, for example because a product is out of stock. */
        BUSINESS,
        /** The try came after the cancel of the same branch. */
        LATE_TRY,
        /**
         * The call does not fit the state of the branch: a confirm without a try or after a cancel, or a cancel after a
         * confirm.
         */
        WRONG_STATE,
        /** An earlier call with the same gid and branch ID had another payload, participant or log. */
        PAYLOAD_MISMATCH,
        /**
         * The participant's data may contradict the decision, so an operator must check it. There are three causes:
         *
         * <ul>
         *   <li>The branch has already ended without the coordinator, and against its decision.
         *   <li>A stored procedure may have committed only a part of the branch's work.
         *   <li>A participant of sagas has lost the record of an action that it must undo.
         * </ul>
         */
        HEURISTIC,
        /**
         * The participant can never carry out this call. For example, it does not support three-phase commits, or
         * cannot read the payload.
         */
        UNSUPPORTED,
        /** The call came from a replaced coordinator: a newer one has taken over the transaction. */
        STALE_EPOCH,
        /** The called service has no participant of that name. */
        UNKNOWN_PARTICIPANT
    }
}
