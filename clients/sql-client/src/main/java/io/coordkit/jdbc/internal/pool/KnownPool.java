package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.internal.sql.FullPoolException;
import io.coordkit.internal.sql.SqlFailureKind;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import javax.sql.CommonDataSource;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An application's pool whose size and load can be read. JDBC has no methods for that, so each kind of pool is called
 * through its own public methods. For any other pool, the user can set the size, and the load is unknown. Thread-safe.
 */
public final class KnownPool {
    private static final Logger log = LoggerFactory.getLogger(KnownPool.class);

    /**
     * The names of a pool's class and methods.
     *
     * @param load begins the chains of the methods {@code active}, {@code idle} and {@code waiting}
     * @param waiting returns the number of waiting borrowers; empty if the pool does not tell
     * @param schema returns the schema that the pool sets; empty if it cannot set one
     * @param closed returns true, or throws, once the pool is closed
     * @param noticesAborts whether all versions of the pool remove a connection that comes back closed
     */
    private record Kind(
            String type,
            String size,
            String load,
            String active,
            String idle,
            String waiting,
            String schema,
            String closed,
            boolean noticesAborts) {}

    private static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";
    private static final String OF_AGROAL = "getConfiguration.connectionPoolConfiguration.";
    private static final List<Kind> KINDS = List.of(
            new Kind(
                    HIKARI,
                    "getMaximumPoolSize",
                    "getHikariPoolMXBean.",
                    "getActiveConnections",
                    "getIdleConnections",
                    "getThreadsAwaitingConnection",
                    "getSchema",
                    "isClosed",
                    true),
            new Kind(
                    "org.apache.tomcat.jdbc.pool.DataSource",
                    "getMaxActive",
                    "",
                    "getActive",
                    "getIdle",
                    "getWaitCount",
                    "",
                    "createPool",
                    false),
            new Kind(
                    "org.apache.commons.dbcp2.BasicDataSource",
                    "getMaxTotal",
                    "",
                    "getNumActive",
                    "getNumIdle",
                    "",
                    "getDefaultSchema",
                    "isClosed",
                    true),
            new Kind(
                    "com.alibaba.druid.pool.DruidDataSource",
                    "getMaxActive",
                    "",
                    "getActiveCount",
                    "getPoolingCount",
                    "getNotEmptyWaitThreadCount",
                    "",
                    "isClosed",
                    false),
            // Without metrics, Agroal reports no load, like a pool whose size the user has set.
            new Kind(
                    "io.agroal.pool.DataSource",
                    OF_AGROAL + "maxSize",
                    "getMetrics.",
                    "activeCount",
                    "availableCount",
                    "awaitingCount",
                    "",
                    "",
                    true));

    private static final Kind OTHER = new Kind("", "", "", "", "", "", "", "", false);

    private final Kind kind;
    private final DriverTypes.Unwrapped pool;
    private final IntSupplier size;
    private final IntSupplier active;
    private final IntSupplier idle;
    private final boolean joinsJta;
    private final boolean hasInterceptors;

    private KnownPool(Kind kind, DriverTypes.Unwrapped pool) throws ReflectiveOperationException {
        this.kind = kind;
        this.pool = pool;
        this.size = getter(kind.size());
        this.active = getter(kind.load() + kind.active());
        this.joinsJta = ask(OF_AGROAL + "transactionIntegration")
                .filter(each -> !each.getClass().getName().startsWith("io.agroal.api."))
                .isPresent();
        this.hasInterceptors = ask("getPoolInterceptors")
                .or(() -> ask("getProxyFilters"))
                .filter(all -> !List.of().equals(all))
                .isPresent();
        IntSupplier returned = getter(kind.load() + kind.idle());
        IntSupplier waiting = kind.waiting().isEmpty() ? () -> 0 : getter(kind.load() + kind.waiting());
        // A connection counts as idle on its way to a waiting borrower.
        this.idle = () -> returned.getAsInt() - waiting.getAsInt();
    }

    private KnownPool(DataSource source, int setSize) {
        this.kind = OTHER;
        this.pool = new DriverTypes.Unwrapped(DataSource.class, source);
        this.size = () -> setSize;
        this.active = () -> 0;
        this.idle = () -> 0;
        this.joinsJta = false;
        this.hasInterceptors = false;
    }

    /** As {@link #of(DataSource, int)}, at any time. HikariCP shows its load only after it has lent a connection. */
    public static Optional<KnownPool> started(DataSource source, int setSize) {
        try {
            if (of(source).isEmpty() && DriverTypes.unwrap(source, HIKARI).isPresent()) {
                RawConnection.from(source).close();
            }
        } catch (SQLException | RuntimeException e) { // the first component that needs the database reports this
            log.debug("The pool behind {} could not be started", source.getClass(), e);
            if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION) {
                return Optional.empty();
            }
        }
        return of(source, setSize);
    }

    /** As {@link #of(DataSource)}, with the user's setting for other pools; 0 if there is none. */
    public static Optional<KnownPool> of(DataSource source, int setSize) {
        return of(source).or(() -> setSize > 0 ? Optional.of(new KnownPool(source, setSize)) : Optional.empty());
    }

    /** Returns the pool that the data source is or wraps. Call this after the pool has lent its first connection. */
    private static Optional<KnownPool> of(DataSource source) {
        try {
            for (Kind kind : KINDS) {
                Optional<DriverTypes.Unwrapped> pool = DriverTypes.unwrap(source, kind.type());
                if (pool.isPresent()) {
                    return Optional.of(new KnownPool(kind, pool.get()));
                }
            }
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) { // wrappers throw anything
            log.debug("The size of the pool behind {} cannot be read", source.getClass(), e);
        }
        return Optional.empty();
    }

    /** Explains why a data source has given no connection. Empty unless it is a known pool that has lent all it has. */
    public static Optional<SQLException> ifFull(CommonDataSource source, Exception failure) {
        return Optional.of(source)
                .flatMap(any -> any instanceof DataSource plain ? of(plain) : Optional.empty())
                .filter(KnownPool::isExhausted)
                .map(pool -> new FullPoolException(pool.size(), failure));
    }

    /** The pool's own object, which is the same for all its wrappers. */
    public Object identity() {
        return pool.target();
    }

    /** Whether the data source is the pool itself, without filters. Only then does it treat all threads alike. */
    public boolean isExactly(DataSource source) {
        return source.getClass() == pool.type() && !hasInterceptors;
    }

    /** Returns the pool of this kind that the data source wraps now. With a router, it may not be this pool. */
    public Optional<DataSource> sameKindBehind(DataSource source) {
        try {
            return !pool.type().isInstance(source) && source.unwrap(pool.type()) instanceof DataSource current
                    ? Optional.of(current)
                    : Optional.empty();
        } catch (SQLException | RuntimeException e) { // wrappers throw anything
            return Optional.empty();
        }
    }

    /** Whether the pool is known to enlist its connections in JTA transactions. */
    public boolean joinsJta() {
        return joinsJta;
    }

    public boolean noticesAborts() {
        return kind.noticesAborts();
    }

    /** The greatest number of connections; 0 if that is unknown or unlimited. */
    public int size() {
        return Math.max(0, size.getAsInt());
    }

    /** Whether the pool tells how many connections are borrowed. */
    public boolean showsLoad() {
        return !kind.equals(OTHER) && !ask("getConfiguration.metricsEnabled").equals(Optional.of(false));
    }

    /** Whether a borrower would have to wait. */
    public boolean isExhausted() {
        int most = size();
        return most > 0 && inUse() >= most;
    }

    /** After this time, the pool may report or close a borrowed connection as a leak. Empty if it does not, or does not tell. */
    public Optional<Duration> leakThreshold() {
        return ask("getLeakDetectionThreshold")
                .map(millis -> Duration.ofMillis((Long) millis))
                .or(() -> ask(OF_AGROAL + "leakTimeout").map(Duration.class::cast))
                .or(() -> ask("getRemoveAbandonedTimeout").map(time -> Duration.ofSeconds(((Number) time).longValue())))
                .filter(time -> time.compareTo(Duration.ZERO) > 0);
    }

    /** Whether a borrower would get a connection at once. A pool that is still growing may give it to a caller. */
    public boolean hasIdle() {
        return idle.getAsInt() > 0;
    }

    /** The number of connections that are borrowed. */
    public int inUse() {
        return active.getAsInt();
    }

    /** The schema that the pool is told to set on its connections. */
    public Optional<String> schema() {
        return ask(kind.schema()).map(String.class::cast);
    }

    /** Empty if this kind of pool has no such methods. */
    private Optional<Object> ask(String methods) {
        try {
            return Optional.ofNullable(pool.call(methods));
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }

    public boolean isClosed() {
        try {
            return Boolean.TRUE.equals(pool.call(kind.closed()));
        } catch (ReflectiveOperationException e) {
            return e instanceof InvocationTargetException;
        }
    }

    /** Follows the chain once, because its last method is called for each connection. */
    private IntSupplier getter(String methods) throws ReflectiveOperationException {
        int dot = methods.lastIndexOf('.');
        DriverTypes.Unwrapped owner = dot < 0 ? pool : pool.follow(methods.substring(0, dot));
        Method method = owner.type().getMethod(methods.substring(dot + 1));
        Object target = Objects.requireNonNull(owner.target(), "The pool has not started");
        return () -> {
            try {
                return ((Number) method.invoke(target)).intValue();
            } catch (ReflectiveOperationException e) {
                return 0;
            }
        };
    }
}
