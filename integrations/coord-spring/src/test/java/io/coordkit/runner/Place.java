package io.coordkit.runner;

import static io.coordkit.testkit.internal.RawType.raw;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.saga.SagaState;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.sql.SQLException;
import java.time.Instant;
import java.util.UUID;

/** The six places that run the application's code in a transaction with a row of Coordkit. */
enum Place {
    TCC_STEP("coordkit_tcc_guard WHERE state = 1 AND gid = '%s'") {
        @Override
        void call(Shop shop, String id) {
            TxnOrigin origin =
                    new TxnOrigin("home", "coordinator/1", 1, Instant.now().plus(Shop.MAX_WAIT));
            requireDone(ServedCalls.serve(() -> shop.stock.call(new BranchCall(
                            id, "1", "stock", Operation.TRY, 1, origin, Payload.of(id.getBytes(UTF_8)), "")))
                    .toCompletableFuture()
                    .join());
        }
    },
    OWN_WRITES("coordkit_txn_log WHERE state IN (1, 3) AND gid = '%s'") {
        @Override
        void call(Shop shop, String id) throws InterruptedException {
            shop.kit
                    .tcc()
                    .begin(id)
                    .timeout(Shop.MAX_WAIT)
                    .run(
                            tx -> tx.enlist(raw("willing"), new byte[0]),
                            (connection, branch) -> shop.runScript(id, connection))
                    .orElseThrow();
        }
    },
    LOCAL_STEP("coordkit_saga WHERE done = 1 AND id = '%s'") {
        @Override
        void call(Shop shop, String id) throws InterruptedException {
            if (!shop.kit
                    .sagas()
                    .start(shop.saga, id, id)
                    .await(Shop.MAX_WAIT)
                    .state()
                    .equals(SagaState.COMPLETED)) {
                throw new IllegalStateException(
                        shop.kit.sagas().admin().show(id).orElseThrow().lastError());
            }
        }
    },
    SAGA_PARTICIPANT("coordkit_saga_guard WHERE saga_id = '%s'") {
        @Override
        void call(Shop shop, String id) {
            SagaCall call = SagaCall.of(
                    UUID.randomUUID().toString().replace("-", ""), "charge", id, "checkout", "payments", Instant.now());
            requireDone(shop.payments
                    .act(call.withRequest(Payload.of(id.getBytes(UTF_8))))
                    .toCompletableFuture()
                    .join()
                    .reply());
        }
    },
    ONCE("coordkit_inbox WHERE seen = 1 AND receiver = '%s'") {
        @Override
        void call(Shop shop, String id) throws SQLException {
            shop.kit.inbox(id).once("1", connection -> shop.runScript(id, connection));
        }
    },
    IN_TRANSACTION("coordkit_outbox WHERE destination = '%s'") {
        @Override
        void call(Shop shop, String id) throws SQLException {
            shop.kit.outbox().inTransaction(connection -> {
                shop.runScript(id, connection);
                return shop.kit.outbox().send(id, null, new byte[0]);
            });
        }
    };

    private final String row;

    Place(String row) {
        this.row = row;
    }

    /** Runs the script with this ID. Returns only if Coordkit reports a commit. */
    abstract void call(Shop shop, String id) throws SQLException, InterruptedException;

    /** Whether Coordkit's row is committed. */
    boolean hasRow(Shop shop, String id) {
        return !shop.outside
                .queryForList("SELECT 1 FROM " + row.replace("%s", id))
                .isEmpty();
    }

    /** Whether the application makes this call, while Coordkit starts the others. */
    boolean isOwnCall() {
        return this == OWN_WRITES || this == ONCE || this == IN_TRANSACTION;
    }

    private static void requireDone(BranchReply reply) {
        if (reply instanceof BranchReply.Refused refused) {
            throw new IllegalStateException(refused.reason());
        }
    }
}
