package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log in databases, schemas and pools that are the application's. */
@Tag("extended")
class LogAsGuestTest {
    private final String name = "guest_" + UUID.randomUUID().toString().replace("-", "");

    private static TxnProposal proposal(String gid, Decision decision) {
        TxnBranch branch = new TxnBranch("1", "stock", Payload.of(new byte[1]));
        return new TxnProposal(gid, decision, Instant.now().plusSeconds(600), "one/1", List.of(branch));
    }

    private static void admin(String url, String statement) {
        Jdbi.create(url).useHandle(db -> db.execute(statement));
    }

    private static TransactionalLog.Work running(String sql) {
        return connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        };
    }

    private String database(String kind) {
        return switch (kind) {
            case "PostgreSQL" -> Servers.shared().postgreSql().createDatabase(name);
            case "MariaDB" -> Servers.shared().mariaDb().createDatabase(name);
            default -> "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostgreSQL", "MariaDB", "H2"})
    void workThatChoosesTheSchemaOfAnotherLog_doesNotMoveTheDecision(String kind) {
        String url = database(kind);
        String other = name + "_other";
        admin(url, "CREATE SCHEMA " + other);
        TxnLog otherLog = SqlTxnLog.using(new UrlDataSource(url), other);
        TransactionalLog log = SqlTxnLog.using(new UrlDataSource(url));
        String choose = switch (kind) {
            case "PostgreSQL" -> "SET LOCAL search_path TO ";
            case "MariaDB" -> "USE ";
            default -> "SET SCHEMA ";
        };

        log.decide(proposal("g", Decision.COMMIT), running(choose + other));

        assertThat(log.status("g")).map(TxnStatus::state).hasValue(TxnState.COMMITTING);
        assertThat(otherLog.status("g")).isEmpty();
    }

    @Test
    void workUnderARoleWithoutRightsOnTheLog_commits() {
        String url = database("PostgreSQL");
        admin(url, "CREATE ROLE " + name);
        TransactionalLog log = SqlTxnLog.using(new UrlDataSource(url));

        assertThat(log.decide(proposal("g", Decision.COMMIT), running("SET LOCAL ROLE " + name))
                        .state())
                .isEqualTo(TxnState.COMMITTING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostgreSQL", "MariaDB", "H2"})
    void failedWorkOnAPoolWithoutAutoCommit_isRolledBack(String kind) {
        String url = database(kind);
        admin(url, "CREATE TABLE orders (id INT)");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setAutoCommit(false);
            pool.setMaximumPoolSize(1);
            TransactionalLog log = SqlTxnLog.using(pool);

            assertThatThrownBy(() -> log.decide(proposal("g", Decision.COMMIT), connection -> {
                        running("INSERT INTO orders VALUES (1)").run(connection);
                        throw new IllegalStateException("the second write fails");
                    }))
                    .hasRootCauseMessage("the second write fails");
            log.decide(proposal("h", Decision.COMMIT), running("INSERT INTO orders VALUES (2)"));
        }

        List<Integer> orders = Jdbi.create(url)
                .withHandle(db ->
                        db.select("SELECT id FROM orders").mapTo(Integer.class).list());
        assertThat(orders).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LATIN1", "SQL_ASCII"})
    void textThatTheEncodingCannotStore_decidesNothing(String encoding) {
        PostgreSqlServer server = Servers.shared().postgreSql();
        admin(
                server.jdbcUrl(""),
                "CREATE DATABASE " + name + " ENCODING '" + encoding
                        + "' LC_COLLATE 'C' LC_CTYPE 'C' TEMPLATE template0");
        TxnLog log = SqlTxnLog.using(new UrlDataSource(server.jdbcUrl(name)));
        String text = "limit " + "€".repeat(400);

        assertThat(log.decide(proposal("g", Decision.abort(text))).state()).isEqualTo(TxnState.ABORTING);
        log.needAttention("g", text);

        TxnStatus status = log.status("g").orElseThrow();
        assertThat(List.of(status.reason(), status.note())).containsOnly(text.replace('€', '?'));
    }

    @Test
    void spareConnections_areKeptOnlyWhileACoordinatorHasJoined() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(database("H2"));
            TxnLog log = SqlTxnLog.using(pool);
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();

            String coordinator = log.join("one", Duration.ofMinutes(1)).coordinator();
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isGreaterThanOrEqualTo(2);

            log.leave(coordinator);
            Patiently.await(
                    "the spare connections are back",
                    Duration.ofSeconds(20),
                    () -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
        }
    }

    /** The cancelled commit can be read on the primary, but a failover would lose it. */
    @Test
    void decisionThatNoStandbyHas_isToldToNobody() {
        try (PostgreSqlServer server = PostgreSqlServer.start()) {
            String url = server.createDatabase(name);
            TxnLog withDefaultTimeouts = SqlTxnLog.using(new UrlDataSource(url));
            TxnLog log = SqlTxnLog.using(new UrlDataSource(url + "&socketTimeout=2"));
            standby(url, "absent");

            assertThatThrownBy(() -> log.decide(proposal("g", Decision.COMMIT))).isInstanceOf(TxnException.class);
            Patiently.await(
                    "the cancelled commit can be read",
                    Duration.ofSeconds(20),
                    () -> !log.unfinished(1).isEmpty());
            assertThatThrownBy(() -> log.resolve(proposal("g", Decision.abort("asked"))))
                    .isInstanceOf(TxnException.class);

            Jdbi.create(url).useTransaction(repeatedDecision -> {
                repeatedDecision.execute("SELECT 1 FROM coordkit_txn_log FOR UPDATE");
                assertThat(withDefaultTimeouts.resolve(proposal("g", Decision.abort("asked"))))
                        .isEmpty();
                repeatedDecision.rollback();
            });

            standby(url, "");
            assertThat(log.status("g")).map(TxnStatus::state).hasValue(TxnState.COMMITTING);
        }
    }

    /** The server's processes apply the setting one after the other, so this waits until a commit shows it. */
    private static void standby(String url, String standby) {
        admin(url, "ALTER SYSTEM SET synchronous_standby_names = '" + standby + "'");
        admin(url, "SELECT pg_reload_conf()");
        Patiently.await(
                "the setting applies",
                Duration.ofSeconds(20),
                () -> Jdbi.create(url).withHandle(db -> {
                    long began = System.nanoTime();
                    db.createUpdate("DO $$ BEGIN PERFORM pg_logical_emit_message(TRUE, '', ''); END $$")
                            .setQueryTimeout(1)
                            .execute();
                    boolean waited =
                            System.nanoTime() - began >= Duration.ofSeconds(1).toNanos();
                    return waited != standby.isEmpty();
                }));
    }
}
