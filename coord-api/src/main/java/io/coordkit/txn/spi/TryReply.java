package io.coordkit.txn.spi;

import io.coordkit.txn.Payload;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A participant's answer to a try, the first phase of a Try-Confirm-Cancel transaction. It says whether the try
 * succeeded, and can contain the try's result. See {@link BranchEndpoint#tryForResult}. Immutable.
 */
public final class TryReply {
    private final BranchReply reply;
    private final @Nullable Payload result;

    private TryReply(BranchReply reply, @Nullable Payload result) {
        this.reply = Objects.requireNonNull(reply, "reply");
        this.result = result;
    }

    /** Returns the answer of a try that has succeeded with this result. The result may have zero bytes. */
    public static TryReply done(Payload result) {
        return new TryReply(new BranchReply.Done(), result);
    }

    /**
     * Returns an answer without a result. Usually this is a refusal. It can also be a success, if an older version of
     * the participant ran the try and stored no result. The coordinator aborts the transaction in both cases.
     */
    public static TryReply of(BranchReply reply) {
        return new TryReply(reply, null);
    }

    /** The participant's vote. */
    public BranchReply reply() {
        return reply;
    }

    /** The result of the try; empty if there is none. */
    public Optional<Payload> result() {
        return Optional.ofNullable(result);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TryReply that && reply.equals(that.reply) && Objects.equals(result, that.result);
    }

    @Override
    public int hashCode() {
        return Objects.hash(reply, result);
    }

    @Override
    public String toString() {
        return result == null ? reply.toString() : "Done[" + result + "]";
    }
}
