package io.coordkit.console.internal.outbox;

import static io.coordkit.txn.internal.Advice.WHAT_TO_DO;

import io.coordkit.outbox.OutboxAdmin.Entry;
import io.coordkit.outbox.OutboxAdmin.Waiting;
import io.coordkit.outbox.internal.StoppedMessages;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.Advice.Role;
import io.coordkit.txn.internal.TxnCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells an operator what to do about a message. Only a skip ends its retries, so that comes before any manual work. */
final class MessageAdvice {
    private MessageAdvice() {}

    static List<Advice> of(Entry entry, Optional<Waiting> blocking) {
        if (!(entry instanceof Waiting message)) {
            return List.of(Advice.of(
                    Role.RECOMMENDED,
                    WHAT_TO_DO,
                    "The message is never delivered again, but an earlier attempt may have arrived. Check that at the"
                            + " destination, before you do its work by hand"));
        }
        List<Advice> advice =
                new ArrayList<>(List.of(blocking.map(MessageAdvice::behind).orElseGet(() -> recommended(message))));
        if (message.failures() > 0 && isRepeated(message)) {
            advice.add(Advice.of(
                    Role.OTHER,
                    "if it is too slow",
                    "If the call times out, raise coordkit.outbox.call-timeout at the sender"));
            advice.add(Advice.of(
                    Role.OTHER,
                    "if the call never ends",
                    "Restart the process in which a call hangs, because a skip does not end the call. That sender or"
                            + " receiver has a warning in its log"));
        }
        advice.add(Advice.of(
                        Role.OTHER,
                        "last resort",
                        "If the message can never be delivered, skip it. Do its work by hand only afterwards, because a"
                                + " repeat could do it too")
                .by(MessageSection.SKIP, TxnCommands.message("skip", message.id(), "--reason TEXT")));
        return advice;
    }

    /** False if the message seems to kill its process. */
    static boolean isRepeated(Waiting message) {
        return !message.nextAttempt().equals(StoppedMessages.NEXT_ATTEMPT);
    }

    private static Advice behind(Waiting first) {
        return Advice.of(Role.RECOMMENDED, WHAT_TO_DO, "The first message of its key has failed. Resolve that one")
                .by(TxnCommands.message("show", first.id()))
                .at(new Advice.Item("messages", first.id()));
    }

    private static Advice recommended(Waiting message) {
        if (message.failures() == 0) {
            return Advice.of(
                    Role.RECOMMENDED,
                    WHAT_TO_DO,
                    "Nothing, while a process delivers to this destination. Earlier messages of its key come first");
        }
        String text = isRepeated(message)
                ? "Repair the destination, and the message is repeated by itself. To end its wait, retry it"
                : "Find the cause, such as a lack of memory. When it is removed, retry the message";
        return Advice.of(Role.RECOMMENDED, WHAT_TO_DO, text)
                .by(Advice.RETRY, TxnCommands.message("retry", message.id()));
    }
}
