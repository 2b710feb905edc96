package io.coordkit.id.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdTags;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.internal.Backoff;
import io.coordkit.internal.Secrets;
import io.coordkit.internal.sql.StartFailure;
import io.coordkit.sql.CommitDurability;
import io.coordkit.sql.SqlErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.jspecify.annotations.Nullable;

/**
 * Allocates ranges of ids from a table in a PostgreSQL, MySQL, MariaDB or H2 database. Any number of processes can
 * share the table. Each tag is the name of a sequence of ids and has its own row.
 *
 * <p>{@link SqlRangeTable} lists the supported kinds of tables: the classic
 * {@code id_generator (id, biz_type, max_id, step, version)}, the table {@code leaf_alloc} of the id server Leaf, or
 * auto-increment columns. An existing table with these columns can be used without a change. The first range of a new
 * tag starts at 1, and its row is created then.
 *
 * <p>Settings in addition to {@code store = jdbc:...}: {@code user}, {@code password}, {@code step} (the number of ids
 * per range for new tags, default 1000) and {@code table} ({@code id-generator}, the default, {@code leaf-alloc} or
 * {@code auto-increment}).
 *
 * <p><b>Promised:</b> no id is in two ranges, and the ranges of a tag ascend. A range is returned only after the
 * database has confirmed it. If the confirmation is lost, the caller gets an exception, and the database may have
 * allocated the range or not. The next call reads the row again and continues from there. So no range is returned
 * twice, but the ids of the lost range may never be issued.
 *
 * <p><b>Not promised:</b> there can be gaps between ids. Ids can repeat if a row is deleted, its {@code max_id} is
 * lowered, or an old backup is restored.
 *
 * <p>Tags are case-sensitive. The collation of an existing column may ignore case, so that {@code Order} and
 * {@code order} cannot both have a row. Then the tag that comes second is refused, and the two never share ids.
 *
 * <p><b>How.</b> Each call reads the row, then updates it only if its {@code version} is still the same. The table
 * {@code leaf_alloc} has no version, so {@code max_id} is compared instead. If another client has changed the row, the
 * call tries again after a random pause, for at most 10 s. No database lock is held between the two statements. If
 * another program has locked the row, the call fails after about 3 s.
 *
 * <p>Each statement commits by itself. So the data source must return connections in auto-commit mode, outside any
 * transaction, and other connections are refused. The data source's timeouts limit the wait for a dead connection.
 *
 * <p>Thread-safe. {@link #close} does not close the data source.
 */
public final class SqlRangeAllocator implements RangeAllocator {
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    /** Slightly less than the limit in {@link BriefWrite}, because databases do not measure it exactly. */
    private static final Duration MAX_LOCK_WAIT = Duration.ofMillis(2_500);

    private static final Backoff BACKOFF = Backoff.forContention(Duration.ofMillis(1), Duration.ofMillis(64));
    private static final String NO_AUTO_COMMIT =
            "the data source returns connections without auto-commit. After a rollback, the database could allocate a"
                    + " range twice. Use a data source whose connections belong to no surrounding transaction";

    private final Jdbi jdbi;
    private final RangeTable table;
    private final LongSupplier ticker;
    private volatile boolean closed;

    private SqlRangeAllocator(Jdbi jdbi, RangeTable table, LongSupplier ticker) {
        this.jdbi = jdbi;
        this.table = table;
        this.ticker = ticker;
    }

    /** Opens an allocator with default options. See {@link #using(DataSource, SqlRangeOptions)}. */
    public static RangeAllocator using(DataSource dataSource) {
        return using(dataSource, SqlRangeOptions.DEFAULTS);
    }

    /**
     * Opens an allocator and checks the database at once.
     *
     * @throws ConfigurationException if the database could lose committed data (H2 without {@code WRITE_DELAY=0}, or
     *     PostgreSQL with {@code synchronous_commit} off),
     *     returns connections without auto-commit, has no such table, or refuses the account. The message says what to
     *     do
     * @throws BackendUnreachableException if the database does not answer
     */
    public static RangeAllocator using(DataSource dataSource, SqlRangeOptions options) {
        return open(Jdbi.create(dataSource), table(options), options.createTable());
    }

    /**
     * Opens an allocator that gets a new connection from {@link java.sql.DriverManager} for each range. It throws the
     * same exceptions as {@link #using(DataSource, SqlRangeOptions)}. A connection to a server waits 10 s for an
     * answer, unless the URL or the properties set another timeout.
     *
     * @param properties settings for the driver in addition to the URL, usually {@code user} and {@code password}
     */
    public static RangeAllocator connect(String jdbcUrl, Properties properties, SqlRangeOptions options) {
        Jdbi jdbi = Jdbi.create(jdbcUrl, SqlTimeouts.added(jdbcUrl, properties));
        RangeTable table = table(options);
        SqlRangeAllocator allocator = open(jdbi, table, options.createTable());
        H2Memory.requireKept(jdbi, jdbcUrl, table.name());
        return allocator;
    }

    private static RangeTable table(SqlRangeOptions options) {
        return switch (options.table()) {
            case ID_GENERATOR -> CounterTable.classic(new Numbering.Dense(options.step(), 1));
            case LEAF_ALLOC -> CounterTable.leaf(new Numbering.Dense(options.step(), 0));
            case AUTO_INCREMENT -> new TicketTables(options.step());
        };
    }

    static SqlRangeAllocator open(Jdbi jdbi, RangeTable table, boolean create) {
        try {
            jdbi.useHandle(handle -> {
                CommitDurability.require(handle.getConnection());
                table.prepare(handle, create);
            });
        } catch (JdbiException | SQLException e) {
            throw StartFailure.of("The database of the id ranges (table " + table.name() + ")", e);
        }
        return new SqlRangeAllocator(jdbi, table, System::nanoTime);
    }

    @Override
    public Set<RangeGuarantee> guarantees() {
        return table.guarantees();
    }

    @Override
    public IdRange allocate(String tag, long wanted) {
        IdTags.require(tag);
        if (wanted < 0) {
            throw new IllegalArgumentException("wanted must not be negative, was " + wanted);
        }
        long began = ticker.getAsLong();
        JdbiException contention = null;
        for (int attempt = 1; ; attempt++) {
            if (closed) {
                throw new IdUnavailableException(Kind.REFUSED, tag, "the allocator is closed", null);
            }
            try {
                Optional<IdRange> range = jdbi.withHandle(handle -> {
                    requireAutoCommit(handle, tag);
                    return table.take(handle, tag, wanted);
                });
                if (range.isPresent()) {
                    return range.get();
                }
            } catch (JdbiException e) {
                if (!SqlErrors.isContention(e)) {
                    throw failed(tag, "allocate a range", e);
                }
                if (SqlErrors.isLockTimeout(e) && ticker.getAsLong() - began >= MAX_LOCK_WAIT.toNanos()) {
                    throw locked(tag, e);
                }
                contention = e;
            } catch (SQLException e) {
                throw failed(tag, "allocate a range", e);
            }
            pauseAfter(tag, attempt, began, contention);
        }
    }

    @Override
    public boolean giveBack(String tag, IdRange tail) {
        IdTags.require(tag);
        if (closed || !table.guarantees().contains(RangeGuarantee.TAKES_BACK)) {
            return false;
        }
        try {
            return jdbi.withHandle(handle -> {
                requireAutoCommit(handle, tag);
                return table.giveBack(handle, tag, tail);
            });
        } catch (JdbiException e) {
            if (SqlErrors.isContention(e)) {
                return false; // another client is allocating the next range
            }
            throw failed(tag, "take back the unused end of a range", e);
        } catch (SQLException e) {
            throw failed(tag, "take back the unused end of a range", e);
        }
    }

    @Override
    public void close() {
        closed = true;
    }

    private static void requireAutoCommit(Handle handle, String tag) throws SQLException {
        if (!handle.getConnection().getAutoCommit()) {
            throw IdUnavailableException.lasting(tag, NO_AUTO_COMMIT);
        }
    }

    private void pauseAfter(String tag, int attempt, long began, @Nullable JdbiException contention) {
        if (ticker.getAsLong() - began >= MAX_WAIT.toNanos()) {
            throw new IdUnavailableException(
                    tag,
                    "no range could be allocated in " + attempt + " attempts within " + MAX_WAIT
                            + ", because each time another client allocated one first. Set a greater step, which causes"
                            + " fewer conflicts",
                    contention);
        }
        BACKOFF.pause(attempt);
        if (Thread.currentThread().isInterrupted()) {
            throw new IdUnavailableException(
                    tag,
                    "interrupted after " + attempt + " attempts. Each time another client allocated a range first",
                    contention);
        }
    }

    private IdUnavailableException locked(String tag, JdbiException e) {
        return new IdUnavailableException(
                tag,
                "another transaction has locked its row in table " + table.name()
                        + " for several seconds. End that transaction",
                Secrets.hide(e));
    }

    private static IdUnavailableException failed(String tag, String what, Exception e) {
        return new IdUnavailableException(
                tag, "the database did not " + what + ": " + SqlReason.of(e), Secrets.hide(e));
    }
}
