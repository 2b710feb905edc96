package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.Remedy;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.spi.BranchReply;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Describes the answers of participants in words, for messages.
 */
public final class AnswerText {
    private AnswerText() {}

    /** Describes an answer, or the cause of a failed call, in one line. */
    public static String line(@Nullable BranchReply reply, @Nullable Throwable failure) {
        if (failure != null) {
            Throwable cause = Causes.unwrap(failure);
            return isSilence(cause) && cause.getMessage() != null
                    ? SecretMasking.hide(cause.getMessage())
                    : FailureText.of(cause);
        }
        return reply instanceof BranchReply.Refused refused ? refused.code() + ": " + refused.reason() : "done";
    }

    /**
     * Returns the reason for a refusal, as the caller of the transaction may see it. If the participant's business code
     * refused, this is the text that it gave. Other refusals come from Coordkit's code in the participant. Their texts
     * describe internals, so this method returns a general text for them. The exceptions are a mistake in the
     * business code and an oversized result, which fail again until a developer has read the remedy.
     */
    static String forCaller(BranchReply.Refused refused) {
        return switch (refused.code()) {
            case BUSINESS -> refused.reason();
            case LATE_TRY -> "the transaction had been cancelled there before";
            case WRONG_STATE, HEURISTIC -> "the transaction had ended there before";
            case PAYLOAD_MISMATCH ->
                "the same gid was used there before with another payload, participant or log."
                        + " Equal gids collide in one guard table, even at different participants";
            case UNSUPPORTED ->
                refused.reason().startsWith(ParticipantEntry.FORBIDDEN)
                        ? refused.reason()
                        : PayloadSize.oversizedResultIn(refused.reason())
                                .orElse("it does not support this transaction; the application's log has the cause");
            case STALE_EPOCH -> "another coordinator has taken over the transaction";
            case UNKNOWN_PARTICIPANT -> "no participant of that name is served there. " + Remedy.SERVE_PARTICIPANT;
        };
    }

    /** Whether the call has timed out. Other failures say themselves what is wrong. */
    static boolean isSilence(@Nullable Throwable failure) {
        return failure != null && Causes.unwrap(failure) instanceof TimeoutException;
    }
}
