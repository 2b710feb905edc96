package examples.backend;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.ClientNames;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.sql.CommitDurability;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.SqlErrors;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jdbi.v3.core.ConnectionException;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;

/**
 * Locks in the rows of the table {@code coordkit_lock}, on MySQL, MariaDB or H2. The table is created if it is missing.
 * All times are those of the database. A row stays after the release of its lock, so that grants keep rising. You may
 * delete rows that were not used for a day, because a grant is at least the database's clock.
 *
 * <p><b>Not promised:</b> waiters get the lock in no particular order, and a release wakes all of them. Exclusion is
 * lost if the database fails over to a replica or its clock is set forward.
 *
 * <p>Each backend polls the database for all of its waiters with a single query, every 100 to 150 ms. Thread-safe. The
 * data source's timeouts limit the wait for a dead connection.
 */
final class JdbcLockBackend implements LockBackend {
    private static final int THREADS = 4;
    private static final int ATTEMPTS = 3;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final LockGuarantees GUARANTEES = new LockGuarantees(
            "jdbc",
            Map.of(
                    LockGuarantee.FENCED, "as long as the database keeps committed data",
                    LockGuarantee.FENCED_AFTER_DATA_LOSS, "as long as the database's clock is not set back"));

    // Names are bytes, because a collation may treat Order-1 and order-1 as equal, or ignore a blank at the end.
    private static final String TABLE = "CREATE TABLE IF NOT EXISTS coordkit_lock (name VARBINARY(1024) PRIMARY KEY,"
            + " holder VARCHAR(100) NOT NULL, last_grant BIGINT NOT NULL, expires_at BIGINT NOT NULL)";
    // A single statement decides who gets the lock. It sets the grant before the holder, because MySQL uses values that
    // the same statement has set. A lock is free if it expires < now and not <= now: the clock has whole milliseconds,
    // and a TTL must not end early.
    private static final String TAKE = "UPDATE coordkit_lock SET last_grant ="
            + " CASE WHEN holder = ? THEN last_grant ELSE GREATEST(last_grant + 1, {now} * 1000) END,"
            + " holder = ?, expires_at = {now} + ? WHERE name = ? AND (holder = ? OR expires_at < {now})";
    private static final String TAKE_NEW = "INSERT INTO coordkit_lock (name, holder, last_grant, expires_at)"
            + " VALUES (?, ?, {now} * 1000, {now} + ?)";
    private static final String FIND =
            "SELECT holder, last_grant, expires_at - {now} FROM coordkit_lock WHERE name = ?";
    private static final String RENEW = "UPDATE coordkit_lock SET expires_at = {now} + ?"
            + " WHERE name = ? AND holder = ? AND expires_at >= {now}";
    private static final String RELEASE =
            "UPDATE coordkit_lock SET holder = '', expires_at = 0 WHERE name = ? AND holder = ?";
    private static final String TAKEN =
            "SELECT name FROM coordkit_lock WHERE expires_at >= {now} AND name IN (<names>)";

    private final Jdbi jdbi;
    private final String place;
    private final String now;
    private final Runnable onClose;
    private final String client = ClientNames.next();
    private final AtomicLong requests = new AtomicLong();
    private final Set<RowRequest> waiters = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean polling = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor threads;

    private JdbcLockBackend(Jdbi jdbi, String place, String now, Runnable onClose) {
        this.jdbi = jdbi;
        this.place = place;
        this.now = now;
        this.onClose = onClose;
        this.threads = new ScheduledThreadPoolExecutor(THREADS, task -> {
            Thread thread = new Thread(task, "coordkit-lock-jdbc");
            thread.setDaemon(true);
            return thread;
        });
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Opens a backend for a database.
     *
     * @param place the name of the database in messages, for example {@code jdbc:mysql://db:3306/app}
     * @param onClose closes what was opened only for this backend
     * @throws ConfigurationException if the database is of another kind, may lose commits, or rejects the table
     * @throws BackendUnreachableException if the database does not answer
     */
    static JdbcLockBackend open(DataSource database, String place, Runnable onClose) {
        Jdbi jdbi = Jdbi.create(database);
        try {
            return jdbi.withHandle(handle -> {
                Connection connection = handle.getConnection();
                CommitDurability.require(connection);
                if (!connection.getAutoCommit()) {
                    throw new ConfigurationException("Database " + place + " must be used with auto-commit");
                }
                handle.execute(TABLE);
                return new JdbcLockBackend(
                        jdbi, place, DatabaseKind.of(connection).nowMillis(), onClose);
            });
        } catch (ConnectionException e) {
            throw new BackendUnreachableException("Database " + place + " does not answer: " + e.getMessage(), e);
        } catch (JdbiException | SQLException e) {
            throw new ConfigurationException(
                    "Database " + place + " refuses the table coordkit_lock: " + e.getMessage(), e);
        }
    }

    @Override
    public LockGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public Candidacy stand(String name, Duration ttl, Runnable wake) {
        return new RowRequest(name, Duration.ofMillis(ttl.toMillis()), wake);
    }

    /**
     * Renews all locks in one transaction, so that there is one commit. The fixed order of names prevents deadlocks.
     */
    @Override
    public List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
        List<RowRequest> ordered = due.stream()
                .map(RowRequest.class::cast)
                .sorted(Comparator.comparing((RowRequest each) -> each.name))
                .toList();
        CompletionStage<Set<Candidacy>> renewals = call(handle -> handle.inTransaction(transaction -> {
            Set<Candidacy> extended = new HashSet<>();
            for (RowRequest each : ordered) {
                if (execute(transaction, RENEW, each.ttl.toMillis(), bytes(each.name), each.id) == 1) {
                    extended.add(each);
                }
            }
            return extended;
        }));
        return due.stream()
                .map(each -> renewals.thenApply(extended -> ((RowRequest) each).renewal(extended.contains(each))))
                .toList();
    }

    /**
     * Running calls may end, and queued calls are dropped. No thread is interrupted, because that would close an H2.
     */
    @Override
    public void close() {
        threads.shutdown();
        onClose.run();
    }

    /** A request for a lock, whose ID is in the row while it holds the lock. Immutable, and equal only to itself. */
    private final class RowRequest implements Candidacy {
        private final String id = client + ":" + requests.incrementAndGet();
        private final String name;
        private final Duration ttl;
        private final Runnable wake;

        RowRequest(String name, Duration ttl, Runnable wake) {
            this.name = name;
            this.ttl = ttl;
            this.wake = wake;
        }

        @Override
        public CompletionStage<Answer> request() {
            return call(this::take).thenApply(answer -> {
                if (answer instanceof Answer.Pending) {
                    waiters.add(this);
                    pollLater();
                } else {
                    waiters.remove(this);
                }
                return answer;
            });
        }

        private Answer take(Handle handle) {
            execute(handle, TAKE, id, id, ttl.toMillis(), bytes(name), id);
            return find(handle).or(() -> insert(handle)).orElse(new Answer.Pending(POLL_INTERVAL));
        }

        private Optional<Answer> find(Handle handle) {
            return handle.select(FIND.replace("{now}", now), bytes(name))
                    .<Answer>map((row, context) -> row.getString(1).equals(id)
                            ? new Answer.Granted(row.getLong(2), ttl)
                            : new Answer.Pending(Duration.ofMillis(Math.max(1, row.getLong(3)))))
                    .findFirst();
        }

        private Optional<Answer> insert(Handle handle) {
            try {
                execute(handle, TAKE_NEW, bytes(name), id, ttl.toMillis());
            } catch (JdbiException e) {
                if (!SqlErrors.isDuplicateKey(e)) {
                    throw e;
                }
            }
            return find(handle);
        }

        Renewal renewal(boolean extended) {
            return extended
                    ? new Renewal.Extended(ttl)
                    : new Renewal.Gone("its row has expired, was deleted or has another holder");
        }

        @Override
        public CompletionStage<Void> abandon() {
            waiters.remove(this);
            return call(handle -> execute(handle, RELEASE, bytes(name), id)).thenApply(released -> null);
        }
    }

    private void pollLater() {
        if (polling.compareAndSet(false, true)) {
            long nanos = POLL_INTERVAL.toNanos();
            nanos += ThreadLocalRandom.current().nextLong(nanos / 2);
            var _ = threads.schedule(this::poll, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Wakes all waiters of free locks, because the database does not know which of them came first. */
    private void poll() {
        try {
            Set<String> names = waiters.stream().map(each -> each.name).collect(Collectors.toSet());
            Set<String> taken = names.isEmpty() ? Set.of() : run(handle -> taken(handle, names));
            waiters.stream().filter(each -> !taken.contains(each.name)).forEach(each -> each.wake.run());
        } catch (BackendUnreachableException unreachable) {
            // Each waiter notices the failure at its next request.
        } finally {
            polling.set(false);
            if (!waiters.isEmpty()) {
                pollLater();
            }
        }
    }

    private Set<String> taken(Handle handle, Set<String> names) {
        return handle.createQuery(TAKEN.replace("{now}", now))
                .bindList("names", names.stream().map(JdbcLockBackend::bytes).toList())
                .map((row, context) -> new String(row.getBytes(1), StandardCharsets.UTF_8))
                .set();
    }

    private <T> CompletionStage<T> call(Function<Handle, T> operation) {
        try {
            return CompletableFuture.supplyAsync(() -> run(operation), threads)
                    .orTimeout(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedStage(
                    new BackendUnreachableException("Locks on " + place + " are closed", e));
        }
    }

    /** Retries an operation that was rolled back because of another transaction. Such a rollback is not a failure. */
    private <T> T run(Function<Handle, T> operation) {
        for (int attempt = 1; true; attempt++) {
            try (Handle handle = jdbi.open()) {
                return operation.apply(handle);
            } catch (JdbiException e) {
                if (attempt == ATTEMPTS || !SqlErrors.isContention(e)) {
                    throw new BackendUnreachableException("Database " + place + " failed: " + e.getMessage(), e);
                }
            }
        }
    }

    private int execute(Handle handle, String sql, Object... arguments) {
        return handle.execute(sql.replace("{now}", now), arguments);
    }

    private static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
