package io.coordkit.product.roundtrips;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.product.roundtrips.Wire.Request;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pins the round trips of TCC with two participants whose steps use Jdbi. Before each of their writes, the driver would
 * ask MySQL whether the session is read-only. It does not ask MariaDB, so {@link RoundTripsTest} cannot see that.
 */
@Tag("conformance")
class MySqlRoundTripsTest {
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final ParticipantType<String, Void> WALLET = ParticipantType.of("wallet", Codec.text());
    private static final String NOTE = "INSERT INTO effect VALUES (?)";
    private static final TccSteps<String, Void> STEPS = TccSteps.of(
            (step, book) -> {
                step.handle().execute(NOTE, "tried");
                return null;
            },
            (step, book, none) -> step.handle().execute(NOTE, "confirmed"),
            (step, book, none) -> {});

    @ParameterizedTest
    @CsvSource({"true, 17", "false, 20"})
    void tccWithJdbi(boolean autoCommit, int expected) throws Exception {
        String url = Servers.shared()
                .mySql()
                .createDatabase("trips_" + UUID.randomUUID().toString().replace('-', '_'));
        Jdbi.create(url).useHandle(db -> db.execute("CREATE TABLE effect (what VARCHAR(100))"));
        try (Wire wire = new Wire(url, autoCommit);
                HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(wire.uriOf(url));
            pool.setAutoCommit(autoCommit);
            try (Coordkit kit = Coordkit.on(pool)
                    .participant(STOCK, STEPS)
                    .participant(WALLET, STEPS)
                    .open()) {
                List<Request> least =
                        RoundTripsTest.least(expected, kit, on -> UsualCalls.record(wire, () -> sell(on)));

                assertThat(least.size()).as("%n%s", RoundTripsTest.show(least)).isEqualTo(expected);
            }
        }
    }

    /** By {@code executeUpdate}, the driver would invent a second key for a changed row. */
    @Test
    void upsertInAStep_hasOneGeneratedKey() throws Exception {
        String url = Servers.shared()
                .mySql()
                .createDatabase("keys_" + UUID.randomUUID().toString().replace('-', '_'));
        Jdbi.create(url).useHandle(db -> db.execute("CREATE TABLE visit (id SERIAL, page INT UNIQUE, n INT)"));
        String upsert = "INSERT INTO visit (page, n) VALUES (1, 1) ON DUPLICATE KEY UPDATE n = n + 1";
        List<Long> keys = new CopyOnWriteArrayList<>();
        TccSteps<String, Void> steps = TccSteps.of(
                (step, _) -> {
                    keys.addAll(step.handle()
                            .createUpdate(upsert)
                            .executeAndReturnGeneratedKeys()
                            .mapTo(Long.class)
                            .list());
                    return null;
                },
                (_, _, _) -> {},
                (_, _, _) -> {});
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            try (Coordkit kit = Coordkit.on(pool).participant(STOCK, steps).open()) {
                for (String gid : List.of("inserts", "updates")) {
                    kit.tcc().begin(gid).run(tx -> tx.enlist(STOCK, "atlas")).orElseThrow();
                }
            }
        }

        assertThat(keys).containsExactly(1L, 1L);
    }

    /** Narayana's ten statements, and the check for a read-only server. */
    @Test
    void twoPhaseCommit_onConnectionsInConstantUse() throws Exception {
        String id = UUID.randomUUID().toString().replace('-', '_');
        String north = Servers.shared().mySql().createDatabase("north_" + id);
        String south = Servers.shared().mySql().createDatabase("south_" + id);
        try (Wire wire = new Wire(north, true);
                HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(wire.uriOf(north));
            try (Coordkit kit = Coordkit.on(pool)
                    .set("coordkit.two-phase.databases.north.jdbc-url", wire.uriOf(north))
                    .set("coordkit.two-phase.databases.south.jdbc-url", wire.uriOf(south))
                    .open()) {
                List<Request> least = RoundTripsTest.least(11, kit, on -> UsualCalls.record(wire, () -> transfer(on)));

                assertThat(least.size()).as("%n%s", RoundTripsTest.show(least)).isEqualTo(11);
            }
        }
    }

    private static void transfer(Coordkit kit) throws InterruptedException {
        kit.twoPhase()
                .begin(UUID.randomUUID().toString())
                .run(tx -> {
                    for (String database : List.of("north", "south")) {
                        try (Statement statement = tx.connection(database).createStatement()) {
                            statement.execute("SELECT 1");
                        }
                    }
                    return true;
                })
                .orElseThrow();
    }

    private static void sell(Coordkit kit) throws InterruptedException {
        kit.tcc()
                .begin(UUID.randomUUID().toString())
                .awaitPhase2(Duration.ofMinutes(1))
                .run(tx -> tx.enlist(STOCK, "atlas") + tx.enlist(WALLET, "atlas"))
                .orElseThrow();
    }
}
