package io.coordkit;

import io.coordkit.id.IdGenerator;
import io.coordkit.internal.OpenParts;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.assembly.Assembly;
import io.coordkit.internal.assembly.PartKey;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.internal.TransportProvider;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * The entry point to an application's distributed locks, distributed IDs, distributed transactions, sagas and
 * transactional outbox. Each of these features is a component of the {@code Coordkit} instance. Most applications
 * create the instance with {@link #on}, on their own database. {@link #open} creates it from settings alone, and
 * {@link #builder} from objects that you have already opened.
 *
 * <p>{@link #close} closes everything that the instance has opened. It never closes a data source, a client or an
 * object that was passed to the builder.
 *
 * <p>An instance from {@link #on} offers all components, even those that you have not configured. Such a component
 * opens lazily, at its first use. For example, the first call of {@link #locks} opens the lock client. That call can
 * throw the same exceptions as {@link CoordkitSetup#open}. After such a failure, the next call tries again.
 * Thread-safe.
 */
public final class Coordkit implements AutoCloseable, OpenParts {
    private final Assembly parts;
    private final Supplier<Optional<TransportProvider.Served>> served;

    Coordkit(Assembly parts) {
        this(parts, parts::forOwnServer);
    }

    private Coordkit(Assembly parts, Supplier<Optional<TransportProvider.Served>> served) {
        this.parts = parts;
        this.served = served;
    }

    /**
     * Starts the configuration of an instance that keeps its locks, IDs, transactions, sagas and messages in the
     * application's own database. Finish it with {@link CoordkitSetup#open}.
     *
     * @param database a pool for PostgreSQL, MySQL, MariaDB or H2. The caller closes it, after the {@code Coordkit}
     *     instance
     */
    public static CoordkitSetup on(DataSource database) {
        return new CoordkitSetup(database);
    }

    /**
     * Opens the locks, ID generators and transaction coordinators that are configured, without an observer. See
     * {@link #open(CoordkitConfig, CoordObserver)}.
     */
    public static Coordkit open(CoordkitConfig config) {
        return open(config, CoordObserver.NONE);
    }

    /**
     * Opens the locks, ID generators and transaction coordinators that are configured. {@link java.util.ServiceLoader}
     * finds their modules on the class path. If one of them cannot be opened, those that are already open are closed
     * again.
     *
     * @param observer receives the events of these locks, generators and coordinators
     * @throws ConfigurationException if a property is missing, unknown or malformed, or a required module is not on the
     *     class path
     * @throws BackendUnreachableException if a store does not answer
     * @throws io.coordkit.id.IdUnavailableException if an ID generator cannot start, for example because all worker IDs
     *     are taken
     */
    public static Coordkit open(CoordkitConfig config, CoordObserver observer) {
        ServiceBuilder service = config.addTo(new ServiceBuilder(null)).observer(observer);
        Assembly parts = new Assembly(service.build(), Map.of());
        parts.start();
        return new Coordkit(parts);
    }

    /**
     * Returns a builder for locks, ID generators and transaction coordinators that the caller has opened. The caller
     * also closes them.
     */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the lock client.
     *
     * @throws IllegalStateException if no locks were configured
     */
    public LockClient locks() {
        return part(PartKey.LOCKS, "No locks configured", "Set coordkit.locks.uri");
    }

    /** Only the starter, {@link #open} and {@link #builder} create instances that lack a component. */
    private <T extends AutoCloseable> T part(PartKey<T> key, String missing, String remedy) {
        return parts.part(key).orElseThrow(() -> missing(missing, remedy));
    }

    private static IllegalStateException missing(String problem, String remedy) {
        return new IllegalStateException(
                problem + ". " + remedy + ". A kit from Coordkit.on(dataSource) needs no such setting");
    }

    /**
     * Returns the ID generator for a sequence name ({@code tag}).
     *
     * @throws IllegalStateException if no generator was configured for the sequence name
     */
    public IdGenerator ids(String tag) {
        return parts.part(PartKey.ids(tag))
                .orElseThrow(() -> missing(
                        "No ids configured for tag '" + LogText.excerpt(tag) + "', only for " + idTags(),
                        "Set coordkit.ids." + tag + ".type and the store of that tag"));
    }

    /** Returns the sequence names that have an open ID generator, in alphabetical order. */
    public List<String> idTags() {
        return parts.openParts().stream()
                .filter(IdGenerator.class::isInstance)
                .map(generator -> ((IdGenerator) generator).tag())
                .sorted()
                .toList();
    }

    /**
     * Returns the coordinator for TCC transactions (try, confirm, cancel).
     *
     * @throws IllegalStateException if no TCC coordinator was configured
     */
    public Tcc tcc() {
        return part(PartKey.TCC, "No TCC configured", "Add the module txn-tcc, and set coordkit.tcc.log");
    }

    /**
     * Returns the coordinator for two-phase commit.
     *
     * @throws IllegalStateException if no such coordinator was configured
     */
    public TwoPhase twoPhase() {
        return part(
                PartKey.TWO_PHASE,
                "No two-phase commit configured",
                "Add the module txn-2pc, and set coordkit.two-phase.log");
    }

    /**
     * Returns the outbox, for messages that are sent after a commit.
     *
     * @throws IllegalStateException if no outbox was configured
     */
    public Outbox outbox() {
        return part(
                PartKey.OUTBOX,
                "No outbox or inbox configured",
                "Add the module txn-outbox, and set coordkit.outbox.database");
    }

    /**
     * Returns the inbox of a receiver, in the database of the outbox. See {@link Outbox#inbox}.
     *
     * @throws IllegalStateException if no outbox was configured
     */
    public Inbox inbox(String receiver) {
        return outbox().inbox(receiver);
    }

    /**
     * Returns the object that starts and finds sagas. Declare your definitions by {@link CoordkitSetup#saga}.
     *
     * @throws IllegalStateException if no sagas were configured
     */
    public Sagas sagas() {
        return part(PartKey.SAGAS, "No sagas configured", "Add the module txn-saga, and set coordkit.sagas.database");
    }

    /**
     * Returns the port on which this instance {@linkplain CoordkitSetup#listen listens}.
     *
     * @throws IllegalStateException if it has no server
     */
    public int port() {
        return parts.port()
                .orElseThrow(() -> new IllegalStateException(
                        "This Coordkit has no server: open it with Coordkit.on(...).listen(...)"));
    }

    /**
     * Waits until all background work is done: sagas, messages, and retries of confirms and cancels. For example, a
     * test places an order, calls this method, and then checks that the mail was sent. The method also waits for
     * follow-up work, such as a message that a saga sends. A saga that waits for a signal or for a later time counts as
     * idle.
     *
     * <p>The method polls the tables of the components that this instance has opened. So it also waits for other
     * processes that use these tables, but not for work in the databases of other services. Use it only in tests and
     * short programs, because a busy service is never idle.
     *
     * @throws io.coordkit.txn.TxnException if work is still open after the limit. The message lists that work, with the
     *     last errors
     */
    public void awaitIdle(Duration limit) throws InterruptedException {
        UnfinishedWork.await(parts::openParts, limit);
    }

    /** Internal: lets the console find the open components. Applications should not call this method. */
    @Override
    public List<Object> openParts() {
        return parts.openParts();
    }

    /** Internal: lets the console show the stores. Applications should not call this method. */
    @Override
    public List<StoreUse> openStores() {
        return parts.stores();
    }

    /** Internal: lets the console show the name. Applications should not call this method. */
    @Override
    public Optional<String> serviceName() {
        return parts.serviceName();
    }

    /** Internal: tells {@code GrpcServices} what this instance serves. Applications should not call this method. */
    public TransportProvider.Served forOwnServer() {
        return served.get()
                .orElseThrow(() -> new IllegalStateException(
                        "This Coordkit has no services for your server: open it with Coordkit.on(...).useOwnServer()"));
    }

    /**
     * Closes everything that the instance has opened. Deliveries, steps and calls from other services may still be
     * running. They first get 5 s to end, and can use the whole instance during that time. Unfinished work resumes at
     * the next startup, or in another process. Returns within 15 s, even if a store does not answer. Its components
     * then continue to close in the background. A lock whose holder still works is not freed; see
     * {@link LockClient#close}. Idempotent.
     */
    @Override
    public void close() {
        parts.close();
    }

    /** Collects the locks, ID generators and transaction coordinators of a {@link Coordkit}. Not thread-safe. */
    public static final class Builder {
        private final Map<PartKey<?>, AutoCloseable> given = new LinkedHashMap<>();
        private final EnumSet<LockGuarantee> required = EnumSet.noneOf(LockGuarantee.class);
        private Supplier<Optional<TransportProvider.Served>> served = Optional::empty;

        private Builder() {}

        /** Sets the lock client. */
        public Builder locks(LockClient client) {
            given.put(PartKey.LOCKS, client);
            return this;
        }

        /** Requires guarantees from the lock client. {@link #build} fails if one of them is missing. */
        public Builder requireLocks(LockGuarantee... guarantees) {
            for (LockGuarantee guarantee : guarantees) {
                required.add(guarantee);
            }
            return this;
        }

        /**
         * Adds an ID generator. Get it with {@link Coordkit#ids}, by the generator's sequence name.
         *
         * @throws ConfigurationException if the sequence name already has a generator
         */
        public Builder ids(IdGenerator generator) {
            if (given.putIfAbsent(PartKey.ids(generator.tag()), generator) != null) {
                throw new ConfigurationException("Two id generators for tag '" + generator.tag() + "'");
            }
            return this;
        }

        /** Sets the coordinator for TCC transactions (try, confirm, cancel). */
        public Builder tcc(Tcc coordinator) {
            given.put(PartKey.TCC, coordinator);
            return this;
        }

        /** Sets the coordinator for two-phase commit. */
        public Builder twoPhase(TwoPhase coordinator) {
            given.put(PartKey.TWO_PHASE, coordinator);
            return this;
        }

        /** Sets the object that {@link Coordkit#sagas} returns. */
        public Builder sagas(Sagas running) {
            given.put(PartKey.SAGAS, running);
            return this;
        }

        /** Sets the outbox. {@link Coordkit#inbox} gets its inboxes from this outbox too. */
        public Builder outbox(Outbox messages) {
            given.put(PartKey.OUTBOX, messages);
            return this;
        }

        /** {@code BuilderAccess} calls this method by its name. */
        void serve(Supplier<TransportProvider.Served> endpoints) {
            served = () -> Optional.of(endpoints.get());
        }

        /**
         * Returns a {@link Coordkit} with these objects.
         *
         * @throws ConfigurationException if {@link #requireLocks} was called, and the lock client is missing or lacks
         *     one of these guarantees
         */
        public Coordkit build() {
            if (!required.isEmpty()) {
                if (!(given.get(PartKey.LOCKS) instanceof LockClient locks)) {
                    throw new ConfigurationException("Locks must guarantee " + required + ", but there are no locks");
                }
                locks.guarantees().require(required);
            }

            given.values().removeIf(Objects::isNull);
            return new Coordkit(new Assembly(new ServiceBuilder(null).build(), given), served);
        }
    }
}
