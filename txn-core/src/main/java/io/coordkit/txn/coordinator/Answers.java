package io.coordkit.txn.coordinator;

import io.coordkit.txn.coordinator.internal.AnswerText;
import io.coordkit.txn.spi.BranchReply;
import org.jspecify.annotations.Nullable;

/**
 * Internal: the released name of {@code AnswerText}, which does the work and describes it.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class Answers {
    private Answers() {}

    public static String line(@Nullable BranchReply reply, @Nullable Throwable failure) {
        return AnswerText.line(reply, failure);
    }
}
