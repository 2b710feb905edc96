package io.coordkit.txn.core.internal.sql;

import io.coordkit.CoordException;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.EmbeddedFiles;
import io.coordkit.jdbc.internal.source.OwnPool;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.TxnBranch;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A log in a database, for a process that runs no coordinator. It connects at its first use. An embedded database is
 * open only during a call, so that the application can start meanwhile. Thread-safe: calls run one at a time.
 */
public final class DetachedSqlLog implements LogAccess {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private final String url;
    private final DriverLogin login;
    private final Optional<String> schema;
    private final String name;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable OwnPool pool;
    private @Nullable LogAccess pooled;

    /** @param key the setting with the URL, for messages */
    public DetachedSqlLog(String key, String url, DriverLogin login, Optional<String> schema) {
        this.url = url;
        this.login = login;
        this.schema = schema;
        this.name = "The database of the transaction log (" + key + " is '" + JdbcUrl.place(url) + "')";
    }

    private <T> T call(boolean writes, Function<LogAccess, T> call) {
        lock.lock();
        try {
            return call.apply(EmbeddedFiles.isUrl(url) ? find(source(EmbeddedFiles.existing(url, writes))) : pooled());
        } catch (CoordException e) {
            // Only a write without an answer may have taken effect.
            boolean isUnknown = writes
                    && e instanceof TxnException
                    && SqlFailureKind.of(e).remedy().isEmpty();
            throw isUnknown ? e : SqlFailureKind.cause(e).map(this::failure).orElse(e);
        } finally {
            lock.unlock();
        }
    }

    private CoordException failure(SQLException cause) {
        return EmbeddedFiles.failure(name, cause);
    }

    private UrlSource source(String address) {
        return new UrlSource(address, login, CONNECT_TIMEOUT, ANSWER_TIMEOUT);
    }

    private LogAccess pooled() {
        if (pool == null) {
            pool = OwnPool.open(source(url), "coordkit-txn-operator", 1, CONNECT_TIMEOUT, name);
        }
        if (pooled == null) {
            pooled = find(pool);
        }
        return pooled;
    }

    private LogAccess find(DataSource source) {
        SqlClient client = new SqlClient(source, name);
        try {
            return client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE)
                    .once(session -> SqlLogAccess.find(new LogDatabase(client, false), session, schema));
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public Instant now() {
        return call(false, LogAccess::now);
    }

    @Override
    public List<TxnEntry> scan(Scan scan) {
        return call(false, log -> log.scan(scan));
    }

    @Override
    public List<StuckTransactions> stuck() {
        return call(false, LogAccess::stuck);
    }

    @Override
    public Optional<TxnEntry> find(String gid) {
        return call(false, log -> log.find(gid));
    }

    @Override
    public List<TxnBranch> branches(String gid) {
        return call(false, log -> log.branches(gid));
    }

    @Override
    public Set<String> retry(List<TxnEntry> seen) {
        return call(true, log -> log.retry(seen));
    }

    @Override
    public boolean finish(TxnEntry seen, String note) {
        return call(true, log -> log.finish(seen, note));
    }

    @Override
    public TxnStatus abort(String gid, String reason) {
        return call(true, log -> log.abort(gid, reason));
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (pool != null) {
                pool.close();
            }
        } finally {
            lock.unlock();
        }
    }
}
