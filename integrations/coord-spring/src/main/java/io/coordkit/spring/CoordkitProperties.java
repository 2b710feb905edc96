package io.coordkit.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The properties that begin with {@code coordkit.}. The page {@code docs/reference/settings.md} describes all of them.
 * These records contain only some of the properties, because adding a component to a record would break code that uses
 * it. Their {@code toString} methods hide passwords and secrets.
 *
 * @param locks settings of locks
 * @param ids settings of id generators by tag
 * @param tcc settings of Try-Confirm-Cancel transactions
 * @param twoPhase settings of two-phase commit
 */
@ConfigurationProperties("coordkit")
public record CoordkitProperties(
        @Nullable Locks locks,
        @Nullable Map<String, Ids> ids,
        @Nullable Tcc tcc,
        @Nullable TwoPhase twoPhase) {

    /** Settings of locks. */
    public record Locks(
            @Nullable String uri,
            @Nullable Duration ttl,
            @Nullable Long handOvers,
            @Nullable Boolean fair,
            @Nullable Boolean lazy,
            @Nullable List<String> require,
            @Nullable String ca,
            @Nullable String keystore,
            @Nullable String keystorePassword,
            @Nullable String sentinelUser,
            @Nullable String sentinelPassword,
            @Nullable String client,
            @Nullable Boolean evictionAllowed,
            @Nullable Duration maxTtl,
            @Nullable Duration nodeTimeout,
            @Nullable String user,
            @Nullable String password,
            @Nullable String eraFile) {
        @Override
        public String toString() {
            return PropertyText.of(this);
        }
    }

    /**
     * Settings of one id generator.
     *
     * @param type The kind of generator
     * @param store The store that allocates ranges of ids
     * @param jdbcUrl Another name for store
     * @param mode With strict, ids ascend in the whole process. striped is faster, but ids ascend only within
     *     each thread
     * @param runway How far ahead ids are fetched
     * @param maxStep The largest number of ids to fetch at once
     * @param patience If all fetched ids are used up: how long a caller waits for new ones before it gets an
     *     exception
     * @param dailyDigits Ids start again each day
     * @param zone With daily-digits: the time zone in which a new day begins
     * @param step The smallest number of ids to fetch at once
     * @param user The user at the store
     * @param password The password at the store
     * @param table SQL: the kind of table
     * @param databases SQL, required if store names several databases: the largest number of databases that you
     *     will ever use
     * @param floor Redis: a second, durable store that records which ids Redis may issue
     * @param reserve Redis: how many ids are reserved in the floor store at once
     * @param client Redis: the client library for the connections
     * @param ca With TLS: the certificates to trust
     * @param workerStore The store from which each generator leases its own worker number
     * @param workerUser The user at the store
     * @param workerPassword The password at the store
     * @param workerClient Redis: the client library for the connections
     * @param workerCa With TLS: the certificates to trust
     * @param worker A fixed worker number. ordinal takes the number at the end of the pod's name in a
     *     Kubernetes StatefulSet
     * @param datacenter For a fixed worker and a layout with datacenters: the number of the datacenter. worker
     *     is then the number of the machine in that datacenter
     * @param layout How many bits of an id hold the time, the worker number and the counter. 41/5/5/12 splits
     *     the worker number into 5 bits for the datacenter and 5 for the machine. 28/22/13s counts time in
     *     seconds
     * @param epoch Ids contain the time that has passed since this instant
     * @param window How far ahead the worker store reserves times for a generator
     * @param borrow How far the time in ids may be ahead of the clock if many ids are needed at once
     * @param horizon Each layout has new ids only for a limited time after the epoch
     */
    public record Ids(
            @Nullable String type,
            @Nullable String store,
            @Nullable String jdbcUrl,
            @Nullable String mode,
            @Nullable Duration runway,
            @Nullable Long maxStep,
            @Nullable Duration patience,
            @Nullable Long dailyDigits,
            @Nullable String zone,
            @Nullable Long step,
            @Nullable String user,
            @Nullable String password,
            @Nullable String table,
            @Nullable Long databases,
            @Nullable String floor,
            @Nullable Long reserve,
            @Nullable String client,
            @Nullable String ca,
            @Nullable String workerStore,
            @Nullable String workerUser,
            @Nullable String workerPassword,
            @Nullable String workerClient,
            @Nullable String workerCa,
            @Nullable String worker,
            @Nullable Long datacenter,
            @Nullable String layout,
            @Nullable String epoch,
            @Nullable Duration window,
            @Nullable Duration borrow,
            @Nullable Duration horizon) {
        @Override
        public String toString() {
            return PropertyText.of(this);
        }
    }

    /** Settings of Try-Confirm-Cancel transactions. */
    public record Tcc(
            @Nullable String log,
            @Nullable String jdbcUrl,
            @Nullable String user,
            @Nullable String password,
            @Nullable String home,
            @Nullable String name,
            @Nullable Duration lease,
            @Nullable Duration retention,
            @Nullable Duration callTimeout,
            @Nullable Duration logTimeout,
            @Nullable Duration retryFirst,
            @Nullable Duration retryMax,
            @Nullable Long maxAttempts,
            @Nullable Long permits,
            @Nullable String replaces,
            @Nullable Map<String, String> participants,
            @Nullable Endpoints endpoints) {
        @Override
        public String toString() {
            return PropertyText.of(this);
        }
    }

    /** Settings of two-phase commit. */
    public record TwoPhase(
            @Nullable String log,
            @Nullable String jdbcUrl,
            @Nullable String user,
            @Nullable String password,
            @Nullable String home,
            @Nullable String name,
            @Nullable Duration lease,
            @Nullable Duration retention,
            @Nullable Duration callTimeout,
            @Nullable Duration logTimeout,
            @Nullable Duration retryFirst,
            @Nullable Duration retryMax,
            @Nullable Long maxAttempts,
            @Nullable Long permits,
            @Nullable String replaces,
            @Nullable Map<String, String> participants,
            @Nullable Endpoints endpoints,
            @Nullable Duration scanEvery,
            @Nullable Boolean onePhase,
            @Nullable Map<String, Database> databases) {
        @Override
        public String toString() {
            return PropertyText.of(this);
        }
    }

    /** How a coordinator connects to its remote participants. */
    public record Endpoints(
            @Nullable String secret,
            @Nullable String ca,
            @Nullable String certificate,
            @Nullable String key) {
        @Override
        public String toString() {
            return PropertyText.of(this);
        }
    }

    /**
     * A database that transactions write to.
     *
     * @param jdbcUrl A database that transactions write to
     * @param user The user at the store
     * @param password The password at the store
     * @param maxConnections How many transactions of this coordinator may use the database at the same time
     * @param idleTimeout How long a connection may be without a statement before the server ends it
     * @param answerTimeout How long to wait for an answer of the database before the connection is closed
     */
    public record Database(
            @Nullable String jdbcUrl,
            @Nullable String user,
            @Nullable String password,
            @Nullable Long maxConnections,
            @Nullable Duration idleTimeout,
            @Nullable Duration answerTimeout) {
        @Override
        public String toString() {
            return PropertyText.of(this);
        }
    }
}
