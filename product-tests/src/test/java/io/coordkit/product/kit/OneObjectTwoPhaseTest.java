package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two-phase commit as a member of {@link Coordkit#on}. */
@Tag("slow")
@Tag("extended")
class OneObjectTwoPhaseTest {
    private static final HttpAccess ACCESS = HttpAccess.secret("the-secret-of-this-test");
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final TccSteps<String, Void> STEPS = TccSteps.of(
            (step, book) -> null,
            (step, book, none) -> note(step.connection(), "sold " + book),
            (step, book, none) -> note(step.connection(), "returned " + book));

    private final Bookshop shopDb = new Bookshop(Database.H2);
    private final Bookshop otherDb = new Bookshop(Database.H2);
    private final InetSocketAddress address = new InetSocketAddress("localhost", FreePort.find());

    @AfterEach
    void closeDatabases() {
        shopDb.close();
        otherDb.close();
    }

    private static XADataSource xa(String url) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(url);
        return source;
    }

    private CoordkitSetup shop() {
        return Coordkit.on(shopDb.pool).name("shop").listen(address, ACCESS);
    }

    private Coordkit warehouse(TccSteps<String, Void> steps) {
        return Coordkit.on(otherDb.pool)
                .serve(STOCK, steps)
                .asks("shop", "http://localhost:" + address.getPort(), ACCESS)
                .set("coordkit.participants.reservation-ttl", "200ms")
                .listen(new InetSocketAddress("localhost", 0), ACCESS)
                .open();
    }

    @Test
    void aDatabaseAndAnOwnParticipant_commitTogether() throws Exception {
        try (Coordkit kit = shop().participant(STOCK, STEPS)
                .xaDatabase("books", xa(otherDb.pool.getJdbcUrl()))
                .set("coordkit.two-phase.databases.books.max-connections", "2")
                .open()) {
            kit.twoPhase()
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.enlist(STOCK, note(tx.connection("books"), "atlas")))
                    .orElseThrow();
            kit.awaitIdle(MAX_WAIT);

            assertThat(otherDb.effects()).containsExactly("atlas");
            assertThat(shopDb.effects()).containsExactly("sold atlas");
        }
    }

    @Test
    void aDatabase_mayHaveTheNameOfAParticipantOfTcc() throws Exception {
        try (Coordkit kit = shop().participant(STOCK, STEPS)
                .set("coordkit.two-phase.databases.stock.jdbc-url", otherDb.pool.getJdbcUrl())
                .open()) {
            kit.twoPhase()
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> note(tx.connection("stock"), "atlas"))
                    .orElseThrow();
            kit.awaitIdle(MAX_WAIT);

            assertThat(otherDb.effects()).containsExactly("atlas");
        }
    }

    /** The parameter names the component whose log is in another database. */
    @ParameterizedTest
    @ValueSource(strings = {"neither", "tcc", "two-phase"})
    void listen_answers_alsoAfterTheLastParticipantIsRemoved(String moved) throws Exception {
        CoordkitConfig log = CoordkitConfig.fromMap(
                moved.equals("neither") ? Map.of() : Map.of("coordkit." + moved + ".log", Database.H2.createUrl()));
        TccSteps.End<String, Void> stuck = (step, book, none) -> {
            throw new SQLException("the shelf is stuck");
        };
        try (Coordkit warehouse = warehouse(TccSteps.of((step, book) -> null, stuck, stuck));
                Coordkit shop = shop().settings(log)
                        .participant(STOCK, "http://localhost:" + warehouse.port(), ACCESS)
                        .set("coordkit.require-server", "false")
                        .open()) {
            shop.twoPhase()
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.enlist(STOCK, "atlas"))
                    .orElseThrow();
            shop.tcc()
                    .begin("order-2")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.enlist(STOCK, "map"))
                    .orElseThrow();
        }

        Coordkit withoutParticipants = shop().settings(log).open();
        try (withoutParticipants;
                Coordkit warehouse = warehouse(STEPS)) {
            warehouse.awaitIdle(MAX_WAIT);
        }

        assertThat(otherDb.effects()).containsExactlyInAnyOrder("sold atlas", "sold map");
    }

    @Test
    void aSecondStart_thatFailsOnItsPortOrADatabase_replacesNoCoordinator() {
        CoordkitConfig names =
                CoordkitConfig.fromMap(Map.of("coordkit.tcc.name", "pod-0", "coordkit.two-phase.name", "pod-0"));
        Coordkit running = shop().settings(names).open();
        try (running) {
            List<Map<String, Object>> before = coordinators();

            assertThatThrownBy(shop().settings(names)::open).hasMessageContaining("Cannot listen");
            assertThatThrownBy(Coordkit.on(shopDb.pool)
                            .name("shop")
                            .settings(names)
                            .xaDatabase("a", xa(otherDb.pool.getJdbcUrl()))
                            .xaDatabase("b", xa(otherDb.pool.getJdbcUrl()))::open)
                    .isInstanceOf(ConfigurationException.class);

            assertThat(coordinators()).hasSize(2).isEqualTo(before);
        }
    }

    private List<Map<String, Object>> coordinators() {
        return Jdbi.create(shopDb.pool)
                .withHandle(db -> db.select("SELECT coordinator FROM coordkit_txn_coordinator")
                        .mapToMap()
                        .list());
    }
}
