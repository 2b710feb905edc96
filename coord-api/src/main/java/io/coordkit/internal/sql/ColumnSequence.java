package io.coordkit.internal.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The counter that numbers the rows of a table. Coordkit assumes that each number is greater than all earlier ones, on
 * every connection and also after a crash. Immutable.
 *
 * @param flaws the settings of the counter that break this assumption
 * @param advance the statement that moves the counter past all rows
 */
public record ColumnSequence(QualifiedTable table, List<Flaw> flaws, Position position, String advance) {
    static final String DESCENDS = "counts downwards";
    static final String CYCLES = "starts again at its maximum";

    private static final String BEHIND =
            "is behind the table's rows, as after a move by logical replication or a copy of the rows";

    /** A fault, as it follows the words "the sequence", and the statement that corrects it. */
    public record Flaw(String fault, String statement) {}

    /** Where the next number is, compared with the rows of the table. */
    public enum Position {
        AHEAD,
        BEHIND,
        /** The account may not read the counter. Only an insert shows its position. */
        HIDDEN
    }

    /** Returns this sequence after an insert has shown that it is behind. */
    public ColumnSequence behind() {
        return new ColumnSequence(table, flaws, Position.BEHIND, advance);
    }

    /**
     * Returns a message about all faults, with the statements that correct them. Empty if none is known.
     *
     * @param harm a sentence that says what would go wrong, without its full stop
     */
    public Optional<String> problem(String harm) {
        List<String> faults = new ArrayList<>(flaws.stream().map(Flaw::fault).toList());
        if (position == Position.BEHIND) {
            faults.add(BEHIND);
        }
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        List<String> statements =
                new ArrayList<>(flaws.stream().map(Flaw::statement).toList());
        statements.add(advance);
        return Optional.of("The sequence of table " + table.shown() + " " + String.join(", and ", faults) + ". " + harm
                + ". As the table's owner, run: " + String.join("; ", statements));
    }
}
