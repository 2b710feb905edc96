package io.coordkit.txn.core.internal;

import io.coordkit.CoordException.Kind;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.CoordinatorId;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.TxnLog;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Distinguishes transaction logs that have the same name. Each log has a random ID, its identity. The log
 * stores it as the reason of an abort, under a global transaction ID that no transaction uses. This entry is written
 * when the identity is first needed. A log decides only once about each ID. So all processes on the log get the same
 * identity, for as long as the log exists.
 */
public final class StoredLogId {
    private static final PermanentEntry ENTRY = new PermanentEntry(TxnEntry.IDENTITY, "no transaction: this log is");

    private StoredLogId() {}

    /**
     * Returns a coordinator's name for participants: its name in the log, a number sign, and the log's mark. The mark
     * is the first four characters of the log's identity. A participant may ask another log of the same name by
     * mistake. By the mark, that log recognises that the coordinator is not its own.
     *
     * @param coordinator the coordinator's name in its log
     */
    public static String marked(String coordinator, String identity) {
        return coordinator + '#' + CoordinatorId.markOf(identity);
    }

    /**
     * Returns a coordinator's name in this log, without a mark. Checks that the mark is from this log.
     *
     * @param coordinator the coordinator's name, with or without a mark
     * @param replaced the marks of lost logs that this log replaces
     * @throws TxnException if the mark is from another log
     */
    static String own(String coordinator, Supplier<String> identity, Set<String> replaced) {
        Optional<CoordinatorId> marked =
                CoordinatorId.parse(coordinator).filter(id -> !id.mark().isEmpty());
        if (marked.isEmpty()) {
            return coordinator;
        }
        if (marked.get().ofParent().isPresent()) {
            throw new TxnException(
                    Kind.NOT_CONFIGURED,
                    "The branch is a child in a call chain, so no log has its outcome. Let the participant"
                            + " ask the service that has called it, with asks(name, url, access)",
                    null);
        }
        String mark = marked.get().mark();
        if (!replaced.contains(mark) && !mark.equals(CoordinatorId.markOf(identity.get()))) {
            throw new TxnException(
                    Kind.NOT_CONFIGURED,
                    "Coordinator '" + coordinator
                            + "' belongs to another transaction log than the one that was asked. Give each"
                            + " service its own name, with Coordkit.on(...).name(...) or the setting"
                            + " coordkit.name, and let the participant ask each service. If the other log is lost and"
                            + " this one replaces it, set coordkit.tcc.replaces or coordkit.two-phase.replaces to "
                            + mark,
                    null);
        }
        return marked.get().withMark("").toString();
    }

    /**
     * Returns the log's identity, which has 1 to 13 lower-case letters and digits.
     *
     * @param coordinator the coordinator that asks
     * @throws TxnException if the log did not answer
     */
    public static String of(TxnLog log, String coordinator) {
        return ENTRY.read(log).orElseGet(() -> ENTRY.write(log, newIdentity(), coordinator));
    }

    private static String newIdentity() {
        return Long.toString(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE), Character.MAX_RADIX);
    }
}
