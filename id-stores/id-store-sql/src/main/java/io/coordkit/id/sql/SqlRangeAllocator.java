package io.coordkit.id.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdTags;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.CounterSource;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.source.DriverLogin;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import javax.sql.DataSource;

/**
 * Allocates ranges of IDs from a table in a PostgreSQL, MySQL, MariaDB or H2 database. Any number of processes can
 * share the table. Each tag is the name of a sequence of IDs and has its own row.
 *
 * <p>{@link SqlRangeTable} lists the supported kinds of tables: the classic
 * {@code id_generator (id, biz_type, max_id, step, version)}, the table {@code leaf_alloc} of the ID server Leaf, or
 * auto-increment columns. An existing table with these columns can be used. If the account may, the start adds two
 * nullable columns to {@code id_generator}, with which the first allocation after a failover skips ahead. The first
 * range of a new tag starts at 1, and its row is created then. If a table of another kind has a higher counter for a tag, the ranges
 * continue above it. If neither options nor the setting {@code table} name a table, a tag that has only a row in
 * {@code leaf_alloc} uses that row.
 *
 * <p>Settings in addition to {@code store = jdbc:...}: {@code user}, {@code password} or {@code password-file},
 * {@code schema}, {@code step} (the number of IDs per range for new tags, default 1000) and {@code table}
 * ({@code id-generator}, the default, {@code leaf-alloc} or {@code auto-increment}).
 *
 * <p><b>Promised:</b> no ID is in two ranges, and the ranges of a tag ascend. A range is returned only after the
 * database has confirmed it. If the confirmation is lost, the caller gets an exception, and the database may have
 * allocated the range or not. The next call reads the row again and continues from there. So no range is returned
 * twice, but the IDs of the lost range may never be issued.
 *
 * <p><b>Not promised:</b> there can be gaps between IDs. IDs can repeat if a row is deleted, its {@code max_id} is
 * lowered, or an old backup is restored. For failovers, see {@code docs/reference/ids.md}.
 *
 * <p>Tags are case-sensitive. The collation of an existing column may ignore case, so that {@code Order} and
 * {@code order} cannot both have a row. Then the tag that comes second is rejected, and the two never share IDs.
 *
 * <p><b>How.</b> Each call reads the row, then updates it only if its {@code version} is still the same. The table
 * {@code leaf_alloc} has no version, so {@code max_id} is compared instead. If another client has changed the row, the
 * call tries again after a random pause, for at most 10 s. No database lock is held between the two statements. If
 * another program has locked the row, the call fails after about 3 s.
 *
 * <p>Each statement commits by itself, never in a transaction of the caller. A call waits 10 s for an answer, unless
 * the data source sets another limit. If the pool is large enough, the allocator keeps one of its connections in
 * reserve until the allocator is closed; see {@code docs/production/pools.md}.
 *
 * <p>Thread-safe. {@link #close} does not close the data source.
 *
 * <h2>From one database to several</h2>
 *
 * <p>Suppose that one database has issued IDs up to 9,500 ({@code max_id}), and you want four databases with segments
 * of 1,000 IDs. Each database must continue above 9,500, at a segment that it owns.
 *
 * <ol>
 *   <li>Stop all generators. Set {@code databases=4} and {@code step=1000} for the sequence.
 *   <li>On each database, insert or update the sequence's row in {@code id_generator}, with 4 x 1,000 = 4,000 in its
 *       column {@code step}.
 *   <li>For each database's {@code max_id}, begin at its offset (0, 1,000, 2,000 or 3,000), and add 4,000 until you
 *       reach or pass 9,500. That gives 12,000, 13,000, 10,000 and 11,000.
 * </ol>
 *
 * <p>If you add a database later, first insert such a row for each sequence. Without a row, it begins with its lowest
 * segment, and reissues old IDs. To return to one database, set its {@code max_id} to the greatest of all databases,
 * and {@code step} to the segment size.
 *
 * <h2>Sharing the table with other programs</h2>
 *
 * <ul>
 *   <li>Your programs name the columns in each {@code INSERT}, because Coordkit adds columns.
 *   <li>Your programs update a row with optimistic locking on the column {@code version}.
 *   <li>Your programs first read {@code max_id}, then update it, and compute their segment from the value that they
 *       read. They must not reread {@code max_id} after the update: by then, it may mark a segment that Coordkit has
 *       fetched.
 *   <li>Your programs do not expect {@code max_id} to grow by exactly {@code step}, because Coordkit fetches larger
 *       segments under load. To prevent that, set {@code coordkit.ids.order.max-step=1}. Every segment then has the
 *       minimum size, the row's {@code step}.
 * </ul>
 *
 * <p>To allow tags that differ only in case on MySQL, run {@code id_generator-binary-mysql.sql} from this jar.
 */
public final class SqlRangeAllocator implements RangeAllocator, CounterSource {
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** Slightly less than {@link RangeTable#LOCK_WAIT}, because databases do not measure it exactly. */
    private static final Duration MAX_LOCK_WAIT = Duration.ofMillis(2_500);

    private static final SqlRetryPolicy WHILE_LOCKED =
            SqlRetryPolicy.afterFailures(MAX_LOCK_WAIT, SqlFailureKind.LOCK_TIMEOUT::equals);
    private static final SqlRetryPolicy AFTER_CONFLICT =
            SqlRetryPolicy.afterFailures(MAX_WAIT, SqlFailureKind.CONFLICT::equals);

    private final SqlExecutor database;
    private final RangeTable table;
    private final Runnable startup;
    private volatile boolean closed;

    SqlRangeAllocator(SqlExecutor database, RangeTable table) {
        this(database, table, () -> {});
    }

    private SqlRangeAllocator(SqlExecutor database, RangeTable table, Runnable startup) {
        this.startup = startup;
        this.database = database;
        this.table = table;
    }

    /** Opens an allocator with default options. See {@link #using(DataSource, SqlRangeOptions)}. */
    public static RangeAllocator using(DataSource dataSource) {
        return open(IdDatabase.of(dataSource, Optional.empty()), SqlRangeOptions.DEFAULTS, false);
    }

    /**
     * Opens an allocator and checks the database at once.
     *
     * @throws ConfigurationException if the database could lose committed data (H2 without {@code WRITE_DELAY=0}, or
     *     PostgreSQL with {@code synchronous_commit} off), has no such table, or rejects the account. The message says
     *     what to do
     * @throws BackendUnreachableException if the database does not answer
     */
    public static RangeAllocator using(DataSource dataSource, SqlRangeOptions options) {
        return open(IdDatabase.of(dataSource, Optional.empty()), options);
    }

    /**
     * Opens an allocator like {@link #using(DataSource, SqlRangeOptions)}, with its tables in the given schema.
     *
     * @param schema an existing schema, which is a database on MySQL and MariaDB
     */
    public static RangeAllocator using(DataSource dataSource, String schema, SqlRangeOptions options) {
        return open(IdDatabase.of(dataSource, Optional.of(schema)), options);
    }

    /**
     * Opens an allocator that gets a new connection from {@link java.sql.DriverManager} for each range. It throws the
     * same exceptions as {@link #using(DataSource, SqlRangeOptions)}. A connection to a server waits 10 s for an
     * answer, unless the URL or the properties set another timeout.
     *
     * @param properties settings for the driver in addition to the URL, usually {@code user} and {@code password}
     */
    public static RangeAllocator connect(String jdbcUrl, Properties properties, SqlRangeOptions options) {
        return open(IdDatabase.at(jdbcUrl, DriverLogin.of(properties), Optional.empty(), PartContext.alone()), options);
    }

    static RangeAllocator open(IdDatabase database, SqlRangeOptions options) {
        return open(database, options, true);
    }

    /** @param isTableChosen false if {@code options.table()} is only the default; see {@link LeafFallback} */
    static RangeAllocator open(IdDatabase database, SqlRangeOptions options, boolean isTableChosen) {
        boolean create = options.createTable();
        SqlClient.Start<? extends RangeTable> named = switch (options.table()) {
            case ID_GENERATOR -> CounterTable.classic(new RangeNumbering.Dense(options.step(), 1), create);
            case LEAF_ALLOC -> CounterTable.leaf(new RangeNumbering.Dense(options.step(), 0), create);
            case AUTO_INCREMENT -> TicketTables.start(options.step(), create);
        };
        SqlClient.Start<? extends RangeTable> start = isTableChosen
                ? named
                : (session, tables) -> new LeafFallback(
                        named.run(session, tables),
                        CounterTable.leaf(new RangeNumbering.Dense(options.step(), 0), false),
                        tables);
        SqlClient client = client(database, options.table());
        RangeTable table = database.start(client, start);
        return new SqlRangeAllocator(
                database.executor(client, table.table()), table, () -> database.start(client, start));
    }

    static SqlClient client(IdDatabase database, SqlRangeTable kind) {
        return new SqlClient(
                database.source(),
                "The database of the id ranges (table " + kind.tableName() + ")",
                database.context());
    }

    @Override
    public Set<RangeGuarantee> guarantees() {
        return table.guarantees();
    }

    @Override
    public IdRange allocate(String tag, long wanted) {
        return allocate(tag, wanted, 0, Long.MAX_VALUE);
    }

    /** Internal: applications should not call this method. */
    @Override
    public Optional<IdRange> allocateAbove(String tag, long wanted, long last, long limit) {
        return Optional.of(allocate(tag, wanted, last, limit));
    }

    /** See {@link RangeTable#take}. */
    IdRange allocate(String tag, long wanted, long startAbove, long limit) {
        IdTags.require(tag);
        if (wanted < 0) {
            throw new IllegalArgumentException("wanted must not be negative, was " + wanted);
        }
        if (closed) {
            throw new IdUnavailableException(Kind.REFUSED, tag, "the allocator is closed", null);
        }
        try {
            return database.call(
                    AFTER_CONFLICT,
                    session -> WHILE_LOCKED.run(attempt -> table.take(session, tag, wanted, startAbove, limit)
                            .orElseThrow(() -> new SQLTransactionRollbackException("the row has changed", "40001"))));
        } catch (BackendUnreachableException e) {
            throw notAllocated(tag, e);
        }
    }

    private IdUnavailableException notAllocated(String tag, BackendUnreachableException e) {
        String reason = switch (SqlFailureKind.of(e)) {
            case LOCK_TIMEOUT ->
                "another transaction has locked its row in table "
                        + table.table().shown() + " for several seconds. End that transaction";
            case CONFLICT ->
                Thread.currentThread().isInterrupted()
                        ? "interrupted after another client allocated a range first"
                        : "no range could be allocated within " + LogText.duration(MAX_WAIT)
                                + ", because each time another client"
                                + " allocated one first. Set a greater step, which causes fewer conflicts";
            default -> "the database did not allocate a range: " + SqlFailureKind.reason(e);
        };
        return new IdUnavailableException(tag, reason, e.getCause());
    }

    @Override
    public boolean giveBack(String tag, IdRange tail) {
        IdTags.require(tag);
        if (closed || !table.guarantees().contains(RangeGuarantee.TAKES_BACK)) {
            return false;
        }
        try {
            return database.call(SqlRetryPolicy.NEVER, session -> table.giveBack(session, tag, tail));
        } catch (BackendUnreachableException e) {
            if (SqlFailureKind.of(e).isContention()) {
                return false; // another client is allocating the next range
            }
            throw new IdUnavailableException(
                    tag,
                    "the database did not take back the unused end of a range: " + SqlFailureKind.reason(e),
                    e.getCause());
        }
    }

    /** For Coordkit's tools. Not for applications: this method may change in any release. */
    @Override
    public List<RangeCounter> counters(String tag) {
        return database.call(SqlRetryPolicy.NEVER, session -> table.counter(session, tag)).stream()
                .toList();
    }

    /** Internal: applications should not call this method. */
    @Override
    public void prepareFurtherSequence() {
        try {
            var _ = counters("");
        } catch (BackendUnreachableException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.BAD_STATEMENT) {
                throw e;
            }
            startup.run();
        }
    }

    @Override
    public void close() {
        closed = true;
        database.release();
    }
}
