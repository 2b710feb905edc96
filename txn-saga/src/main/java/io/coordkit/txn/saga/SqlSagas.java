package io.coordkit.txn.saga;

import io.coordkit.Coordkit;
import io.coordkit.config.internal.SagaSetting;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaEvent;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.internal.TxnNames;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Runs {@link Sagas} on PostgreSQL, MySQL, MariaDB or H2. The tables {@code coordkit_saga},
 * {@code coordkit_saga_claim}, {@code coordkit_saga_process} and {@code coordkit_saga_wait} are created if they do not
 * exist. If many sagas wait to be run, each process picks at random among the oldest ones.
 *
 * <pre>{@code
 * Sagas sagas = SqlSagas.builder(dataSource).participant("payments", endpoint).open().register(CHECKOUT);
 * }</pre>
 *
 * <p>{@link Coordkit#open} reads the same options from {@code coordkit.sagas}.
 */
public final class SqlSagas {
    private SqlSagas() {}

    /** Returns a builder for sagas in this database. Local steps write to it too. Coordkit never closes the source. */
    public static Builder builder(DataSource source) {
        return new Builder(source);
    }

    /** Collects the options. A method throws an {@link IllegalArgumentException} for a bad value. Not thread-safe. */
    public static final class Builder {

        private final DataSource source;
        private final Map<String, SagaEndpoint> participants = new LinkedHashMap<>();
        private Optional<String> schema = Optional.empty();
        private ServiceClaims.Service service = ServiceClaims.Service.UNNAMED;
        private CoordObserver observer = CoordObserver.NONE;
        private Duration lease = SagaSetting.LEASE.byDefault();
        private Duration pollInterval = SagaSetting.POLL_INTERVAL.byDefault();
        private Duration callTimeout = SagaSetting.CALL_TIMEOUT.byDefault();
        private Duration retention = SagaSetting.RETENTION.byDefault();
        private RetrySchedule retry = RetrySchedule.DEFAULTS.withWaits(
                SagaSetting.RETRY_FIRST.byDefault(), SagaSetting.RETRY_MAX.byDefault());
        private int maxAttempts = SagaSetting.MAX_ATTEMPTS.byDefault();
        private Optional<Integer> threads = Optional.empty();
        private Optional<ShareLimit> permits = Optional.empty();

        private Builder(DataSource source) {
            this.source = source;
        }

        Builder service(ServiceClaims.Service owner) {
            service = owner;
            return this;
        }

        /** Sets the schema of the tables. By default, it is that of the connections. */
        public Builder schema(String name) {
            schema = Optional.of(name);
            return this;
        }

        /** Adds the participant that remote steps call by this name. The caller closes the endpoint. */
        public Builder participant(String name, SagaEndpoint endpoint) {
            if (participants.putIfAbsent(TxnNames.participant(name), endpoint) != null) {
                throw new IllegalArgumentException("participant '" + name + "' was added twice");
            }
            return this;
        }

        /** Sets the observer that receives each {@link SagaEvent}. By default, there is none. */
        public Builder observer(CoordObserver events) {
            observer = events;
            return this;
        }

        /**
         * Sets how long other processes wait before they take over the sagas of this process if it dies: 1 s to 1 hour,
         * by default 15 s.
         */
        public Builder lease(Duration time) {
            lease = SagaSetting.LEASE.check(time);
            return this;
        }

        /**
         * Sets how often this process polls the database for sagas that it can continue, such as those of a dead
         * process: 10 ms to 1 hour, by default 1 s.
         */
        public Builder pollInterval(Duration time) {
            pollInterval = SagaSetting.POLL_INTERVAL.check(time);
            return this;
        }

        /** Sets how long a remote step waits for its participant: 1 ms to 1 hour, by default 5 s. */
        public Builder callTimeout(Duration time) {
            callTimeout = SagaSetting.CALL_TIMEOUT.check(time);
            return this;
        }

        /**
         * Sets how long a finished saga stays stored: 1 s to 10 years, by default 7 days. During this time, its ID
         * cannot start a new saga. If processes have different values, the shortest one applies.
         */
        public Builder retention(Duration time) {
            retention = SagaSetting.RETENTION.check(time);
            return this;
        }

        /** Sets the waits before a failed call is retried. By default, they double from 100 ms to 1 minute. */
        public Builder retry(RetrySchedule schedule) {
            retry = schedule;
            return this;
        }

        /** Sets after how many failures in a row a saga needs attention: 1 or more, by default 200. */
        public Builder maxAttempts(int attempts) {
            maxAttempts = SagaSetting.MAX_ATTEMPTS.check(attempts);
            return this;
        }

        /**
         * Sets how many local steps run at once: 1 to 1,000. Keep it well below the size of the pool. By default, up to
         * 8 run. There may be fewer, because all components of Coordkit share a limited number of the pool's
         * connections; see {@code docs/production/pools.md}.
         */
        public Builder threads(int count) {
            threads = Optional.of(SagaSetting.THREADS.check(count));
            return this;
        }

        /** Sets how many calls run at once for each participant and each external step: 1 to 1,000, by default 16. */
        public Builder permits(int count) {
            permits = Optional.of(ShareLimit.exactly(SagaSetting.PERMITS.check(count)));
            return this;
        }

        /**
         * Opens the object that runs sagas. No definitions are registered yet. Call {@link Sagas#register} next.
         *
         * @throws io.coordkit.ConfigurationException if the database or its tables are unsuitable
         * @throws io.coordkit.BackendUnreachableException if the database does not answer
         */
        public Sagas open() {
            return open(PartContext.alone(), () -> {});
        }

        Sagas open(PartContext context, Runnable afterClose) {
            SagaStore store = SagaStore.open(source, schema, context, true);
            ConnectionBudget budget = threads.isEmpty() ? store.executor().budget() : ConnectionBudget.NONE;
            int usual =
                    Math.min(SagaSetting.THREADS.byDefault(), budget.limits().usual());
            SagaOptions options = new SagaOptions(
                    Map.copyOf(participants),
                    lease,
                    pollInterval,
                    callTimeout,
                    retention,
                    retry,
                    maxAttempts,
                    budget,
                    threads.map(ShareLimit::exactly).orElseGet(() -> ShareLimit.withExtras(usual)),
                    permits.orElseGet(() -> ShareLimit.withExtras(SagaSetting.PERMITS.byDefault())),
                    permits.orElseGet(() ->
                            ShareLimit.growing(SagaSetting.PERMITS.byDefault(), store.executor()::connectionsInUse)),
                    context.framework());
            SagaEngine engine = new SagaEngine(store, options, observer);
            engine.start();
            return new StandardSagas(engine, new ServiceClaims(store.claims(), service, store.executor()), afterClose);
        }

        /**
         * Returns only the operations for operators. This runs no saga and creates no table.
         *
         * @throws io.coordkit.ConfigurationException if the tables do not exist
         * @throws io.coordkit.BackendUnreachableException if the database does not answer
         */
        public SagaAdmin openAdmin() {
            return new SqlSagaAdmin(
                    SagaStore.open(source, schema, PartContext.alone(), false),
                    Map.of(),
                    new SagaReports(observer)::changed);
        }
    }
}
