package io.coordkit.config.internal;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The settings of lock stores. Other components share those for connections. */
public final class StoreSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.locks.");

    public static final Setting<String> CA =
            TABLE.text("ca", "file").unset("those of Java").range("PEM").help("With TLS: the certificates to trust");
    public static final Setting<String> KEYSTORE = TABLE.text("keystore", "file")
            .range("PKCS#12 or JKS; for ZooKeeper `.p12`, `.jks` or `.pem`")
            .help("With TLS: the client's certificate and key. Redis requires them unless `tls-auth-clients` is"
                    + " `no`, and ZooKeeper unless `ssl.clientAuth` is `none`.");
    public static final Setting<String> KEYSTORE_PASSWORD =
            TABLE.text("keystore-password").help("The password of the `keystore` file");
    public static final Setting<String> SENTINEL_USER =
            TABLE.text("sentinel-user").help("Redis: the Sentinel user name");
    public static final Setting<String> SENTINEL_PASSWORD =
            TABLE.text("sentinel-password").help("Redis: the Sentinel password");
    public static final Setting<String> SENTINEL_PASSWORD_FILE = TABLE.text("sentinel-password-file", "file")
            .help("Redis: a file with the Sentinel password, which is read for each new connection");
    public static final Setting<String> CLIENT = TABLE.text("client", "name")
            .unset("`redisson` if present, else `lettuce`")
            .range("`redisson`, `lettuce`")
            .help("Redis: the client library for the connections, also for Redlock");
    public static final Setting<Boolean> EVICTION_ALLOWED = TABLE.flag("eviction-allowed", false)
            .help("Redis: accept a server that may evict locks. An evicted lock can have two holders until the"
                    + " first one's next renewal.");
    public static final Setting<Integer> REPLICA_ACKS = TABLE.numberOr("connected", "replica-acks")
            .byDefault(0)
            .help("Redis: how many replicas must [acknowledge](lock-stores.md#replica-acknowledgement) each"
                    + " acquisition, lease and renewal, so that a failover keeps the lock. Set it in all processes.");
    public static final Setting<Duration> GRACE_PERIOD = TABLE.duration("grace-period", "5s", "0s", "1m")
            .help(
                    "Redis: how long no lock is granted after a [restart or failover](lock-stores.md#restarts-and-failovers),"
                            + " so that holders can reclaim theirs. With `0s`, a lock can then have two holders. Set it in all"
                            + " processes.");
    public static final Setting<Duration> MAX_TTL = TABLE.duration("max-ttl", "30s", "100ms", "1d")
            .help("Redlock: the longest `ttl` or lease. Set the same value for all clients. A restarted server"
                    + " grants no locks for this time.");
    public static final Setting<Duration> NODE_TIMEOUT = TABLE.duration("node-timeout", "500ms", "10ms", null)
            .range("`10ms` to a quarter of `max-ttl`, and at most half of `ttl`")
            .help("Redlock: the timeout for each Redis server");
    public static final Setting<String> USER =
            TABLE.text("user").help("The user name for the store, if its URI names none");
    public static final Setting<String> PASSWORD =
            TABLE.text("password").help("The password for the store, if its URI contains none");
    public static final Setting<String> PASSWORD_FILE = TABLE.text("password-file", "file")
            .help("A file with the password, which is [read for each new"
                    + " connection](../production/stores.md#password-rotation)");
    public static final Setting<String> KEY_PREFIX = TABLE.text("key-prefix")
            .unset("`coordkit.key-prefix`")
            .help("Redis, Redlock, etcd and ZooKeeper: the [prefix](../production/stores.md#sharing-a-store) of"
                    + " the keys");
    public static final Setting<String> SCHEMA = TABLE.text("schema")
            .unset("`coordkit.schema`")
            .range("an existing schema")
            .help("SQL: the schema of this component's tables; on MySQL and MariaDB, their database");
    public static final Setting<String> ERA_FILE = TABLE.text("era-file", "file")
            .help("Memory: a file that counts the process's startups, so that fencing tokens keep increasing after a"
                    + " restart. Its directory must exist.");

    static final List<Setting<?>> OF_DATABASES = List.of(USER, PASSWORD, PASSWORD_FILE, SCHEMA);
    public static final List<Setting<?>> OF_TLS = List.of(CA, KEYSTORE, KEYSTORE_PASSWORD);
    static final List<Setting<?>> OF_REDIS =
            List.of(KEY_PREFIX, SENTINEL_USER, SENTINEL_PASSWORD, SENTINEL_PASSWORD_FILE, CLIENT);
    static final List<Setting<?>> OF_ALL =
            Stream.of(OF_DATABASES, OF_TLS, OF_REDIS).flatMap(List::stream).toList();

    private StoreSetting() {}
}
