package io.coordkit.compatibility;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.kit.PaymentService.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.kit.PaymentService;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A released service and current ones have the same saga and the same destination. */
@Tag("slow")
@Tag("compatibility")
class SharedTablesSideBySideTest {
    private final PaymentService worker = new PaymentService();

    @Test
    void onTablesOfTheRelease_oldAndNewServicesShareTheWork_unlessOneRefuses(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        try (Bookshop database = new Bookshop(Database.POSTGRESQL);
                ChildJvm old = ChildJvm.startOn(
                        Released.classPath(Released.FOURTH),
                        PaymentService.class,
                        output,
                        database.pool.getJdbcUrl())) {
            Patiently.await(
                    "the old service",
                    MAX_WAIT,
                    () -> contentOf(output.toFile()).contains("ready to order"));
            try (Coordkit api = worker.on(database.pool).name("api").open();
                    Coordkit jobs = worker.on(database.pool).name("jobs").open()) {
                worker.order(api, "order-1");
                worker.order(jobs, "order-2");
                old.tell("");
                assertThat(old.waitFor(MAX_WAIT)).hasValue(0);

                assertRefused(
                        worker.on(database.pool).name("api").set("coordkit.sagas.other-services", "refuse"), "saga");
                assertRefused(
                        worker.on(database.pool).name("api").set("coordkit.outbox.other-services", "refuse"),
                        "destination");
            }
        }
    }
}
