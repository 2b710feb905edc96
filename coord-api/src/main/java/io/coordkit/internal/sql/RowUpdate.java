package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.util.List;

/** A statement that writes one row, which it names by its key. It may have further conditions. */
public record RowUpdate(String statement, List<?> arguments) {
    /** Returns whether the row was written. */
    public boolean run(Statements sql) throws SQLException {
        return sql.update(statement, arguments) == 1;
    }
}
