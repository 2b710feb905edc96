package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.samples.data.OrderFile;
import io.coordkit.samples.proto.OrderRecord;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.service.H2Database;
import io.coordkit.testkit.Patiently;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An order whose process ended after storing it and before starting its transaction. */
@Tag("slow")
@Tag("extended")
class PendingOrderTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void pendingOrderWithoutATransaction_isPlacedAtTheNextStart() throws Exception {
        try (CapturedOutput log = new CapturedOutput();
                ServicesHere services = ServicesHere.start(directory)) {
            services.client();
            services.restartOrder(this::leavePending);

            OrderClient client = services.client();
            client.place(new OrderFile.Order("NEXT-1", "bob", Map.of("SKU-011", 2L)));
            String resumed = "gid=order:LEFT-1 resumed: ";
            Patiently.await(resumed, MAX_WAIT, () -> log.text().contains(resumed));
            assertThat(log.text()).contains(resumed + OrderState.ORDER_CONFIRMED);
            Snapshot stored = client.audit(MAX_WAIT);
            assertThat(Ledger.breaches(stored, Set.of("LEFT-1", "NEXT-1"))).isEmpty();
            assertThat(stored.orders()).extracting(OrderRecord::getState).containsOnly(OrderState.ORDER_CONFIRMED);
        }
    }

    private void leavePending() throws Exception {
        try (HikariDataSource database = new H2Database(directory.resolve("order-db")).open();
                Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO id_journal (tag, id, issued_at) VALUES ('order', 17, LOCALTIMESTAMP)");
            statement.execute("INSERT INTO orders (order_no, order_id, gid, customer, state, reason, amount_cents)"
                    + " SELECT 'LEFT-1', 17, 'order:LEFT-1', 'ann', 'PENDING', '', 549");
            statement.execute("INSERT INTO order_lines (order_no, sku, quantity) VALUES ('LEFT-1', 'SKU-010', 1)");
        }
    }
}
