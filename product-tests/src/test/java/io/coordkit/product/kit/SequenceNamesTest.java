package io.coordkit.product.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LoggedLines;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The names of ID sequences, and what the log says about a sequence that may not be the intended one. */
@Isolated("reads the lines that all threads log")
class SequenceNamesTest {
    private final DataSource database = Database.H2.create();
    private final LoggedLines log = new LoggedLines();

    @AfterEach
    void stopCollecting() {
        log.close();
    }

    private long next(String tag, String table) {
        try (Coordkit kit = Coordkit.on(database)
                .set("coordkit.ids." + tag + ".table", table)
                .open()) {
            return kit.ids(tag).next();
        }
    }

    @Test
    void aNameWithDots_hasItsOwnSettings() throws SQLException {
        Database.execute(database, "CREATE TABLE leaf_alloc (biz_tag VARCHAR(99), max_id BIGINT, step INT)");
        Database.execute(database, "INSERT INTO leaf_alloc VALUES ('shop.order', 9501, 10)");
        try (Coordkit kit = Coordkit.on(database)
                .set("coordkit.ids.shop.order.type", "segment")
                .set("coordkit.ids.shop.order.table", "leaf-alloc")
                .set("coordkit.ids.shop.step", "5")
                .open()) {
            assertThat(kit.idTags()).containsExactly("shop", "shop.order");
            assertThat(kit.ids("shop.order").next()).isEqualTo(9_501);
            assertThat(kit.ids("shop").next()).isOne();
            assertThat(kit.ids("shop.order.line").next()).isOne();
            assertThat(kit.openStores())
                    .extracting(store -> store.part() + " " + store.data())
                    .containsExactly(
                            "ids.shop table PUBLIC.id_generator",
                            "ids.shop.order table PUBLIC.leaf_alloc",
                            "ids.shop.order.line table PUBLIC.id_generator");
        }
    }

    @Test
    void aSettingWithoutASequence_isRejected() {
        assertThatThrownBy(Coordkit.on(database).set("coordkit.ids.table", "leaf-alloc")::open)
                .hasMessageContaining("coordkit.ids.table names no sequence");
    }

    @Test
    void aNewNameCloseToAConfiguredOne_isRejected_untilItIsDeclared() {
        try (Coordkit kit =
                Coordkit.on(database).set("coordkit.ids.order.type", "segment").open()) {
            assertThatThrownBy(() -> kit.ids("orders"))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("close to 'order'", "coordkit.ids.orders.type=segment");
            assertThat(kit.ids("border").next()).isOne();
        }
        try (Coordkit kit = Coordkit.on(database)
                .set("coordkit.ids.order.type", "segment")
                .set("coordkit.ids.orders.type", "segment")
                .open()) {
            assertThat(kit.ids("orders").next()).isOne();
        }
        try (Coordkit kit =
                Coordkit.on(database).set("coordkit.ids.order.type", "segment").open()) {
            assertThat(kit.ids("orders").next()).as("no longer new").isEqualTo(2);
        }
        assertThat(log.events("starts at 1"))
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.INFO, Level.INFO);
    }

    @Test
    void anExistingCounterBelowAnother_continuesAboveIt() throws SQLException {
        assertThat(next("order", "id-generator")).isOne();
        assertThat(next("order", "leaf-alloc")).isEqualTo(2);
        Database.execute(database, "UPDATE leaf_alloc SET max_id = 9501");

        assertThat(next("order", "id-generator")).isEqualTo(9_501);
        assertThat(log.with("above 9500")).singleElement().asString().contains("'order'", "leaf_alloc");
    }

    @Test
    void aTagWithOnlyLeafsRow_usesIt_withoutSettings() {
        assertThat(next("order", "leaf-alloc")).isOne();
        try (Coordkit kit = Coordkit.on(database).open()) {
            assertThat(kit.ids("order").next()).isEqualTo(2);
        }
        assertThat(next("order", "leaf-alloc")).isEqualTo(3);
        assertThat(log.with("continues above")).isEmpty();
    }

    @Test
    void aCounterThatWentBack_isAnError() throws SQLException {
        try (Coordkit kit = Coordkit.on(database).open()) {
            kit.ids("order").next();
            Database.execute(database, "DELETE FROM id_generator");
            kit.ids("order").fill(new long[2_000]);
        }
        assertThat(log.events("counter went back"))
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.ERROR);
    }
}
