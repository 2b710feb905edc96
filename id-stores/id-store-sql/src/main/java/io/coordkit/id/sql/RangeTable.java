package io.coordkit.id.sql;

import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeGuarantee;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.JdbiException;

/**
 * The operations on the database tables that record which ranges of ids were allocated. Each statement commits by
 * itself. Thread-safe.
 */
interface RangeTable {

    /** The guarantees for ranges from this table. */
    Set<RangeGuarantee> guarantees();

    /** The name of the table in lower case. */
    String name();

    /**
     * Checks that the table exists and can be read.
     *
     * @param create whether to create the table if it does not exist
     * @throws JdbiException if the table cannot be created or read
     */
    void prepare(Handle handle, boolean create) throws SQLException;

    /**
     * Allocates the next range of a tag. Returns empty if another client has changed the row at the same time. The
     * caller then tries again.
     *
     * @throws IdUnavailableException if the tag's ids are used up or its row is invalid
     */
    Optional<IdRange> take(Handle handle, String tag, long wanted) throws SQLException;

    /** Takes back the unused end of a range, if no later range was allocated. Returns whether this was possible. */
    boolean giveBack(Handle handle, String tag, IdRange tail) throws SQLException;
}
