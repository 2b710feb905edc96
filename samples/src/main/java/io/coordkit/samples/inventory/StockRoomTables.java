package io.coordkit.samples.inventory;

import io.coordkit.samples.inventory.basket.Baskets;
import io.coordkit.samples.inventory.delivery.Deliveries;
import io.coordkit.samples.service.StartupException;
import java.time.InstantSource;
import java.util.Optional;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tables that release 1 did not have. */
record StockRoomTables(Deliveries deliveries, Baskets baskets) {
    private static final Logger log = LoggerFactory.getLogger(StockRoomTables.class);

    /** Creates missing tables. The result is empty if the database does not allow this. Orders do not need the tables. */
    static Optional<StockRoomTables> in(DataSource database) {
        try {
            return Optional.of(
                    new StockRoomTables(Deliveries.in(database), Baskets.in(database, InstantSource.system())));
        } catch (StartupException e) {
            log.warn(
                    "Orders work as usual, but deliveries, baskets and the list of locks are not available. The next start"
                            + " tries again. Cause: {}",
                    e.getMessage());
            return Optional.empty();
        }
    }
}
