package io.coordkit.internal.sql;

import java.util.List;

/**
 * A table whose rows count how often somebody has tried to insert them.
 *
 * @param key the columns of the primary key
 * @param counter the column that is 1 in a new row
 * @param insert the {@code INSERT} of one row
 */
public record CountedRows(QualifiedTable table, List<String> key, String counter, String insert) {
    /** The next value of the counter. */
    String increased() {
        return table.name() + "." + counter + " + 1";
    }
}
