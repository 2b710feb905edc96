package io.coordkit.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** A running application with sagas and an outbox. Its steps and its destination "mail" fail while they are down. */
final class SagaShop implements AutoCloseable {
    /** The names of steps, and the contents of messages, that fail. */
    final Set<String> down = ConcurrentHashMap.newKeySet();

    /** What has succeeded, such as {@code undo reserve order-1}, and the contents of the delivered messages. */
    final List<String> done = new CopyOnWriteArrayList<>();

    final Saga<String> checkout = Saga.named("checkout", 1, Codec.text())
            .step(SagaStep.<String>local(
                    "reserve",
                    (step, input) -> work("reserve", step.sagaId()),
                    (step, input) -> work("undo reserve", step.sagaId())))
            .step(SagaStep.<String>local("pay", (step, input) -> work("pay", step.sagaId()), (step, input) -> {}))
            .then(SagaStep.<String>local("ship", (step, input) -> work("ship", step.sagaId())));

    /** Its service forgets the key of a call before the saga has used up its attempts. */
    final Saga<String> refund = Saga.named("refund", 2, Codec.text())
            .then(SagaStep.<String>outside(
                    "bank",
                    KeyGuarantee.repeatsAnswers(Duration.ofSeconds(1)),
                    (step, input) -> work("bank", step.sagaId())));

    final Map<String, String> settings;
    final Coordkit kit;

    /** A saga needs attention after its first failure, and a message then waits for hours. */
    SagaShop(String url) {
        this(url, Map.of("coordkit.sagas.max-attempts", "1"));
    }

    SagaShop(String url, Map<String, String> more) {
        settings = new HashMap<>(more);
        settings.put("coordkit.sagas.database", url);
        settings.put("coordkit.sagas.poll-interval", "PT0.1S");
        settings.put("coordkit.sagas.lease", "PT10M");
        settings.put("coordkit.outbox.database", url);
        settings.put("coordkit.outbox.poll-interval", "PT0.1S");
        settings.put("coordkit.outbox.retry-first", "P1D");
        settings.put("coordkit.outbox.retry-max", "P1D");
        kit = Patiently.open(() -> Coordkit.open(CoordkitConfig.fromMap(settings)));
        kit.sagas().register(checkout, refund);
        kit.outbox().deliverTo("mail", message -> work(new String(message.bytes(), UTF_8), "sent"));
    }

    private void work(String what, String id) {
        if (down.contains(what)) {
            throw new IllegalStateException("no answer from db://app:hush@host");
        }
        done.add(what + " " + id);
    }

    Ctl ctl(String... arguments) {
        return Ctl.with(settings, arguments);
    }

    /** Starts a saga, and waits until it has stopped in this step. */
    void stuck(Saga<String> saga, String id, String step) {
        down.add(step);
        var _ = kit.sagas().start(saga, id, TxnShop.PAYLOAD);
        await(id, SagaDetails::needsAttention);
    }

    /** Starts a saga, and returns when it waits for the signal "paid". */
    void waiting(String id) {
        Saga<String> invoice = Saga.named("invoice", 1, Codec.text())
                .then(SagaStep.signal(SagaSignal.named("paid", Codec.text()), Duration.ofDays(1)));
        var _ = kit.sagas().register(invoice).start(invoice, id, TxnShop.PAYLOAD);
        await(id, saga -> saga.waitsFor().isPresent());
    }

    void awaitState(String id, SagaState state) {
        await(id, saga -> saga.state().equals(state));
    }

    private void await(String id, Predicate<SagaDetails> condition) {
        TxnShop.await(
                "saga " + id,
                () -> kit.sagas().admin().show(id).filter(condition).isPresent());
    }

    String send(String destination, String key, String content) throws SQLException {
        return kit.outbox()
                .inTransaction(connection -> kit.outbox().send(connection, destination, key, content.getBytes(UTF_8)));
    }

    /** Sends a message, and returns its ID when it has failed once. */
    String blocked(String key, String content) throws SQLException {
        down.add(content);
        String id = send("mail", key, content);
        TxnShop.await(
                "the failure of " + content,
                () -> kit.outbox()
                        .admin()
                        .show(id)
                        .filter(each -> each.failures() == 1 && !each.isBeingDelivered())
                        .isPresent());
        return id;
    }

    void awaitDelivery(String content) {
        TxnShop.await("the delivery of " + content, () -> done.contains(content + " sent"));
    }

    @Override
    public void close() {
        kit.close();
    }
}
