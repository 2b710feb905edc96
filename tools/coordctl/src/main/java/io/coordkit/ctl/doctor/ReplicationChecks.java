package io.coordkit.ctl.doctor;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.MySqlReplication;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that a failover of MySQL or MariaDB keeps acknowledged commits. */
record ReplicationChecks(Checklist list, Statements sql) {
    private static final Duration MIN_TIMEOUT = Duration.ofHours(1);
    private static final String SEE = ". See " + MySqlReplication.RECIPE;

    /** @param database its URL, without secrets */
    void run(String database) throws SQLException {
        MySqlReplication replication = MySqlReplication.read(sql);
        Optional<String> risk = replication.risk(database);
        if (!replication.mayFailOver()) {
            list.ok("The server has no binary log, or belongs to a cluster");
        } else if (risk.isPresent()) {
            list.warn(risk.get());
        } else if (replication.isSemiSynchronous()) {
            settings(replication);
            replication.earlyVisibility(database).ifPresent(list::warn);
        } else if (replication.mayHideReplicas() && !seesAllSessions()) {
            list.unchecked(
                    "Commits wait for no replica, and the account cannot see whether the server has any",
                    "Repeat this with the privilege PROCESS. If there are replicas, use semi-synchronous replication"
                            + SEE);
        } else {
            list.ok("The server has no replicas");
        }
    }

    private void settings(MySqlReplication replication) {
        if (replication.timeout().compareTo(MIN_TIMEOUT) < 0) {
            list.warn(
                    "If no replica answers for " + LogText.duration(replication.timeout())
                            + ", the replication becomes asynchronous. A failover may then lose acknowledged commits",
                    "Set " + replication.name("timeout") + " = 4294967295" + SEE);
        }
        Stream.of("wait_no_replica", "wait_no_slave")
                .filter(setting -> replication.semiSync(setting).equals("OFF"))
                .forEach(setting -> list.warn(
                        "The replication becomes asynchronous as soon as the replicas disconnect",
                        "Set " + replication.name(setting) + " = ON" + SEE));
    }

    /** This table needs the same privilege, and unlike the list of sessions, it says so. */
    private boolean seesAllSessions() throws SQLException {
        try {
            sql.execute("SELECT COUNT(*) FROM information_schema.innodb_trx");
            return true;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.NO_RIGHT) {
                throw e;
            }
            return false;
        }
    }
}
