package io.coordkit.outbox.internal;

import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import java.time.Instant;

/** What senders and tools know about a message that is no longer retried, because it seems to kill its process. */
public final class StoppedMessages {
    /** Marks such a message. So processes of all versions leave it alone, and their tools can retry or skip it. */
    public static final Instant NEXT_ATTEMPT = Instant.parse("9999-01-01T00:00:00Z");

    /** If a message is older and none has failed, its destination probably has no sender. */
    public static final Duration LONG_WAIT = Duration.ofMinutes(5);

    private StoppedMessages() {}

    public static String advice(String id) {
        return "Find the cause, such as a lack of memory. When it is removed, run: " + TxnCommands.message("retry", id)
                + " (or give the message up: " + TxnCommands.message("skip", id, "--reason TEXT") + ")";
    }
}
