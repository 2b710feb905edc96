package io.coordkit.txn.internal;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Rejects requests and results beyond {@link Payload#MAX_BYTES}, in words that say what was too large. */
public final class PayloadSize {
    private static final String RESULT = "the result has ";
    private static final String LIMIT =
            " bytes, but the limit is " + Payload.MAX_BYTES + " (1 MiB). Store the data elsewhere, and pass its key";
    private static final Pattern OVERSIZED_RESULT = Pattern.compile(RESULT + "\\d+" + Pattern.quote(LIMIT));

    private PayloadSize() {}

    /** Returns a request, or throws an {@link IllegalArgumentException} if it is too large. */
    public static Payload request(String participant, byte[] bytes) {
        if (bytes.length > Payload.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "The request for participant '" + participant + "' has " + bytes.length + LIMIT);
        }
        return Payload.of(bytes);
    }

    /** Returns a result, or throws an {@link IllegalArgumentException} if it is too large. */
    public static Payload result(byte[] bytes) {
        if (bytes.length > Payload.MAX_BYTES) {
            throw new IllegalArgumentException(RESULT + bytes.length + LIMIT);
        }
        return Payload.of(bytes);
    }

    /** Replaces a remote participant's oversized result. It is a refusal, because each retry would return it again. */
    public static TryReply refusal(long resultBytes) {
        return TryReply.of(new BranchReply.Refused(BranchReply.Code.UNSUPPORTED, RESULT + resultBytes + LIMIT));
    }

    /** Returns the sentence about an oversized result, if the reason of a refusal has one. */
    public static Optional<String> oversizedResultIn(String reason) {
        return OVERSIZED_RESULT
                .matcher(reason)
                .results()
                .map(MatchResult::group)
                .findFirst();
    }
}
