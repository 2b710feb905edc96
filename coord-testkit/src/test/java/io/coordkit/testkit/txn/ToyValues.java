package io.coordkit.testkit.txn;

import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** How the toy coordinators store the value of a body. The contracts retry only bodies that return a text. */
final class ToyValues {
    private ToyValues() {}

    /** Returns facts that differ from those of every other run. */
    static TxnFacts facts(@Nullable Object value) {
        return TxnFacts.NONE.withValue(UUID.randomUUID() + " " + value);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    static <T> T stored(TxnLog log, String gid) {
        String text = log.facts(gid).orElseThrow().value();
        return (T) text.substring(text.indexOf(' ') + 1);
    }
}
