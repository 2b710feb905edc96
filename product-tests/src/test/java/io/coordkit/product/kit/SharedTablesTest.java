package io.coordkit.product.kit;

import static io.coordkit.product.kit.PaymentService.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several services have the same saga and the same destination. */
@Tag("slow")
@Tag("extended")
class SharedTablesTest {
    private final PaymentService worker = new PaymentService();

    @ParameterizedTest
    @EnumSource
    void anotherServiceIsRefused_alsoWhileTheFirstIsDown(Database kind) {
        try (Bookshop database = new Bookshop(kind)) {
            DataSource pool = database.pool;
            Coordkit shop = worker.on(pool).name("shop").open();
            try (shop) {
                assertRefused(Coordkit.on(pool).name("billing").saga(worker.payment(2)), "saga 'payment'");
                assertRefused(
                        worker.on(pool).name("billing").set("coordkit.sagas.other-services", "share"),
                        "destination 'mail'");
                worker.on(pool).open().close();
            }
            assertRefused(worker.on(pool).name("store"), "");
        }
    }

    @Test
    void unnamedServices_sendDifferentKeys_forEqualSagasAndMessages() throws Exception {
        for (int service = 0; service < 2; service++) {
            try (Bookshop database = new Bookshop(Database.H2);
                    Coordkit kit = worker.on(database.pool).open()) {
                worker.order(kit, "order-1");
            }
        }
        assertThat(worker.keys).hasSize(4).doesNotHaveDuplicates();
    }
}
