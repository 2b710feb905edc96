package io.coordkit.ctl.doctor;

import io.coordkit.ctl.doctor.ConfiguredStore.Use;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.DatabaseStartFailure;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.MySqlReplication;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.WrappedUrls;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.twophase.internal.XaSuitability;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a SQL database, in a session of the component's own account, because accounts can have settings of their own.
 */
final class DatabaseChecks {
    private static final int MAX_IDLE_SECONDS = 3_600;
    private static final int XA_CONNECTIONS = 32;
    private static final int H2_IS_OPEN = 90020;
    private static final int H2_IS_MISSING = 90146;
    private static final String OLD_BRANCHES = "SELECT COUNT(*) FROM pg_prepared_xacts WHERE gid LIKE '1129001552%'"
            + " AND database = current_database() AND prepared < now() - INTERVAL '5 minutes'";
    /** MariaDB and older versions of MySQL have no such schemas, and skip this comment. */
    private static final String OR_READ_ONLY_SCHEMA = " /*!80022 OR EXISTS (SELECT 1 FROM"
            + " information_schema.schemata_extensions WHERE schema_name = SCHEMA() AND options LIKE '%READ ONLY=1%') */";

    private static final Pattern FAILOVER =
            Pattern.compile("(?is).*autoReconnect=(true|yes).*|jdbc:\\w+:(\\w+://|//[^/?]*,).*");

    private final ConfiguredStore store;
    private final Checklist list;
    private final Statements sql;
    private final boolean requiresDurable;

    private DatabaseChecks(ConfiguredStore store, Checklist list, Statements sql, boolean requiresDurable) {
        this.requiresDurable = requiresDurable;
        this.store = store;
        this.list = list;
        this.sql = sql;
    }

    static void run(ConfiguredStore store, Checklist list, boolean requiresDurable) {
        try (Connection connection = connect(store, list.timeout())) {
            list.ok("The database accepts the account");
            new DatabaseChecks(store, list, limited(connection, list.timeout()), requiresDurable).all();
        } catch (SQLException e) {
            if (e.getErrorCode() != H2_IS_OPEN && e.getErrorCode() != H2_IS_MISSING) {
                throw DatabaseStartFailure.of("The database", e);
            }
            list.unchecked(
                    "This embedded database does not exist here, or another process has opened it: "
                            + SqlFailureKind.reason(e),
                    "Stop the application, and run coordctl in its directory. Use H2 for tests and demos only");
        }
    }

    static Connection connect(ConfiguredStore store, Duration timeout) throws SQLException {
        return source(store, timeout).getConnection();
    }

    static UrlSource source(ConfiguredStore store, Duration timeout) {
        DriverLogin login = DriverLogin.of(store.settings(), store.keyStart(), store.uri());
        // A statement is cancelled first, which leaves the connection for the next check.
        return new UrlSource(harmless(store.uri()), login, timeout, timeout.multipliedBy(2));
    }

    /** H2 would create a missing database, and run the script of {@code INIT}. */
    static String harmless(String url) {
        return Stream.of(url.split(StoreFinder.BETWEEN_URLS, -1))
                .map(one -> WrappedUrls.plain(one).startsWith("jdbc:h2:")
                        ? one.replaceAll("(?i);(INIT|IFEXISTS)=(\\\\.|[^;\\\\])*+", "") + ";IFEXISTS=TRUE"
                        : one)
                .collect(Collectors.joining(" "));
    }

    static Statements limited(Connection connection, Duration timeout) throws SQLException {
        return new Statements(connection, Dialect.of(connection)) {
            @Override
            protected <T> T run(@Nullable Statement statement, Call<T> call) throws SQLException {
                if (statement != null) {
                    statement.setQueryTimeout((int) timeout.toSeconds());
                }
                return call.run();
            }
        };
    }

    private void all() {
        list.check("durability", "Acknowledged commits survive a crash", this::durability);
        switch (sql.dialect().kind()) {
            case POSTGRESQL -> postgreSql();
            case MYSQL -> mySql();
            case H2 ->
                list.check(
                        "version",
                        "",
                        () -> list.warn(
                                "H2 can damage a row if one transaction rolls back while another one waits for it",
                                "Use H2 for tests and demos only"));
        }
        list.clock(() -> Instant.ofEpochMilli(
                sql.one(row -> row.getLong(1), "SELECT " + sql.dialect().nowMillis())));
        if (store.use() == Use.XA) {
            list.check(
                    "two-phase commit", "The database and the account can prepare and recover transactions", this::xa);
        }
        new TableChecks(store, list, sql).all();
    }

    private void durability() throws SQLException {
        List<CommitRisk> risks = store.use() == Use.XA && sql.dialect().kind() == DatabaseKind.MYSQL
                ? XaSuitability.checkDurabilityOfMySql(sql, location())
                : sql.dialect().checkDurability(sql, location());
        for (CommitRisk risk : risks) {
            if (requiresDurable && risk.stops(store.part().startsWith("two-phase"))) {
                list.problem(risk.message());
            } else if (!risk.message().contains(MySqlReplication.RECIPE)) { // has a check of its own
                list.warn(risk.message());
            }
        }
    }

    private String location() throws SQLException {
        return JdbcUrl.place(sql.connection().getMetaData().getURL());
    }

    private void postgreSql() {
        version("(9|1[0-2])\\..*");
        primary("SELECT pg_is_in_recovery() OR current_setting('transaction_read_only') = 'on'");
        idle(
                "idle_in_transaction_session_timeout",
                "SELECT setting::bigint / 1000.0 FROM pg_settings WHERE name = 'idle_in_transaction_session_timeout'",
                "Run ALTER ROLE ... SET idle_in_transaction_session_timeout = '5min'");
        if (store.use() == Use.LOG) {
            list.check("encoding", "The database stores all characters", () -> {
                String encoding = sql.one(row -> row.getString(1), "SHOW server_encoding");
                if (!encoding.matches("UTF8|SQL_ASCII")) {
                    list.warn(
                            "With the encoding " + encoding + ", the reason of an abort can lose characters",
                            "Use a database with the encoding UTF8");
                }
            });
        }
    }

    private void mySql() {
        version("(5\\.|10\\.[0-5]\\.).*");
        primary("SELECT @@read_only" + (store.use() == Use.XA ? "" : OR_READ_ONLY_SCHEMA));
        list.check("replication", "Commits wait for a replica", () -> new ReplicationChecks(list, sql).run(location()));
        idle(
                "wait_timeout",
                "SELECT @@wait_timeout",
                "Set wait_timeout to some minutes, and longer than your pools keep idle connections");
        list.check("address", "The URL names one fixed server", () -> {
            if (FAILOVER.matcher(WrappedUrls.plain(store.uri())).matches()) {
                String text = "With this URL, the driver may replace a connection in the middle of a transaction";
                String remedy = "Name one fixed server address, and remove autoReconnect";
                if (store.use() == Use.XA) {
                    list.problem(text, remedy);
                } else {
                    list.warn(text, remedy);
                }
            }
        });
        if (store.use() == Use.LOG) {
            list.check(
                    "max_allowed_packet",
                    "",
                    () -> list.ok("The payloads of one transaction must stay below "
                            + sql.dialect().largestValue(sql).bytes() / 2 + " bytes"));
        }
    }

    private void version(String tooOld) {
        list.check("version", "The version is supported", () -> {
            // MariaDB puts 5.5.5 before its version, for the sake of old clients.
            String version =
                    sql.connection().getMetaData().getDatabaseProductVersion().replace("5.5.5-", "");
            if (version.matches(tooOld)) {
                list.problem(
                        "Version " + version + " is too old", "Use PostgreSQL 13, MySQL 8, MariaDB 10.11 or later");
            }
        });
    }

    private void primary(String isReadOnly) {
        list.check("primary", "The server accepts writes", () -> {
            if (sql.one(row -> row.getBoolean(1), isReadOnly)) {
                list.problem(
                        "The server, the schema or the account is read-only",
                        SqlFailureKind.READ_ONLY.remedy().orElseThrow());
            }
        });
    }

    private void idle(String setting, String inSeconds, String remedy) {
        list.check(setting, "The server ends the transactions of crashed machines", () -> {
            double seconds = sql.one(row -> row.getDouble(1), inSeconds);
            if (seconds == 0 || seconds > MAX_IDLE_SECONDS) {
                list.warn("If a machine crashes, its rows can stay locked for hours", remedy);
            }
        });
    }

    private void xa() throws SQLException {
        String name = store.part().substring(store.part().lastIndexOf('.') + 1);
        XaSuitability.requireIsolation(sql.connection().getTransactionIsolation(), name);
        switch (sql.dialect().kind()) {
            case POSTGRESQL -> {
                int allowed = XaSuitability.requireOfPostgreSql(sql, name);
                if (sql.one(row -> row.getInt(1), OLD_BRANCHES) > 0) {
                    list.warn(
                            "Branches have been prepared for more than 5 minutes. They keep rows locked, and hold back VACUUM",
                            "Run coordctl in-doubt, and start a coordinator of their log");
                }
                int needed = store.settings().integer("max-connections").orElse(XA_CONNECTIONS);
                if (allowed < needed) {
                    list.warn(
                            "max_prepared_transactions is " + allowed + ", but one coordinator can prepare " + needed
                                    + ". Further transactions are aborted",
                            "Raise it to the sum of max-connections of all coordinators and participants, and restart the server");
                }
            }
            case MYSQL -> {
                XaSuitability.requireOfMySql(sql, name);
                recovery();
            }
            case H2 -> XaSuitability.requireOfH2(sql, name);
        }
    }

    private void recovery() throws SQLException {
        try {
            sql.execute("XA RECOVER");
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION) {
                throw e;
            }
            list.problem(
                    "The account may not list prepared branches: " + SqlFailureKind.reason(e),
                    "Run GRANT XA_RECOVER_ADMIN ON *.* TO the account");
        }
    }
}
