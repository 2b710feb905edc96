package io.coordkit.txn.saga;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Numbers that only the steps of a saga with failures have. They are stored in the column {@code steps} after kind and
 * role, as in {@code charge:OSs1a1:}. Immutable.
 */
record StepNotes(Map<Key, Integer> numbers) {
    static final StepNotes NONE = new StepNotes(Map.of());

    private static final Pattern STORED = Pattern.compile("([a-z])([0-9]+)");

    /** What a number counts. A missing number is 0. The letters are stored. */
    enum Note {
        /** How often operators have resolved a call of the step. */
        SETTLED('s'),
        /** The generation of the action's key. */
        ACTION_KEY('a'),
        /** The generation of the compensation's key. */
        COMPENSATION_KEY('c'),
        /** 1 if an operator has reported the action as done, and no process has checked its result yet. */
        REPORTED('r'),
        /** 1 if an operator has reported a remote action as done, so that its participant may know nothing of it. */
        UNGUARDED('u'),
        /** 1 at the first step if the saga needed attention already when a late success stopped it. */
        WAS_STOPPED('w'),
        /** The processes that have died during the current call. */
        DEATHS('d'),
        /** How often the current call was turned away. */
        BUSY('b'),
        /** How often the time for the current call has doubled. */
        TIMEOUTS('t');

        private final char letter;

        Note(char letter) {
            this.letter = letter;
        }

        private boolean changesCalls() {
            return this == ACTION_KEY || this == COMPENSATION_KEY || this == REPORTED || this == UNGUARDED;
        }
    }

    record Key(int step, Note note) {}

    /** Reads the notes from what {@link StepList#text} has written. */
    static StepNotes parse(String steps) {
        Map<Key, Integer> numbers = new HashMap<>();
        String[] entries = steps.split(" ", -1);
        for (int step = 0; step < entries.length; step++) {
            for (var found = STORED.matcher(entries[step].split(":", 3)[1]); found.find(); ) {
                for (Note note : Note.values()) {
                    if (note.letter == found.group(1).charAt(0)) {
                        numbers.put(new Key(step, note), Integer.parseInt(found.group(2)));
                    }
                }
            }
        }
        return new StepNotes(Map.copyOf(numbers));
    }

    String text(int step) {
        return numbers.isEmpty()
                ? ""
                : Stream.of(Note.values())
                        .filter(note -> get(step, note) > 0)
                        .map(note -> note.letter + Integer.toString(get(step, note)))
                        .collect(Collectors.joining());
    }

    int get(int step, Note note) {
        return numbers.getOrDefault(new Key(step, note), 0);
    }

    /** The greatest number of all steps. */
    int max(Note note) {
        return numbers.keySet().stream()
                .mapToInt(key -> get(key.step(), note))
                .max()
                .orElse(0);
    }

    StepNotes with(int step, Note note, int number) {
        if (get(step, note) == number) {
            return this;
        }
        Map<Key, Integer> changed = new HashMap<>(numbers);
        changed.put(new Key(step, note), number);
        changed.values().remove(0);
        return new StepNotes(Map.copyOf(changed));
    }

    /** Whether a process that skips the notes would make a wrong call. See {@link RegisteredDefinition#invertedKey}. */
    boolean changeCalls() {
        return numbers.keySet().stream().anyMatch(key -> key.note().changesCalls());
    }
}
