package io.coordkit.txn.twophase.settings;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TestShop.Kind;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The setting for the schema of Coordkit's tables. */
class SchemaSettingTest {

    private static List<String> tablesIn(TestShop shop, String schema) {
        String query = "SELECT table_name FROM information_schema.tables WHERE table_schema IN ('" + schema + "', '"
                + schema.toUpperCase(Locale.ROOT) + "')";
        return shop.query(query).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void inCode_itHoldsAllOwnTables_andBodiesKeepTheirSchema(Kind kind) throws Exception {
        try (TestShop shop = new TestShop(kind)) {
            String schema = shop.name() + "_own";
            shop.execute("CREATE SCHEMA " + schema);
            XaDatabase database = XaDatabase.of("shop", shop.source());
            TwoPhase coordinator = shop.open(
                    TwoPhaseCoordinator.builder().log(shop.log()).onePhase().database(database, schema));
            XaParticipant<byte[]> participant =
                    shop.open(TestShop.participant(database, (db, call, payload) -> db.execute(insert("b")))
                            .endsAlone(MAX_WAIT)
                            .schema(schema));
            run(coordinator, shop.name() + "-1", tx -> write(tx, insert("a")));
            for (Operation each : List.of(Operation.CAN_COMMIT, Operation.PRE_COMMIT, Operation.CONFIRM)) {
                call(participant, shop.name(), each);
            }
            assertThat(shop.items()).containsExactly("a", "b");
            assertThat(tablesIn(shop, schema))
                    .containsExactlyInAnyOrder(
                            "coordkit_xa_resource",
                            "coordkit_xa_outcome",
                            "coordkit_xa_guard",
                            "coordkit_xa_three_phase");
            assertThat(tablesIn(shop, kind == Kind.MARIADB ? shop.name() : "public"))
                    .containsExactly("item");
        }
    }

    @Test
    void aMissingSchema_isRefused() {
        try (TestShop shop = new TestShop(Kind.H2)) {
            XaDatabase database = XaDatabase.of("shop", shop.source());
            assertThatThrownBy(() -> shop.open(
                            TwoPhaseCoordinator.builder().log(shop.log()).database(database, "typo")))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("'shop'", "'typo'");
        }
    }

    @Test
    void inProperties_eachDatabaseHasItsOwn_orThatOfTheCoordinator() {
        try (TestShop orders = new TestShop(Kind.H2);
                TestShop stock = new TestShop(Kind.H2)) {
            orders.execute("CREATE SCHEMA common");
            stock.execute("CREATE SCHEMA own");
            Properties settings = new Properties();
            settings.setProperty("coordkit.two-phase.log", orders.url());
            settings.setProperty("coordkit.two-phase.schema", "common");
            settings.setProperty("coordkit.two-phase.databases.orders.jdbc-url", orders.url());
            settings.setProperty("coordkit.two-phase.databases.stock.jdbc-url", stock.url());
            settings.setProperty("coordkit.two-phase.databases.stock.schema", "own");
            Coordkit.open(CoordkitConfig.fromProperties(settings)).close();
            assertThat(tablesIn(orders, "common")).contains("coordkit_xa_resource");
            assertThat(tablesIn(stock, "own")).containsExactly("coordkit_xa_resource");
        }
    }
}
