package io.coordkit.jdbc.internal.source;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds servers and options of drivers with which Coordkit does not work reliably. Thread-safe. */
public final class UnsupportedSetups {
    private static final Logger log = LoggerFactory.getLogger(UnsupportedSetups.class);

    /** Static, because components on one database may share nothing else. */
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /** The databases that drivers take for MySQL or PostgreSQL. */
    private enum Lookalike {
        TIDB(
                "TiDB",
                "-TiDB-",
                "By default, each of its servers takes AUTO_INCREMENT values from a block of its own, so messages with one"
                        + " key can be delivered out of order"),
        VITESS(
                "Vitess",
                "-Vitess",
                "By default, a commit across shards is not atomic, so your writes can commit without Coordkit's record of"
                        + " them, or the reverse"),
        COCKROACHDB(
                "CockroachDB",
                "CockroachDB",
                "It lacks the column ctid and LISTEN, which Coordkit uses to delete old rows and to wake waiters"),
        YUGABYTEDB(
                "YugabyteDB",
                "-YB-",
                "By default, each connection caches values of a sequence, which would break the order of messages. It"
                        + " also lacks the column ctid, which Coordkit uses to delete old rows");

        private final String product;
        private final String inVersion;
        private final String reason;

        Lookalike(String product, String inVersion, String reason) {
            this.product = product;
            this.inVersion = inVersion;
            this.reason = reason;
        }
    }

    private UnsupportedSetups() {}

    /**
     * Logs each warning once per database and process. Call this outside a transaction, and before other checks, which
     * may fail on such a server.
     *
     * @param location the database's URL, without secrets
     * @throws ConfigurationException for an option of the driver that breaks Coordkit's statements
     */
    public static void check(Statements sql, String location) throws SQLException {
        // The driver's metadata would not do: CockroachDB reports a plain version of PostgreSQL at the login.
        String version = answerOr("", () -> sql.dialect().serverVersion(sql));
        for (Lookalike each : Lookalike.values()) {
            if (version.contains(each.inVersion)) {
                warnOnce("Database " + location + " is " + each.product + ", which Coordkit does not support. "
                        + each.reason + ". Use PostgreSQL, MySQL or MariaDB");
            }
        }
        if (answerOr(false, () -> forcesBinaryTransfer(sql))) {
            throw new ConfigurationException("The connections to database " + location + " have prepareThreshold=-1."
                    + " With that value, pgjdbc mixes up the results of statements that are sent together, so no message"
                    + " would be delivered. Set prepareThreshold=1 instead");
        }
    }

    private static void warnOnce(String warning) {
        if (REPORTED.add(warning)) {
            log.warn(warning);
        }
    }

    private static boolean forcesBinaryTransfer(Statements sql) throws SQLException {
        return DriverTypes.ask(sql.connection(), "org.postgresql.PGConnection", "getPrepareThreshold")
                .filter(threshold -> threshold.equals(-1))
                .isPresent();
    }

    /** A hardened server, an SQL filter or a wrapper may reject a question. That must not fail the startup. */
    private static <T> T answerOr(T unknown, Statements.Call<T> question) throws SQLException {
        try {
            return question.run();
        } catch (SQLException | RuntimeException e) { // wrappers throw anything
            if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION) {
                throw e;
            }
            log.debug("The server's version or the driver's options cannot be read", e);
            return unknown;
        }
    }
}
