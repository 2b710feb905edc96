package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Whether the commits of a MySQL or MariaDB primary wait for a replica. Only then does a failover keep them. Reading
 * this needs no privilege, but MySQL shows asynchronous replicas only to an account with {@code PROCESS}. Immutable.
 */
public final class MySqlReplication {
    /** The section of the manual with the recipe. */
    public static final String RECIPE = "docs/production/databases.md#semi-synchronous-replication";

    /** MariaDB, and MySQL's older plugin, have {@code master} in place of {@code source}. */
    private static final String PREFIX = "rpl_semi_sync_source_";

    private static final String OLDER_PREFIX = "rpl_semi_sync_master_";
    private static final String CONNECTED = "slaves_connected";
    private static final String GROUP = "group_replication_group_name";

    private final Map<String, String> values;
    private final boolean showsReplicas;

    private MySqlReplication(Map<String, String> values, boolean showsReplicas) {
        this.values = values;
        this.showsReplicas = showsReplicas;
    }

    public static MySqlReplication read(Statements sql) throws SQLException {
        Map<String, String> values = new HashMap<>(
                MySqlDialect.show(sql, "GLOBAL STATUS", names(Stream.of("status", "clients"), CONNECTED)));
        values.putAll(MySqlDialect.show(
                sql,
                "GLOBAL VARIABLES",
                names(
                        Stream.of("enabled", "timeout", "wait_point", "wait_no_replica", "wait_no_slave"),
                        "log_bin",
                        "wsrep_on",
                        GROUP)));
        long replicas = values.containsKey(CONNECTED)
                ? Long.parseLong(values.get(CONNECTED))
                : sql.one(
                        row -> row.getLong(1),
                        "SELECT COUNT(*) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'");
        return new MySqlReplication(values, replicas > 0);
    }

    private static String[] names(Stream<String> ofSemiSync, String... others) {
        return Stream.concat(ofSemiSync.flatMap(end -> Stream.of(PREFIX + end, OLDER_PREFIX + end)), Stream.of(others))
                .toArray(String[]::new);
    }

    /** A hardened server, a proxy or an SQL filter may reject the questions. That must not fail the startup. */
    static Optional<MySqlReplication> ifReadable(Statements sql) throws SQLException {
        try {
            return Optional.of(read(sql));
        } catch (SQLException | RuntimeException e) { // wrappers throw anything
            if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION) {
                throw e;
            }
            LoggerFactory.getLogger(MySqlReplication.class).debug("The state of the replication cannot be read", e);
            return Optional.empty();
        }
    }

    /** Whether a failover would promote a replica. It would not without a binary log, or in a cluster. */
    public boolean mayFailOver() {
        return isOn(values.get("log_bin"))
                && !isOn(values.get("wsrep_on"))
                && values.getOrDefault(GROUP, "").matches("|null");
    }

    /** Whether the account would see no asynchronous replica without the privilege {@code PROCESS}. */
    public boolean mayHideReplicas() {
        return !values.containsKey(CONNECTED);
    }

    /** Whether semi-synchronous replication is configured, even if it has timed out. */
    public boolean isSemiSynchronous() {
        return isOn(semiSync("enabled"));
    }

    /** Returns a warning with its remedy, if no replica acknowledges the commits now although there should be one. */
    public Optional<String> risk(String database) {
        String loss = ". A failover may lose acknowledged commits, and with them locks, transaction decisions or IDs. ";
        if (!mayFailOver()) {
            return Optional.empty();
        }
        if (isSemiSynchronous() && !isOn(semiSync("status"))) {
            return Optional.of("Database " + database + " has fallen back from semi-synchronous to asynchronous"
                    + " replication, because no replica has answered in time" + loss
                    + "Connect a semi-synchronous replica, and raise " + name("timeout") + ". See " + RECIPE);
        }
        if (isSemiSynchronous() && semiSync("clients").equals("0") && !showsReplicas) {
            return Optional.of("Database " + database + " has no semi-synchronous replica, so each commit waits until "
                    + name("timeout") + " is over. Connect a replica. See " + RECIPE);
        }
        boolean waits = isSemiSynchronous() && !semiSync("clients").equals("0");
        return showsReplicas && !waits
                ? Optional.of("Database " + database + " has only asynchronous replicas" + loss
                        + "Use semi-synchronous replication. See " + RECIPE)
                : Optional.empty();
    }

    /** Returns a warning with its remedy, if a commit waits for the replica only after others can see it. */
    public Optional<String> earlyVisibility(String database) {
        return mayFailOver() && isSemiSynchronous() && semiSync("wait_point").equals("AFTER_COMMIT")
                ? Optional.of("Database " + database + " shows a commit to other sessions before a replica has it, so"
                        + " they may act on a transaction decision that a failover loses. Set " + name("wait_point")
                        + " = AFTER_SYNC. See " + RECIPE)
                : Optional.empty();
    }

    /** How long a commit waits for a replica, before the server falls back to asynchronous replication. */
    public Duration timeout() {
        return Duration.ofMillis((long) Double.parseDouble(semiSync("timeout"))); // MariaDB allows 2^64 - 1
    }

    /** Returns the server's name of a setting of semi-synchronous replication, such as {@code timeout}. */
    public String name(String end) {
        return (values.containsKey(OLDER_PREFIX + end) ? OLDER_PREFIX : PREFIX) + end;
    }

    /** Returns the value of such a setting; empty if the server lacks it. */
    public String semiSync(String end) {
        return values.getOrDefault(name(end), "");
    }

    private static boolean isOn(@Nullable String value) {
        return "ON".equalsIgnoreCase(value);
    }
}
