package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.spring.Warnings;
import io.coordkit.testkit.server.CoordkitServers;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The log and the entities are in one database, but behind two data sources. */
@CoordkitServers
@Tag("extended")
class OwnPoolOfTheLogTest {
    @Test
    void entityInOwnWrites_isDetached_withOneWarning() throws Exception {
        String url = Server.POSTGRESQL.create();
        DataSource ofLog = new DriverManagerDataSource(url);
        Map<String, String> settings = Map.of("coordkit.tcc.log", "app:ofLog");
        try (Warnings warnings = new Warnings("io.coordkit.spring.internal.transaction.DetachedEntities");
                Shop shop = new Shop(Stack.JPA, Server.POSTGRESQL, url, "", settings, pool -> pool, context -> {
                    context.registerBean("ofLog", DataSource.class, () -> ofLog);
                })) {
            new Cell(shop, Place.ONCE).assertCommits(1, connection -> {});
            shop.scripts.put("without-entities", connection -> {});
            Place.OWN_WRITES.call(shop, "without-entities");
            assertThat(warnings.texts()).isEmpty();

            for (int order = 0; order < 2; order++) {
                assertThat(new Cell(shop, Place.OWN_WRITES).call(connection -> {}))
                        .isNull();
            }

            assertThat(shop.outside.queryForObject("SELECT SUM(effects) FROM account", Integer.class))
                    .isOne();
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
            assertThat(warnings.texts()).singleElement().asString().contains("detached");
        }
    }
}
