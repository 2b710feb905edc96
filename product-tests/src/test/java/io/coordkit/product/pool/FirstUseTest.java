package io.coordkit.product.pool;

import static io.coordkit.product.pool.PooledShop.MAX_WAIT;
import static io.coordkit.product.pool.PooledShop.NOTE;
import static io.coordkit.product.pool.PooledShop.STOCK;
import static io.coordkit.product.pool.PooledShop.WALLET;
import static io.coordkit.product.pool.PooledShop.execute;
import static io.coordkit.product.pool.PooledShop.order;
import static io.coordkit.product.pool.PooledShop.trying;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.pool.PooledShop.Access;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A component that opens at its first use never waits for a connection that its callers hold. */
@Timeout(180)
@Tag("extended")
class FirstUseTest {
    @Test
    void stepsTakeTheFirstId_andSendTheFirstMessage() throws Exception {
        try (PooledShop shop = new PooledShop(10)) {
            CoordkitSetup setup = Coordkit.on(shop.pool).name("shop");
            PooledShop.Work numbered = connection -> {
                execute(connection, "SELECT pg_sleep(0.2)");
                setup.kit()
                        .outbox()
                        .send(
                                connection,
                                "mail",
                                "line " + setup.kit().ids("line").next(),
                                new byte[0]);
                execute(connection, NOTE);
            };
            try (Coordkit kit = setup.participant(STOCK, trying(numbered))
                    .participant(WALLET, trying(numbered))
                    .open()) {
                Crowd.run(IntStream.range(0, 16)
                        .<Callable<String>>mapToObj(i -> () -> order(kit, i % 2 == 0 ? STOCK : WALLET))
                        .toList());

                assertThat(shop.notes()).isEqualTo(16);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void fiftyRequestsHoldThePool_whenTheyFirstUseEachPart(Access access) throws Exception {
        Saga<String> note = Saga.named("note", 1, Codec.text())
                .then(SagaStep.<String>local("note", (step, input) -> execute(step.connection(), NOTE)));
        try (PooledShop shop = new PooledShop(10);
                Coordkit kit = Coordkit.on(shop.source(access))
                        .set("coordkit.pool-size", "10")
                        .open()) {
            CompletableFuture<Boolean> isFull = new CompletableFuture<>();
            CompletableFuture<Void> registered =
                    isFull.thenRunAsync(() -> kit.sagas().register(note), task -> new Thread(task).start());
            Callable<SagaState> request = () -> {
                try (Connection held = shop.pool.getConnection()) {
                    Patiently.await(
                            "the pool is exhausted",
                            MAX_WAIT,
                            () -> isFull.isDone()
                                    || shop.pool.getHikariPoolMXBean().getActiveConnections() == 10);
                    isFull.complete(true);
                    String id = "order-" + kit.ids("order").next();
                    kit.locks().mutex(id).acquire(MAX_WAIT).close();
                    held.setAutoCommit(false);
                    kit.outbox().send(held, "mail", id, new byte[0]);
                    held.commit();
                    registered.get();
                    return kit.sagas().start(note, id, "book").await(MAX_WAIT).state();
                }
            };

            assertThat(Crowd.run(Collections.nCopies(50, request))).containsOnly(SagaState.COMPLETED);
            assertThat(shop.notes()).isEqualTo(50);
        }
    }
}
