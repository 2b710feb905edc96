package io.coordkit.txn.twophase.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.CommitRisk.Reach;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.DriverSessionCheck;
import io.coordkit.internal.sql.ServerTraits.Cluster;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.WrappedUrls;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a database can keep the promises of two-phase commit, at the start and for {@code coordctl doctor}. The
 * checks only read. They throw a {@link ConfigurationException} that says what to change.
 */
public final class XaSuitability {
    private static final String MYSQL_8_BEFORE_CRASH_SAFE_XA = "8\\.0\\.[12]?\\d(\\D.*)?";

    private XaSuitability() {}

    /** Rejects READ UNCOMMITTED. */
    public static void requireIsolation(int isolation, String resource) {
        if (isolation == Connection.TRANSACTION_READ_UNCOMMITTED) {
            throw new ConfigurationException("Database '" + resource + "' uses isolation READ UNCOMMITTED,"
                    + " where a transaction can read changes that are rolled back later. Set READ COMMITTED or"
                    + " higher");
        }
    }

    /**
     * Rejects a read-only connection, and a server that allows no prepared transactions. Returns how many it allows.
     */
    public static int requireOfPostgreSql(Statements sql, String resource) throws SQLException {
        if (sql.connection().isReadOnly()) {
            throw new ConfigurationException("The data source of database '" + resource + "' is read-only, so its"
                    + " driver would report prepared branches as ended. Remove readOnly=true from it. For work that"
                    + " only reads, call readOnly(...) on the transaction or on the participant's builder");
        }
        int prepared = sql.one(row -> row.getInt(1), "SHOW max_prepared_transactions");
        if (prepared == 0) {
            throw new ConfigurationException("Database '" + resource + "' does not allow prepared transactions,"
                    + " which two-phase commits need. Set max_prepared_transactions in the server's configuration"
                    + " to the number of transactions that all coordinators and participants run at the same time,"
                    + " for example 100, and restart the server");
        }
        return prepared;
    }

    /** Rejects a driver that replaces sessions, a cluster with several writers, and engines without XA. */
    public static void requireOfMySql(Statements sql, String resource) throws SQLException {
        DriverSessionCheck.requireLasting(sql.connection(), resource);
        Cluster cluster = sql.dialect().traits(sql).cluster();
        if (cluster == Cluster.MYSQL_GROUP) {
            throw new ConfigurationException("Database '" + resource + "' is in a MySQL group with several primaries,"
                    + " where the locks of a branch hold only on one server. Use Try-Confirm-Cancel or a saga there, or"
                    + " run SELECT group_replication_switch_to_single_primary_mode(), and connect to the primary");
        }
        if (cluster == Cluster.GALERA) {
            throw new ConfigurationException("Database '" + resource + "' is on a Galera cluster, which does not"
                    + " support XA. Use Try-Confirm-Cancel or a saga there, or move the database to a single server");
        }
        List<String> engines = sql.list(
                row -> row.getString(1),
                "SELECT engine FROM information_schema.engines WHERE xa = 'YES' AND support <> 'NO'");
        String standard = sql.one(row -> row.getString(1), "SELECT @@default_storage_engine");
        if (engines.stream().noneMatch(standard::equalsIgnoreCase)) {
            throw new ConfigurationException("Database '" + resource + "' creates tables in the engine " + standard
                    + ", which does not support XA. Set default_storage_engine to one of " + engines);
        }
        List<String> without = sql.list(
                row -> row.getString(1),
                "SELECT CONCAT(table_name, ' (', engine, ')') FROM information_schema.tables WHERE table_schema ="
                        + " SCHEMA() AND table_type = 'BASE TABLE' AND engine NOT IN (SELECT engine FROM"
                        + " information_schema.engines WHERE xa = 'YES') ORDER BY table_name LIMIT 10");
        if (!without.isEmpty()) {
            throw new ConfigurationException("Database '" + resource + "' has tables in engines that do not support"
                    + " XA: "
                    + without + ". Writes to them would remain after a rollback. Convert them: ALTER TABLE ..."
                    + " ENGINE=InnoDB");
        }
    }

    /** As {@link Dialect#checkDurability}, with the risks that a binary log brings for prepared branches. */
    public static List<CommitRisk> checkDurabilityOfMySql(Statements sql, String database) throws SQLException {
        List<CommitRisk> risks = new ArrayList<>(sql.dialect().checkDurability(sql, database));
        risks.addAll(sql.one(
                row -> row.getBoolean(1) ? risksOfBinaryLog(database, row.getString(2), row.getString(3)) : List.of(),
                "SELECT @@log_bin, VERSION(), @@binlog_format"));
        return risks;
    }

    /** Whether this is MySQL 8.0.30 or later, where XA and the binary log agree after a crash. */
    public static boolean isMySqlWithCrashSafeXa(String version) {
        return !version.contains("MariaDB")
                && !version.startsWith("5.")
                && !version.matches(MYSQL_8_BEFORE_CRASH_SAFE_XA);
    }

    static List<CommitRisk> risksOfBinaryLog(String database, String version, String format) {
        List<CommitRisk> risks = new ArrayList<>();
        if (version.matches(MYSQL_8_BEFORE_CRASH_SAFE_XA)) {
            risks.add(new CommitRisk(
                    Reach.TWO_PHASE,
                    "Database " + database + " runs MySQL " + version + " with a binary log. It can lose a prepared"
                            + " branch in a crash, or disagree with its replicas about it. Use MySQL 8.0.30 or later"));
        }
        if ("STATEMENT".equalsIgnoreCase(format)) {
            risks.add(new CommitRisk(
                    Reach.TWO_PHASE,
                    "Database " + database + " has binlog_format=STATEMENT, so its replicas can deadlock on prepared"
                            + " branches, or apply them in another order. Set binlog_format=ROW"));
        }
        return risks;
    }

    /** Rejects a server, and an account that is no administrator. */
    public static void requireOfH2(Statements sql, String resource) throws SQLException {
        String url = WrappedUrls.plain(sql.connection().getMetaData().getURL());
        if (url.startsWith("jdbc:h2:tcp:") || url.startsWith("jdbc:h2:ssl:")) {
            throw new ConfigurationException(
                    "Database '" + resource + "' is on an H2 server, which rolls back prepared branches"
                            + " when it loses its client. Use embedded H2, MySQL or MariaDB");
        }
        if (sql.first(row -> true, "SELECT 1 FROM INFORMATION_SCHEMA.USERS WHERE USER_NAME = CURRENT_USER AND IS_ADMIN")
                .isEmpty()) {
            throw new ConfigurationException("Database '" + resource + "' does not let this account list or commit"
                    + " prepared branches. Use an administrator of H2, or run ALTER USER ... ADMIN TRUE");
        }
    }
}
