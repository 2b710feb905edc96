package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.OrderAuditRequest;
import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.proto.PlaceOrderReply;
import io.coordkit.samples.proto.PlaceOrderRequest;
import io.coordkit.samples.service.H2Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("extended")
class CancelledOrderTest {
    private static final PlaceOrderRequest TOO_MUCH = PlaceOrderRequest.newBuilder()
            .setOrderNo("MUCH-1")
            .setCustomer("ann")
            .addLines(Line.newBuilder().setSku("SKU-010").setQuantity(1_000_000))
            .build();

    @TempDir
    private Path directory = Path.of("unset");

    /** The log deletes finished transactions after seven days. */
    @Test
    void orderThatWasOutOfStock_getsTheSameAnswer_afterTheLogHasForgottenIt() throws Exception {
        try (ServicesHere services = ServicesHere.start(directory)) {
            PlaceOrderReply first = place(services);
            assertThat(first.getCancelKind()).isEqualTo(CancelKind.OUT_OF_STOCK);
            assertThat(first.getReason()).contains("SKU-010");

            services.restartOrder(this::forgetTransactions);

            assertThat(place(services)).isEqualTo(first);
        }
    }

    private static PlaceOrderReply place(ServicesHere services) {
        OrderServiceGrpc.OrderServiceBlockingStub orders =
                OrderServiceGrpc.newBlockingStub(services.order()).withWaitForReady();
        PlaceOrderReply reply = orders.placeOrder(TOO_MUCH);
        // The audit waits until the transaction is finished.
        OrderAuditRequest audit =
                OrderAuditRequest.newBuilder().setDrainMillis(60_000).build();
        assertThat(orders.audit(audit)).toIterable().isNotEmpty();
        return reply;
    }

    private void forgetTransactions() throws Exception {
        try (HikariDataSource database = new H2Database(directory.resolve("order-db")).open();
                Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate("DELETE FROM coordkit_txn_log")).isPositive();
        }
    }
}
