package io.coordkit.testkit.sql;

import io.coordkit.testkit.server.SqlServer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The database that {@link SurroundingsContract} gives to one test, in one of three difficult set-ups. A set-up is a
 * configuration of the connection pool and the database. An example is a connection pool with auto-commit off.
 *
 * <p>The database has an account that is not a superuser, and a new schema that belongs to this account. Both are
 * created when they are first needed. Thread-safe.
 */
public final class Surroundings implements AutoCloseable {
    private final SqlServer server;
    private final Function<SchemaAccount, ConnectionSetUp> kind;
    private final Queue<Surroundings> others = new ConcurrentLinkedQueue<>();
    private final ReentrantLock creation = new ReentrantLock();
    private volatile @Nullable Created created;

    private record Created(SchemaAccount account, ConnectionSetUp setUp) {}

    Surroundings(SqlServer server, Function<SchemaAccount, ConnectionSetUp> kind) {
        this.server = server;
        this.kind = kind;
    }

    /**
     * Opens a backend on a new pool, as another process would. The caller closes the backend. The pool is closed after
     * the test.
     */
    public <T> T open(Function<DataSource, T> backend) {
        return created().setUp().open(backend);
    }

    /** The URL for a backend that opens its connections itself. It leads through PgBouncer if the set-up has one. */
    public String jdbcUrl() {
        return created().setUp().jdbcUrl();
    }

    /**
     * The name of the schema, or of the database on MariaDB and MySQL. Business code that runs on a connection of the
     * pool must name its tables with it, because the connection may be in another schema.
     */
    public String schema() {
        return created().account().name();
    }

    /** Runs statements of the test itself in the schema, on an ordinary connection with auto-commit. */
    public void execute(String... statements) {
        created().account().execute(statements);
    }

    /** Runs a query like {@link #execute}, and returns the first column of all rows. */
    public List<String> query(String sql) {
        return created().account().query(sql);
    }

    /** The same set-up with another account and schema, for tests that need several databases. It ends with this one. */
    public Surroundings another() {
        Surroundings other = new Surroundings(server, kind);
        others.add(other);
        return other;
    }

    private Created created() {
        creation.lock();
        try {
            Created known = created;
            if (known == null) {
                SchemaAccount account = SchemaAccount.create(server);
                known = new Created(account, kind.apply(account));
                created = known;
            }
            return known;
        } finally {
            creation.unlock();
        }
    }

    void verify() {
        others.forEach(Surroundings::verify);
        Created known = created;
        if (known != null) {
            known.setUp().verify();
        }
    }

    /** Closes all pools. {@link SurroundingsContract} calls this method after each test. */
    @Override
    public void close() {
        others.forEach(Surroundings::close);
        Created known = created;
        if (known != null) {
            known.setUp().close();
        }
    }
}
