package io.coordkit.console.internal.web;

import static io.coordkit.testkit.internal.RawType.raw;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.net.ConnectException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** An application with all components. Its participants, steps and destinations fail until they are repaired. */
final class Shop implements AutoCloseable {
    static final Duration MAX_WAIT = Duration.ofMinutes(2);

    final Set<String> repaired = ConcurrentHashMap.newKeySet();
    final String database;
    final Coordkit kit;

    /** The beginning of each failure's message. */
    volatile String error = "Connection refused";

    /** Runs before each step and delivery. */
    volatile Runnable beforeWork = () -> {};

    private final Saga<String> checkout = Saga.named("checkout", 1, Codec.text())
            .then(SagaStep.<String>local("pay", (step, failing) -> work("pay", failing)))
            .then(SagaStep.<String>local("ship", (step, failing) -> work("ship", failing)));

    Shop() {
        this(Servers.shared().h2().createDatabase(newName()));
    }

    Shop(String database) {
        this(database, database);
    }

    Shop(String database, String log) {
        this.database = database;
        repaired.add("orders");
        Map<String, String> settings = new HashMap<>(Map.of(
                "coordkit.locks.uri", "memory:" + newName(),
                "coordkit.locks.ttl", "PT5M",
                "coordkit.ids.order.type", "segment",
                "coordkit.ids.order.store", database,
                "coordkit.tcc.log", log,
                "coordkit.tcc.max-attempts", "2",
                "coordkit.tcc.participants.orders", "app:orders",
                "coordkit.tcc.participants.inventory", "app:inventory",
                "coordkit.tcc.participants.payment", "app:payment"));
        settings.putAll(Map.of(
                "coordkit.sagas.database", database,
                "coordkit.sagas.max-attempts", "1",
                "coordkit.outbox.database", database,
                "coordkit.outbox.retry-first", "P1D",
                "coordkit.outbox.retry-max", "P1D"));
        kit = Patiently.open(() -> Coordkit.open(CoordkitConfig.fromMap(settings)
                .withClients(Map.of(
                        "orders", participant("orders"),
                        "inventory", participant("inventory"),
                        "payment", participant("payment")))));
        kit.sagas().register(checkout);
        kit.outbox().deliverTo("mail", message -> work("mail", "mail"));
        kit.outbox().deliverTo("sms", message -> work("sms", "sms"));
    }

    static String newName() {
        return "shop_" + UUID.randomUUID().toString().substring(0, 8);
    }

    private void work(String name, String failing) throws ConnectException {
        beforeWork.run();
        if (name.equals(failing) && !repaired.contains(name)) {
            throw new ConnectException(error);
        }
    }

    private BranchEndpoint participant(String name) {
        return call -> call.operation() == Operation.TRY || repaired.contains(name)
                ? CompletableFuture.completedFuture(new BranchReply.Done())
                : CompletableFuture.failedFuture(new ConnectException(error + " for " + call.gid()));
    }

    /** Runs a transaction, and waits until it needs attention. */
    void order(String gid, String... participants) throws InterruptedException {
        kit.tcc().begin(gid).timeout(MAX_WAIT).run(tx -> {
            tx.enlist(raw("orders"), new byte[24]);
            for (String participant : participants) {
                tx.enlist(raw(participant), new byte[40]);
            }
            return gid;
        });
        Patiently.await(
                "the coordinator gives up",
                MAX_WAIT,
                () -> kit.tcc().admin().needingAttention(100).stream()
                        .anyMatch(status -> status.gid().equals(gid)));
    }

    /** Starts a saga, and waits until it has stopped in this step. */
    void checkout(String id, String step) {
        var _ = kit.sagas().start(checkout, id, step);
        Patiently.await(
                "the saga stops",
                MAX_WAIT,
                () -> kit.sagas()
                        .admin()
                        .show(id)
                        .filter(SagaDetails::needsAttention)
                        .isPresent());
    }

    /** Sends a message, and returns its ID when its delivery has failed. */
    String message(String destination, String key) throws SQLException {
        String id = kit.outbox()
                .inTransaction(connection -> kit.outbox().send(connection, destination, key, key.getBytes(UTF_8)));
        Patiently.await(
                "the delivery fails",
                MAX_WAIT,
                () -> kit.outbox()
                        .admin()
                        .show(id)
                        .filter(each -> each.failures() == 1 && !each.isBeingDelivered())
                        .isPresent());
        return id;
    }

    @Override
    public void close() {
        kit.close();
    }
}
