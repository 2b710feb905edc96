package io.coordkit.product.facade;

import io.coordkit.txn.Outcome;
import java.time.Instant;

/** What a process of the bank has done with a transfer, or was told about it. It is one line of a {@link Journal}. */
record Event(Instant time, String process, Action action, Transfer transfer, String detail) {
    enum Action {
        /** The process has drawn the IDs of a new transfer. The detail has those of its lines, see {@link IdRange}. */
        ORDERED,
        /** An attempt begins. */
        CALLED,
        LOCKED,
        WROTE,
        HELD,
        COMMITTED,
        ABORTED,
        UNKNOWN,
        THREW;

        static Action of(Outcome<?> outcome) {
            if (outcome instanceof Outcome.Committed) {
                return COMMITTED;
            }
            return outcome instanceof Outcome.Aborted ? ABORTED : UNKNOWN;
        }
    }

    static Event parse(String line) {
        String[] parts = line.split("\t", -1);
        return new Event(
                Instant.parse(parts[0]), parts[1], Action.valueOf(parts[2]), Transfer.parse(parts[3]), parts[4]);
    }

    String line() {
        return String.join(
                "\t", time.toString(), process, action.name(), transfer.text(), detail.replaceAll("\\s+", " "));
    }
}
