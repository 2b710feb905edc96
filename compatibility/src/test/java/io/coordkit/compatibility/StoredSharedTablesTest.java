package io.coordkit.compatibility;

import static io.coordkit.product.kit.PaymentService.assertRefused;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.kit.PaymentService;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tables of release 4 have no column {@code origin_mark}. Two services have the same saga and the same destination. */
@Tag("slow")
@Tag("compatibility")
class StoredSharedTablesTest {
    private final PaymentService worker = new PaymentService();

    @Test
    void servicesShareTheWork_onlyIfTheySaySo() throws Exception {
        DataSource database = SqlDump.load(Database.POSTGRESQL, Released.data(4, "postgresql-backlogs.sql"));
        Database.execute(database, "TRUNCATE coordkit_saga, coordkit_outbox"); // the work of other services

        try (Coordkit api = sharing(database, "api").open();
                Coordkit jobs = sharing(database, "jobs").open()) {
            worker.order(api, "order-1");
            worker.order(jobs, "order-2");

            assertRefused(worker.on(database).name("api").set("coordkit.outbox.other-services", "share"), "saga");
            assertRefused(worker.on(database).name("web").set("coordkit.sagas.other-services", "share"), "destination");
        }
    }

    private CoordkitSetup sharing(DataSource database, String name) {
        return worker.on(database)
                .name(name)
                .set("coordkit.sagas.other-services", "share")
                .set("coordkit.outbox.other-services", "share");
    }
}
