package io.coordkit.samples.inventory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.MultiHold;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Handle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReservationsTest {
    private static final BranchCall TRY = new BranchCall(
            "gid",
            "1",
            "inventory",
            Operation.TRY,
            1,
            new TxnOrigin("home", "order/1", 1, Instant.EPOCH),
            Payload.of(new byte[0]),
            "");

    private final JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");

    @AfterEach
    void close() {
        database.dispose();
    }

    @Test
    void orderWithoutStock_isRefusedOnH2_withoutLockingTheProduct() throws Exception {
        Stock stock = Stock.in(database);
        stock.add(List.of(new ProductFile.Product("tea", 250, 1)), Map.of());
        ReserveRequest request = ReserveRequest.newBuilder()
                .addLines(Line.newBuilder().setSku("tea").setQuantity(2))
                .build();

        try (LockClient locks = Locks.open("memory:" + UUID.randomUUID());
                MultiHold holds =
                        locks.multiLock(List.of(TryContext.lockOf("tea"))).acquire(Duration.ofMinutes(1));
                Handle confirm = stock.jdbi().open().begin();
                Handle order = stock.jdbi().open()) {
            confirm.execute("UPDATE products SET sold = sold + 1");
            Reservations reservations =
                    new Reservations(1, Map.of(BranchKey.of(TRY), new TryContext(holds, Map.of("tea", 1L))), false);
            try {
                assertThatThrownBy(() -> reservations.onTry(order, TRY, request))
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining("out of stock: tea");
            } finally {
                confirm.rollback();
            }
        }
    }
}
