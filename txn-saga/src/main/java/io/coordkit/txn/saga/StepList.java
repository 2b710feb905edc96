package io.coordkit.txn.saga;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.internal.StepCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The steps of a saga as they are stored with it. So a process without the definition can show, cancel and clean up the
 * saga. Immutable.
 */
record StepList(List<Entry> entries) {

    /** Where a step runs. The first letter is stored. */
    enum Kind {
        LOCAL,
        REMOTE,
        OUTSIDE
    }

    /** The method of {@link Saga} that has added a step. The first letter is stored. */
    enum Role {
        STEP,
        PIVOT,
        THEN
    }

    /** @param participant empty unless the step is remote */
    record Entry(String name, Kind kind, Role role, String participant) {
        private String text(String notes) {
            return name + ":" + kind.name().charAt(0) + role.name().charAt(0) + notes + ":" + participant;
        }
    }

    static StepList of(Saga<?> saga) {
        List<Entry> entries = new ArrayList<>();
        for (SagaStep<?, ?> step : saga.steps()) {
            int beyond = entries.size() - saga.reversibleSteps();
            Role role = beyond < 0 ? Role.STEP : beyond == 0 && saga.hasPivot() ? Role.PIVOT : Role.THEN;
            if (step.code() instanceof StepCode.Remote<?, ?, ?> remote) {
                entries.add(new Entry(
                        step.name(), Kind.REMOTE, role, remote.participant().name()));
            } else {
                Kind kind = step.code() instanceof StepCode.Local ? Kind.LOCAL : Kind.OUTSIDE;
                entries.add(new Entry(step.name(), kind, role, ""));
            }
        }
        return new StepList(List.copyOf(entries));
    }

    /** Reads what {@link #text} has written. */
    static StepList parse(String text) {
        return new StepList(Stream.of(text.split(" ", -1))
                .map(entry -> entry.split(":", 3))
                .map(parts -> new Entry(
                        parts[0],
                        byLetter(Kind.values(), parts[1].charAt(0)),
                        byLetter(Role.values(), parts[1].charAt(1)),
                        parts[2]))
                .toList());
    }

    private static <E extends Enum<E>> E byLetter(E[] values, char letter) {
        return Stream.of(values)
                .filter(value -> value.name().charAt(0) == letter)
                .findFirst()
                .orElseThrow();
    }

    /** Returns a text such as {@code reserve:LS: charge:RP:payments}. */
    String text(StepNotes notes) {
        return IntStream.range(0, size())
                .mapToObj(index -> get(index).text(notes.text(index)))
                .collect(Collectors.joining(" "));
    }

    Entry get(int index) {
        return entries.get(index);
    }

    int size() {
        return entries.size();
    }

    /** Returns the index of the step with this name; -1 if there is none. */
    int indexOf(String name) {
        return entries.stream().map(Entry::name).toList().indexOf(name);
    }

    /** The participants of the remote steps. */
    List<String> participants() {
        return entries.stream()
                .map(Entry::participant)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }
}
