package io.coordkit.txn.saga;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.internal.StepCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The steps of a saga as they are stored with it. So a process without the definition can show, cancel and clean up the
 * saga. Immutable.
 */
record StepList(List<Entry> entries) {

    /** Where a step runs. The first letter is stored, unless the step waits. Such a step is local. */
    enum Kind {
        LOCAL,
        REMOTE,
        OUTSIDE
    }

    /** What a step waits for. The first letter is stored. */
    enum Waiting {
        NONE,
        SIGNAL,
        /** A signal without a compensation. */
        BARE_SIGNAL,
        TIME
    }

    /** The method of {@link Saga} that has added a step. The first letter is stored. */
    enum Role {
        STEP,
        PIVOT,
        THEN
    }

    /** @param participant empty unless the step is remote */
    record Entry(String name, Kind kind, Waiting waiting, Role role, String participant) {
        boolean waits() {
            return waiting != Waiting.NONE;
        }

        boolean isSignal() {
            return waiting == Waiting.SIGNAL || waiting == Waiting.BARE_SIGNAL;
        }

        /** Returns a text that resembles the step's Java code, such as {@code pivot(local 'ship')}. */
        private String describe() {
            String what = switch (waiting) {
                case NONE -> kind.name().toLowerCase(Locale.ROOT) + " '" + name + "'";
                case SIGNAL -> "signal '" + name + "'";
                case BARE_SIGNAL -> "signal '" + name + "' without compensation";
                case TIME -> "sleep '" + name + "'";
            };
            return role.name().toLowerCase(Locale.ROOT) + "(" + what
                    + (participant.isEmpty() ? "" : " at '" + participant + "'") + ")";
        }

        private String text(String notes) {
            char letter = (waits() ? waiting.name() : kind.name()).charAt(0);
            return name + ":" + letter + role.name().charAt(0) + notes + ":" + participant;
        }
    }

    static StepList of(Saga<?> saga) {
        List<Entry> entries = new ArrayList<>();
        for (SagaStep<?, ?> step : saga.steps()) {
            int beyond = entries.size() - saga.reversibleSteps();
            Role role = beyond < 0 ? Role.STEP : beyond == 0 && saga.hasPivot() ? Role.PIVOT : Role.THEN;
            if (step.code() instanceof StepCode.Remote<?, ?, ?> remote) {
                entries.add(new Entry(
                        step.name(),
                        Kind.REMOTE,
                        Waiting.NONE,
                        role,
                        remote.participant().name()));
            } else {
                Kind kind = step.code() instanceof StepCode.External ? Kind.OUTSIDE : Kind.LOCAL;
                entries.add(new Entry(step.name(), kind, waiting(step.code()), role, ""));
            }
        }
        return new StepList(List.copyOf(entries));
    }

    private static Waiting waiting(StepCode<?, ?> code) {
        if (code instanceof StepCode.Signal) {
            return code.hasCompensation() ? Waiting.SIGNAL : Waiting.BARE_SIGNAL;
        }
        return code instanceof StepCode.Sleep || code instanceof StepCode.SleepUntil ? Waiting.TIME : Waiting.NONE;
    }

    /** Reads what {@link #text} has written. */
    static StepList parse(String text) {
        return new StepList(Stream.of(text.split(" ", -1)).map(StepList::entry).toList());
    }

    private static Entry entry(String text) {
        String[] parts = text.split(":", 3);
        Optional<Kind> kind = byLetter(Kind.values(), parts[1].charAt(0));
        return new Entry(
                parts[0],
                kind.orElse(Kind.LOCAL),
                kind.isPresent()
                        ? Waiting.NONE
                        : byLetter(Waiting.values(), parts[1].charAt(0)).orElseThrow(),
                byLetter(Role.values(), parts[1].charAt(1)).orElseThrow(),
                parts[2]);
    }

    private static <E extends Enum<E>> Optional<E> byLetter(E[] values, char letter) {
        return Stream.of(values)
                .filter(value -> value.name().charAt(0) == letter)
                .findFirst();
    }

    /** Returns a text such as {@code reserve:LS: charge:RP:payments}. */
    String text(StepNotes notes) {
        return IntStream.range(0, size())
                .mapToObj(index -> get(index).text(notes.text(index)))
                .collect(Collectors.joining(" "));
    }

    /** Describes the steps, so that a developer can write their definition again. */
    String describe() {
        return entries.stream().map(Entry::describe).collect(Collectors.joining(", "));
    }

    /** Says how these steps differ from the other ones, as the end of a sentence: {@code adds then(local 'mail')}. */
    String differenceFrom(StepList other) {
        String added = without(other).describe();
        String removed = other.without(this).describe();
        if (added.isEmpty()) {
            return removed.isEmpty() ? "has the same steps in another order" : "lacks " + removed;
        }
        return removed.isEmpty() ? "adds " + added : "has " + added + " in place of " + removed;
    }

    private StepList without(StepList other) {
        return new StepList(
                entries.stream().filter(step -> !other.entries.contains(step)).toList());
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

    /** The indexes of the steps that wait. */
    List<Integer> waits() {
        return IntStream.range(0, size())
                .filter(index -> get(index).waits())
                .boxed()
                .toList();
    }

    /** Returns the last signal step with a compensation in this range of indexes, whose end is excluded. */
    OptionalInt lastSignal(int from, int to) {
        return IntStream.range(from, to)
                .filter(index -> get(index).waiting() == Waiting.SIGNAL)
                .max();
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
