package io.coordkit.id.sql;

import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;

/** Calculates ranges of IDs from the numbers in a database row. Immutable. */
interface RangeNumbering {

    /** The numeric columns of one row. {@code version} is 0 if the table has no such column. */
    record Row(long maxId, long step, long version) {}

    /** Returns the first row for a new tag. */
    Row fresh();

    /** What to add to the {@code max_id} of a {@link #fresh} row, so that its ranges start above {@code last}. */
    long skipping(long last);

    /** Returns the row as it would be if its next range were the first one above {@code last}. */
    default Row raised(Row row, long last) {
        return new Row(fresh().maxId + skipping(last), row.step, row.version);
    }

    /**
     * Returns the range that follows the last range recorded in the row.
     *
     * @param wanted the least number of IDs, if the numbering allows ranges of different sizes
     * @throws IdUnavailableException if the IDs are used up or the row is invalid
     */
    IdRange next(String tag, Row row, long wanted);

    /** The value to store in {@code max_id} after a range has been allocated. */
    long maxIdAfter(Row row, IdRange taken);

    /** Whether the unused end of a range can be returned to the table. */
    boolean takesBack();

    /** The value of {@code max_id} with which the next range starts at {@code first}. */
    long maxIdBefore(long first);

    /**
     * Ranges of one database, which follow each other without gaps.
     *
     * @param step the number of IDs per range for new tags
     * @param lead the difference between the next ID and {@code max_id}: 1 if {@code max_id} is the last allocated ID,
     *     0 if it is the next ID
     */
    record Dense(int step, int lead) implements RangeNumbering {
        @Override
        public Row fresh() {
            return new Row(1 - lead, step, 0);
        }

        @Override
        public long skipping(long last) {
            return last;
        }

        @Override
        public IdRange next(String tag, Row row, long wanted) {
            if (row.maxId < 0 || row.step < 1) {
                throw new IdUnavailableException(
                        Kind.NOT_CONFIGURED,
                        tag,
                        "its row has " + (row.maxId < 0 ? "a max_id that is negative or NULL" : "max_id " + row.maxId)
                                + " and step " + row.step
                                + ". Correct the row: max_id must be at least 0 and step at least 1",
                        null);
            }
            // The end of a range is exclusive and must fit into a BIGINT too.
            long room = Long.MAX_VALUE - 1 - row.maxId;
            if (row.step > room) {
                throw IdUnavailableException.lasting(
                        tag, "its ids are used up: max_id is " + row.maxId + " and the step is " + row.step);
            }
            // In Leaf's table, max_id is the next ID and normally starts at 1. A user may have stored a 0, but IDs must
            // be at least 1.
            long first = Math.max(1, row.maxId + lead);
            return new IdRange(first, first + (wanted > room ? row.step : Math.max(wanted, row.step)));
        }

        @Override
        public long maxIdAfter(Row row, IdRange taken) {
            return taken.to() - lead;
        }

        @Override
        public boolean takesBack() {
            return true;
        }

        @Override
        public long maxIdBefore(long first) {
            return first - lead;
        }
    }

    /**
     * Ranges of one database in a group. The databases take turns: each one allocates every {@code limit}-th range. The
     * column {@code step} holds the distance from the start of one range of this database to the start of its next one.
     * This is like MySQL's {@code auto_increment_increment}. A client with other settings expects another distance, and
     * rejects the row.
     *
     * @param step the number of IDs per range
     * @param number the number of this database, from 1
     * @param limit the greatest possible number of databases
     */
    record Shared(int step, int number, int limit) implements RangeNumbering {
        @Override
        public Row fresh() {
            return new Row(offset(), distance(), 0);
        }

        @Override
        public long skipping(long last) {
            return -Math.floorDiv(offset() - last, distance()) * distance();
        }

        @Override
        public IdRange next(String tag, Row row, long wanted) {
            if (row.step != distance() || row.maxId < 0 || row.maxId % distance() != offset()) {
                throw new SettingsMismatchException(
                        tag,
                        "its row has max_id " + row.maxId + " and step " + row.step
                                + ", which does not match database " + number + " of at most " + limit
                                + " with ranges of " + step + " ids. In all clients, use the settings with which this"
                                + " row was created");
            }
            if (row.maxId >= Long.MAX_VALUE - distance()) {
                throw IdUnavailableException.lasting(tag, "its ids are used up: max_id is " + row.maxId);
            }
            return new IdRange(row.maxId + 1, row.maxId + 1 + step);
        }

        @Override
        public long maxIdAfter(Row row, IdRange taken) {
            return row.maxId + distance();
        }

        @Override
        public boolean takesBack() {
            return false;
        }

        @Override
        public long maxIdBefore(long first) {
            return first - 1;
        }

        private long offset() {
            return (number - 1L) * step;
        }

        private long distance() {
            return (long) limit * step;
        }
    }
}
