package io.coordkit.txn.coordinator;

import io.coordkit.txn.coordinator.internal.AnswerText;
import io.coordkit.txn.spi.BranchReply;
import org.jspecify.annotations.Nullable;

/**
 * Internal: describes the answers of participants in words, for messages.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code AnswerText}.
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
