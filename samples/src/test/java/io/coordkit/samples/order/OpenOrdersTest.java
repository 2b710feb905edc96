package io.coordkit.samples.order;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.service.H2Database;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When an audit may begin, while orders that a crash left pending are resumed in the background. */
class OpenOrdersTest {
    private final HikariDataSource database;
    private final OrderStore store;

    OpenOrdersTest(@TempDir Path directory) {
        database = new H2Database(directory.resolve("order")).open();
        store = OrderStore.in(database);
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void hasOpen_isFalse_onceSeveralOpenOrdersAreConfirmed() {
        List<String> orders = List.of("O-1", "O-2", "O-3");
        orders.forEach(orderNo -> store.claim(order(orderNo), orders.indexOf(orderNo)));
        assertThat(store.hasOpen()).isTrue();

        orders.forEach(this::confirm);

        assertThat(store.hasOpen()).isFalse();
    }

    @Test
    void orderThatCommitsRightAfterTheLogWasRead_keepsTheAuditWaiting() {
        store.claim(order("O-1"), 1);
        AtomicBoolean committing = new AtomicBoolean();
        BooleanSupplier hasUnfinished = () -> {
            boolean before = committing.getAndSet(true);
            confirm("O-1");
            return before;
        };

        assertThat(OrderAuditor.isBusy(store, hasUnfinished)).isTrue();
    }

    @Test
    void auditWaits_untilTheTransactionOfAConfirmedOrderIsFinished() {
        store.claim(order("O-1"), 1);
        confirm("O-1");

        assertThat(OrderAuditor.isBusy(store, () -> true)).isTrue();
        assertThat(OrderAuditor.isBusy(store, () -> false)).isFalse();
    }

    private void confirm(String orderNo) {
        store.jdbi().useHandle(handle -> store.move(handle, orderNo, "PENDING", "CONFIRMED"));
    }

    private static NewOrder order(String orderNo) {
        return new NewOrder(
                orderNo,
                "C-1",
                List.of(Line.newBuilder().setSku("tea").setQuantity(1).build()),
                250);
    }
}
