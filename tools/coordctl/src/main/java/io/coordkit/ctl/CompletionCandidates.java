package io.coordkit.ctl;

import java.util.Iterator;
import java.util.List;

/** The values that shells offer for an option that is no enum. picocli needs a class for each list. */
abstract class CompletionCandidates implements Iterable<String> {
    private final List<String> values;

    private CompletionCandidates(String... values) {
        this.values = List.of(values);
    }

    @Override
    public Iterator<String> iterator() {
        return values.iterator();
    }

    static final class TxnStates extends CompletionCandidates {
        TxnStates() {
            super("attention", "unfinished", "committing", "aborting", "committed", "aborted");
        }
    }

    static final class SagaStates extends CompletionCandidates {
        SagaStates() {
            super("attention", "unfinished", "running", "compensating", "completed", "compensated", "abandoned");
        }
    }

    static final class MessageStates extends CompletionCandidates {
        MessageStates() {
            super("attention", "skipped");
        }
    }

    static final class Logs extends CompletionCandidates {
        Logs() {
            super("tcc", "two-phase");
        }
    }
}
