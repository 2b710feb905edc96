package io.coordkit.txn.outbox;

import io.coordkit.config.internal.OutboxSetting;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.jdbc.internal.notify.Hints;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.outbox.OutboxEvent;
import io.coordkit.outbox.internal.RemoteDestination;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Opens an {@link Outbox} in PostgreSQL, MySQL, MariaDB or H2. Use the database that contains the application's own
 * data. Each destination uses one connection at a time, and more only to read messages above 4 KiB.
 *
 * <p>The tables {@code coordkit_outbox}, {@code coordkit_outbox_key}, {@code coordkit_outbox_skipped},
 * {@code coordkit_outbox_claim} and {@code coordkit_inbox} are created unless they exist.
 * Their scripts are resources in this package.
 *
 * <p>{@link io.coordkit.Coordkit#open} reads the same options from {@code coordkit.outbox}.
 */
public final class SqlOutbox {
    static final String DATABASE = "The database of the outbox";

    private SqlOutbox() {}

    /** Returns a builder for an outbox in this database. The outbox never closes the data source. */
    public static Builder builder(DataSource source) {
        return new Builder(source);
    }

    /**
     * Collects the settings of an outbox. Each method throws an {@link IllegalArgumentException} for a value outside of
     * its range. Not thread-safe.
     */
    public static final class Builder {
        private static final int USUAL_THREADS = OutboxSetting.CONCURRENCY.byDefault();
        private static final int ASYNC_THREADS = 3;

        private final DataSource source;
        private Optional<String> schema = Optional.empty();
        private ServiceClaims.Service service = ServiceClaims.Service.UNNAMED;
        private CoordObserver observer = CoordObserver.NONE;
        private Duration pollInterval = OutboxSetting.POLL_INTERVAL.byDefault();
        private Duration lease = OutboxSetting.LEASE.byDefault();
        private Duration callTimeout = OutboxSetting.CALL_TIMEOUT.byDefault();
        private Duration retryFirst = OutboxSetting.RETRY_FIRST.byDefault();
        private Duration retryMax = OutboxSetting.RETRY_MAX.byDefault();
        private Duration inboxRetention = OutboxSetting.INBOX_RETENTION.byDefault();
        private Optional<ShareLimit> concurrency = Optional.empty();

        private Builder(DataSource source) {
            this.source = source;
        }

        Builder service(ServiceClaims.Service owner) {
            service = owner;
            return this;
        }

        /** Sets the schema of the tables. By default, they are where a connection of the data source finds them. */
        public Builder schema(String name) {
            schema = Optional.of(name);
            return this;
        }

        /** Sets the receiver of the {@link OutboxEvent}s. By default, there is none. */
        public Builder observer(CoordObserver events) {
            observer = events;
            return this;
        }

        /**
         * Sets how often the outbox polls its table for the messages of each destination: 10 ms to 1 day, by default
         * 500 ms.
         */
        public Builder pollInterval(Duration interval) {
            pollInterval = OutboxSetting.POLL_INTERVAL.check(interval);
            return this;
        }

        /**
         * Sets how long a process's claim on a message lasts: 1 s to 1 day, by default 30 s. A process claims messages
         * before it delivers them, and renews the claims while it runs. If it dies, other processes deliver these
         * messages after this time.
         */
        public Builder lease(Duration time) {
            lease = OutboxSetting.LEASE.check(time);
            return this;
        }

        /**
         * Sets when a delivery is interrupted and counts as failed: 10 ms to 1 day, by default 30 s. Each retry after
         * a timeout gets twice the time, up to eight times this limit.
         *
         * <p>For an {@link AsyncDestination}, the outbox only logs a warning at this time. It gives up the attempt
         * after eight times the longer of this limit and the {@link #lease}.
         */
        public Builder callTimeout(Duration limit) {
            callTimeout = OutboxSetting.CALL_TIMEOUT.check(limit);
            return this;
        }

        /** Sets the wait after the first failure, which then doubles: 10 ms to 1 day, by default 1 s. */
        public Builder retryFirst(Duration wait) {
            retryFirst = OutboxSetting.RETRY_FIRST.check(wait);
            return this;
        }

        /** Sets the longest wait between attempts: 10 ms to 1 day, by default 1 minute. Up to half of a wait is random. */
        public Builder retryMax(Duration wait) {
            retryMax = OutboxSetting.RETRY_MAX.check(wait);
            return this;
        }

        /**
         * Limits how many calls this process makes to each destination at the same time: 1 to 256. A call of an
         * {@link AsyncDestination} counts until its future completes.
         *
         * <p>New messages and retries of failed ones must not block each other. So with a limit of 3 or more, each of
         * the two groups leaves an eighth of the calls to the other, and at least one. For example, with a limit of 8,
         * at most 7 calls are retries. With a limit of 2, only one is.
         *
         * <p>Without this setting, a destination usually gets up to 8 calls at once. A destination in this process may
         * get fewer, because it shares the pool's connections with the other components of Coordkit. An
         * {@link AsyncDestination} gets 3 threads, and thousands of its futures can be open.
         *
         * <p>The default of 8 grows while calls hang, up to 128 first attempts and 128 retries. A call hangs if it
         * takes more than 1.25 s, and three times as long as recent deliveries. But a destination in this process may
         * hang on a locked row, and more calls would then use up the pool. So it gets more threads only while its
         * hanging calls outnumber the pool's connections in use.
         */
        public Builder concurrency(int calls) {
            concurrency = Optional.of(ShareLimit.exactly(OutboxSetting.CONCURRENCY.check(calls)));
            return this;
        }

        /** Sets how long inboxes remember an ID: 1 s to 36,500 days, by default 7 days. */
        public Builder inboxRetention(Duration time) {
            inboxRetention = OutboxSetting.INBOX_RETENTION.check(time);
            return this;
        }

        /**
         * Opens the outbox. It delivers nothing until {@link Outbox#deliverTo} is called.
         *
         * @throws io.coordkit.ConfigurationException if the database or a table is unsuitable
         * @throws io.coordkit.BackendUnreachableException if the database does not answer
         */
        public Outbox open() {
            return open(PartContext.alone(), () -> {});
        }

        Outbox open(PartContext context, Runnable afterClose) {
            ApplicationFramework framework = context.framework();
            SqlClient client = new SqlClient(source, DATABASE, context);
            record Started(OutboxTables tables, Hints hints) {}
            Started started = client.start(schema, (session, found) -> {
                OutboxTables ensured = OutboxTables.ensure(session, found);
                MessageSequence.require(session, ensured);
                return new Started(ensured, Hints.open(client, session, ensured.messages()));
            });
            OutboxTables tables = started.tables();
            SqlExecutor executor = client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE);
            Optional<ShareLimit> chosen = concurrency;
            SenderParts parts = new SenderParts(
                    new MessageClaims(executor, OutboxSql.of(tables), lease),
                    framework,
                    client.hook(),
                    WorkGate.forStartedWork("The outbox"),
                    client.threads(),
                    observer.guarded(),
                    pollInterval,
                    lease,
                    new DeliveryTimeouts(callTimeout),
                    Backoff.forFailures(retryFirst, retryMax),
                    destination -> chosen.orElseGet(() -> defaultConcurrency(destination, executor)),
                    chosen.isPresent(),
                    chosen.isEmpty() ? executor.budget() : ConnectionBudget.NONE,
                    new CrashSuspects());
            UserCodeRunner work = new UserCodeRunner(client, framework);
            OutboxTransactions transactions = new OutboxTransactions(work, tables.dialect());
            ServiceClaims claims = new ServiceClaims(tables.claims(), service, executor);
            OpenOutbox outbox = new OpenOutbox(
                    tables, executor, parts, claims, transactions, started.hints(), inboxRetention, () -> {
                        work.release();
                        executor.release();
                        afterClose.run();
                    });
            executor.reserve();
            work.reserve();
            outbox.start();
            return outbox;
        }

        /** A function may wait for a locked row, and must not take all connections of the application then. */
        private static ShareLimit defaultConcurrency(Destination destination, SqlExecutor executor) {
            if (destination instanceof AsyncDestination) {
                return ShareLimit.exactly(ASYNC_THREADS);
            }
            if (destination instanceof RemoteDestination) {
                return ShareLimit.growing(USUAL_THREADS, () -> 0);
            }
            int connections = executor.budget().limits().usual();
            return ShareLimit.growing(Math.min(USUAL_THREADS, connections), executor::connectionsInUse);
        }

        /**
         * Opens only the operators' view, for tools. It creates no table, delivers nothing, and need not be closed. Of
         * the settings, only the schema applies.
         *
         * @throws io.coordkit.ConfigurationException if the database has no outbox
         * @throws io.coordkit.BackendUnreachableException if the database does not answer
         */
        public OutboxAdmin openAdmin() {
            SqlClient client = new SqlClient(source, DATABASE);
            OutboxTables tables = client.inspect(schema, OutboxTables::ensure);
            return new SqlOutboxAdmin(
                    client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE), tables, () -> {});
        }
    }
}
