package io.coordkit.samples.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.JournaledIds;
import io.coordkit.samples.service.Participants;
import io.coordkit.samples.service.RefusalCodes;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccListSteps;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Handle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReservationsTest {
    private final JdbcConnectionPool database =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "", "");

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

        TxnOrigin origin = new TxnOrigin("home", "order/1", 1, Instant.now().plusSeconds(600));
        BranchCall call = new BranchCall(
                "gid", "1", "inventory", Operation.TRY, 1, origin, Payload.of(request.toByteArray()), "");

        try (LockClient locks = Locks.open("memory:" + UUID.randomUUID());
                IdGenerator ids = SnowflakeIds.fixedWorker(Reservations.ID_TAG, 1);
                GuardedParticipant inventory = GuardedParticipant.on(database, Participants.INVENTORY, steps(ids))
                        .lockingTries(locks, Duration.ofMinutes(1), TccInventory::locks)
                        .asksNobody()
                        .open();
                Handle confirm = stock.jdbi().open().begin()) {
            confirm.execute("UPDATE products SET sold = sold + 1");
            try {
                assertThat(inventory.call(call).toCompletableFuture().join())
                        .isEqualTo(new RefusedException(RefusalCodes.OUT_OF_STOCK, "out of stock: tea").toReply());
            } finally {
                confirm.rollback();
            }
        }
    }

    private TccListSteps<ReserveRequest, Void> steps(IdGenerator ids) {
        return new TccInventory(database, new Reservations(false), 1).steps(JournaledIds.in(database, () -> ids));
    }

    /** The confirms wait while a try of the last order keeps the participant's only thread. */
    @Test
    void listOfConfirms_sellsTheSumOfEachProduct() {
        Stock stock = Stock.in(database);
        stock.add(List.of(new ProductFile.Product("cup", 900, 10), new ProductFile.Product("tea", 250, 10)), Map.of());
        CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        try (LockClient locks = Locks.open("memory:" + UUID.randomUUID());
                IdGenerator ids = SnowflakeIds.fixedWorker(Reservations.ID_TAG, 1)) {
            TccListSteps<ReserveRequest, Void> real = steps(ids);
            TccSteps<ReserveRequest, Void> steps = TccSteps.of(
                    (step, request) -> {
                        if (step.gid().equals("last")) {
                            hasBegun.complete(true);
                            mayEnd.join();
                        }
                        return real.onTry(step, request);
                    },
                    (step, request, none) -> fail("a single confirm"),
                    real::onCancel,
                    real::onConfirmList);
            try (GuardedParticipant inventory = GuardedParticipant.on(database, Participants.INVENTORY, steps)
                    .lockingTries(locks, Duration.ofMinutes(1), TccInventory::locks)
                    .threads(1)
                    .asksNobody()
                    .open()) {
                send(inventory, "first", Operation.TRY, 2, "cup", "tea").join();
                send(inventory, "second", Operation.TRY, 3, "tea").join();
                CompletableFuture<BranchReply> last = send(inventory, "last", Operation.TRY, 1, "tea");
                assertThat(hasBegun).succeedsWithin(Duration.ofMinutes(1));
                List<CompletableFuture<BranchReply>> answers = List.of(
                        last,
                        send(inventory, "first", Operation.CONFIRM, 2, "cup", "tea"),
                        send(inventory, "second", Operation.CONFIRM, 3, "tea"));
                mayEnd.complete(true);
                assertThat(answers).allMatch(answer -> answer.join() instanceof BranchReply.Done);
            }
        }

        assertThat(texts(stock, "SELECT CONCAT_WS(' ', sku, available, reserved, sold) FROM products"))
                .containsExactlyInAnyOrder("cup 8 0 2", "tea 4 1 5");
        assertThat(texts(stock, "SELECT CONCAT_WS(' ', gid, state) FROM reservations"))
                .containsExactlyInAnyOrder("first SOLD", "first SOLD", "second SOLD", "last RESERVED");
    }

    private static CompletableFuture<BranchReply> send(
            GuardedParticipant inventory, String gid, Operation operation, int quantity, String... skus) {
        ReserveRequest.Builder request = ReserveRequest.newBuilder().setOrderNo(gid);
        Stream.of(skus)
                .forEach(sku -> request.addLines(Line.newBuilder().setSku(sku).setQuantity(quantity)));
        TxnOrigin origin = new TxnOrigin("home", "order/1", 1, Instant.parse("2200-01-01T00:00:00Z"));
        Payload payload = Payload.of(request.build().toByteArray());
        return inventory
                .call(new BranchCall(gid, "1", "inventory", operation, 1, origin, payload, ""))
                .toCompletableFuture();
    }

    private static List<String> texts(Stock stock, String query) {
        return stock.jdbi()
                .withHandle(db -> db.select(query).mapTo(String.class).list());
    }
}
