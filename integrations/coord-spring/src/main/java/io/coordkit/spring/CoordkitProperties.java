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
 * @param ids settings of ID generators by tag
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
     * Settings of one ID generator.
     *
     * @param type The kind of generator
     * @param store The store that allocates ID segments
     * @param jdbcUrl Another name for store
     * @param mode With strict, IDs ascend in the whole process. striped is faster, but IDs ascend only within each
     *     thread
     * @param runway How far ahead IDs are prefetched, to survive an outage of the store
     * @param maxStep The maximum segment size
     * @param patience The caller's timeout for a new segment, when all prefetched IDs are used up
     * @param dailyDigits IDs consist of the date and a daily counter with this many digits
     * @param zone With daily-digits: the time zone in which a new day begins
     * @param step The minimum segment size
     * @param user The user name for the store, if its URI names none
     * @param password The password for the store, if its URI contains none
     * @param table SQL: the kind of table
     * @param databases SQL, required if store names several databases: the maximum number of databases that you will
     *     ever use
     * @param floor Redis: a second, durable store that records which IDs Redis may issue
     * @param reserve Redis: how many IDs are reserved in the floor store at once
     * @param client Redis: the client library for the connections
     * @param ca With TLS: the certificates to trust
     * @param workerStore The store from which each generator leases its own worker ID
     * @param workerUser The user name for the store, if its URI names none
     * @param workerPassword The password for the store, if its URI contains none
     * @param workerClient Redis: the client library for the connections
     * @param workerCa With TLS: the certificates to trust
     * @param worker A fixed worker ID. ordinal takes the number at the end of the pod's name in a Kubernetes
     *     StatefulSet
     * @param datacenter For a fixed worker and a layout with datacenters: the datacenter ID. worker is then the machine
     *     ID within that datacenter
     * @param layout How many bits of an ID hold the timestamp, the worker ID and the counter. 41/5/5/12 splits the
     *     worker ID into 5 bits for the datacenter and 5 for the machine. 28/22/13s counts time in seconds
     * @param epoch The instant from which the timestamps in IDs count
     * @param window How far ahead the worker store reserves timestamps for a generator
     * @param borrow How far timestamps may run ahead of the clock during a burst
     * @param horizon The generator fails at startup if the layout's timestamp bits would overflow within this time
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
     * @param user The user name for the store, if its URI names none
     * @param password The password for the store, if its URI contains none
     * @param maxConnections How many transactions of this coordinator may use the database at the same time
     * @param idleTimeout How long a connection may be idle before the server closes it
     * @param answerTimeout The timeout for a response from the database, after which the connection is closed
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
