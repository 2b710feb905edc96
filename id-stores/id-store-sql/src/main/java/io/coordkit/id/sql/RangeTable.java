package io.coordkit.id.sql;

import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.jdbc.internal.SqlSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The operations on the database tables that record which ranges of IDs were allocated. Each statement commits by
 * itself. Thread-safe.
 */
interface RangeTable {

    /** A write waits at most this long for a transaction that has locked its row, or has inserted its key. */
    Duration LOCK_WAIT = Duration.ofSeconds(3);

    /** The guarantees for ranges from this table. */
    Set<RangeGuarantee> guarantees();

    QualifiedTable table();

    /**
     * Allocates the next range of a tag. Returns empty if another client has changed the row at the same time. The
     * caller then tries again.
     *
     * @param startAbove the range starts above this ID, and above the tag's counters in the database's other ID tables
     * @param limit the first ID that the caller cannot issue, which limits a skip after a failover
     * @throws IdUnavailableException if the tag's IDs are used up or its row is invalid
     */
    Optional<IdRange> take(SqlSession session, String tag, long wanted, long startAbove, long limit)
            throws SQLException;

    /** Takes back the unused end of a range, if no later range was allocated. Returns whether this was possible. */
    boolean giveBack(SqlSession session, String tag, IdRange tail) throws SQLException;

    /** Reads how far the IDs of a tag are allocated; empty if the tag has no row. */
    Optional<RangeCounter> counter(SqlSession session, String tag) throws SQLException;
}
