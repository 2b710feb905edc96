package io.coordkit.id.internal;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.internal.sql.SqlFailureKind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a segment sequence continue above IDs that its own counter does not know, such as those of a table's rows. */
public final class UsedIds {
    private static final Logger log = LoggerFactory.getLogger(UsedIds.class);

    /** A counter from 1 never gets so far. Greater IDs, such as Snowflake IDs, would only make all new IDs huge. */
    private static final long OUT_OF_REACH = 1_000_000_000_000L;

    private static final int QUERY_SECONDS = 5;
    private static final int ATTEMPTS = 20;

    private UsedIds() {}

    /**
     * Makes a generator issue only IDs above {@code last} from now on. Generators whose IDs contain a time or a date, and
     * those of other libraries, never call the supplier.
     */
    public static void skip(IdGenerator ids, LongSupplier last) {
        if (ids instanceof IdView.Source source) {
            source.continueAbove(last);
        }
    }

    /**
     * As {@link #skip}, but only for a new sequence. An existing counter knows better than a table, which can have rows
     * with IDs from elsewhere. A generator decides once, so all tables of a new sequence count.
     */
    public static void skipIfNew(IdGenerator ids, LongSupplier last) {
        if (ids instanceof IdView.Source source) {
            source.startAbove(last);
        }
    }

    /** Allocates a range above {@code last}, and discards lower ones. See {@link CounterSource#allocateAbove}. */
    public static IdRange allocateAbove(RangeAllocator allocator, String tag, long wanted, long last, long limit) {
        long gap = 0;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            long size = gap > 0 ? gap : wanted;
            Optional<IdRange> raised = allocator instanceof CounterSource source
                    ? source.allocateAbove(tag, size, last, limit)
                    : Optional.empty();
            IdRange range = raised.orElseGet(() -> allocator.allocate(tag, size));
            if (range.from() > last) {
                return range;
            }
            gap = last - range.to() + 1;
        }
        throw IdUnavailableException.lasting(
                tag, "the IDs up to " + last + " are in use, and the store's counter stays below. Raise that counter");
    }

    /** Opens a connection of the application, and runs a query on it. */
    public interface Reader {
        long read(Query query) throws SQLException;
    }

    /** Leaves the connection open. */
    public interface Query {
        long run(Connection connection) throws SQLException;
    }

    /**
     * Returns the greatest ID in a column that a counter could reach. Returns 0 if there is none, or if the table cannot
     * be read: it may not exist yet, or have another name for each tenant.
     */
    public static long greatest(String table, String column, Reader database) {
        return read(table, column, column + " < " + OUT_OF_REACH, database);
    }

    /** As {@link #greatest}, for a column that may hold text. Only values that consist of digits count. */
    public static long greatestInText(String table, String column, Reader database) {
        String text = "TRIM(CONCAT(" + column + ", ''))";
        String rest = text; // each database has its own syntax for regular expressions
        for (int digit = 0; digit <= 9; digit++) {
            rest = "REPLACE(" + rest + ", '" + digit + "', '')";
        }
        int digits = Long.toString(OUT_OF_REACH - 1).length();
        return read(
                table,
                "CAST(" + text + " AS DECIMAL(" + digits + "))",
                "CHAR_LENGTH(" + text + ") BETWEEN 1 AND " + digits + " AND CHAR_LENGTH(" + rest + ") = 0",
                database);
    }

    private static long read(String table, String value, String condition, Reader database) {
        String select = "SELECT MAX(" + value + ") FROM " + table + " WHERE " + condition;
        try {
            return database.read(connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.setQueryTimeout(QUERY_SECONDS);
                    try (ResultSet row = statement.executeQuery(select)) {
                        return row.next() ? row.getLong(1) : 0;
                    }
                }
            });
        } catch (SQLException | RuntimeException e) { // routing data sources throw without a tenant
            log.info("The IDs in table {} are not compared with their sequence: {}", table, SqlFailureKind.reason(e));
            return 0;
        }
    }
}
