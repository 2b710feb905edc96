package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.codec.JacksonCodecs;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.math.BigDecimal;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/**
 * Sagas with local, remote and external steps, and the guard of their participant. An ID says where its saga stalls.
 */
final class SagaBacklog implements Backlog {
    /** Its components are not in the order that the JSON has. */
    record Order(BigDecimal price, String city) {}

    private static final Order ORDER = new Order(new BigDecimal("19.90"), "K\u00f6ln");
    private static final Codec<Order> JSON = JacksonCodecs.of(Order.class);
    private static final ParticipantType<Order, String> PAYMENTS = ParticipantType.of("payments", JSON, Codec.text());

    private static final List<String> COMPLETING =
            List.of("shipped", "take-fails", "charge-hangs", "label-hangs", "invoice-refused");
    private static final List<String> WITHOUT_CARRIER = List.of("void-hangs", "refund-hangs");
    private static final String DECLINED = "refusal-hangs";
    private static final String CANCELLED = "cancelled";

    private final Effects effects;
    private final Stalls stalls;
    private final GuardedSagaParticipant payments;
    private final Saga<Order> saga;
    private final Sagas sagas;
    private final Set<String> lostReplies = ConcurrentHashMap.newKeySet();
    private volatile SagaEndpoint route;

    SagaBacklog(DataSource database, Stalls stalls) {
        this.effects = new Effects(database);
        this.stalls = stalls;
        this.payments = GuardedSagaParticipant.on(
                        database,
                        PAYMENTS,
                        (step, order) -> {
                            stalls.refuseIf(step.sagaId().equals(DECLINED));
                            Effects.add(step.connection(), step.sagaId(), "charge " + order.price());
                            return "receipt";
                        },
                        (step, order, receipt) -> Effects.add(
                                step.connection(), step.sagaId(), "refund " + order.price() + " " + receipt))
                .open();
        this.route = payments;
        this.saga = define();
        this.sagas = SqlSagas.builder(database)
                .participant("payments", new LosingReplies())
                .lease(LEASE)
                .pollInterval(POLL)
                .callTimeout(CALL_TIMEOUT)
                .retention(MEMORY)
                .open()
                .register(saga);
    }

    SagaEndpoint participant() {
        return payments;
    }

    private Saga<Order> define() {
        SagaStep<Order, String> take = SagaStep.local(
                "take",
                Codec.text(),
                (step, order) -> {
                    Effects.add(step.connection(), step.sagaId(), "take");
                    stalls.failIf(step.sagaId().equals("take-fails"));
                    return "piece";
                },
                (step, order, piece) -> Effects.add(step.connection(), step.sagaId(), "return " + piece));
        SagaStep<Order, String> charge = SagaStep.remote("charge", PAYMENTS, (step, order) -> order);
        SagaStep<Order, String> label = SagaStep.outside(
                "label",
                KeyGuarantee.repeatsAnswers(MEMORY),
                Codec.text(),
                (step, order) -> {
                    effects.addOnce(step.key(), step.sagaId(), "label");
                    stalls.hangIf(step.sagaId().equals("label-hangs"));
                    stalls.failIf(step.sagaId().equals(CANCELLED));
                    return "parcel";
                },
                (step, order, parcel) -> {
                    effects.addOnce(step.key(), step.sagaId(), "void " + parcel);
                    stalls.hangIf(step.sagaId().equals("void-hangs"));
                });
        SagaStep<Order, Void> ship = SagaStep.local("ship", (step, order) -> {
            stalls.refuseIf(WITHOUT_CARRIER.contains(step.sagaId()));
            Effects.add(step.connection(), step.sagaId(), "ship " + step.result(take) + " " + step.result(label));
        });
        SagaStep<Order, Void> invoice = SagaStep.local("invoice", (step, order) -> {
            stalls.refuseIf(step.sagaId().equals("invoice-refused"));
            Effects.add(step.connection(), step.sagaId(), "invoice " + step.result(charge) + " " + order.city());
        });
        return Saga.named("order", 1, JSON)
                .step(take)
                .step(charge)
                .step(label)
                .pivot(ship)
                .then(invoice)
                .deadline(MEMORY);
    }

    @Override
    public void leave() throws InterruptedException {
        COMPLETING.forEach(this::start);
        WITHOUT_CARRIER.forEach(this::start);
        start(DECLINED);
        SagaRun cancelled = start(CANCELLED);
        effects.await(CANCELLED, 3);
        assertThat(cancelled.cancel("The customer has called")).isTrue();

        assertCompleted("shipped");
        assertThat(end("invoice-refused").needsAttention()).isTrue();
        effects.await("label-hangs", 3);
        effects.await("void-hangs", 4);
        Patiently.await("three lost replies", MAX_WAIT, () -> lostReplies.size() == 3);
        Patiently.await("a failed step", MAX_WAIT, () -> show("take-fails").attempts() > 0);
    }

    @Override
    public void share(URI other) throws InterruptedException {
        route = HttpEndpoints.sagaParticipant(other, HttpAccess.open());
        for (int i = 0; i < ROUNDS; i++) {
            start("of-both-" + i);
            start(stalls + "-" + i);
            assertCompleted("of-both-" + i);
            assertCompleted(stalls + "-" + i);
        }
        route = payments;
        assertThat(show("label-hangs").step()).as("the saga of a living owner").contains("label");
    }

    @Override
    public void finish() throws InterruptedException {
        SagaDetails refused = show("invoice-refused");
        assertThat(refused.needsAttention()).isTrue();
        assertThat(sagas.admin().retry(refused.id(), refused.revision(), "operator", "repaired"))
                .isTrue();

        for (String id : COMPLETING) {
            assertThat(start(id).isNew()).as("a repeated start of %s", id).isFalse();
            assertCompleted(id);
        }
        String[] undone = {"take", "charge 19.90", "label", "void parcel", "refund 19.90 receipt", "return piece"};
        for (String id : WITHOUT_CARRIER) {
            assertEnd(id, SagaState.COMPENSATED, undone);
            assertThat(show(id).businessCode()).isEqualTo("declined");
        }
        assertEnd(CANCELLED, SagaState.COMPENSATED, undone);
        assertThat(show(CANCELLED).reason()).contains("The customer has called");
        assertEnd(DECLINED, SagaState.COMPENSATED, "take", "return piece");
        assertThat(show(DECLINED).reason()).contains("Declined in K\u00f6ln");
    }

    private void assertCompleted(String id) throws InterruptedException {
        assertEnd(
                id,
                SagaState.COMPLETED,
                "take",
                "charge 19.90",
                "label",
                "ship piece parcel",
                "invoice receipt K\u00f6ln");
    }

    private void assertEnd(String id, SagaState state, String... expected) throws InterruptedException {
        assertThat(end(id).state()).as(id).isEqualTo(state);
        assertThat(effects.of(id)).as(id).containsExactly(expected);
    }

    private SagaRun start(String id) {
        return sagas.start(saga, id, ORDER);
    }

    private SagaStatus end(String id) throws InterruptedException {
        return sagas.find(id).orElseThrow().await(MAX_WAIT);
    }

    private SagaDetails show(String id) {
        return sagas.admin().show(id).orElseThrow();
    }

    @Override
    public void close() {
        sagas.close();
        payments.close();
    }

    /** Loses replies after the guard has committed, so that the next owner of the saga retries the call. */
    private final class LosingReplies implements SagaEndpoint {
        @Override
        public CompletionStage<TryReply> act(SagaCall call) {
            return route.act(call).thenCompose(reply -> pass(call, reply, Set.of("charge-hangs", DECLINED)));
        }

        @Override
        public CompletionStage<BranchReply> compensate(SagaCall call) {
            return route.compensate(call).thenCompose(reply -> pass(call, reply, Set.of("refund-hangs")));
        }

        @Override
        public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
            return route.forget(participant, runs);
        }

        private <T> CompletionStage<T> pass(SagaCall call, T reply, Set<String> except) {
            if (stalls.at(except.contains(call.sagaId()))) {
                lostReplies.add(call.sagaId());
                return new CompletableFuture<>();
            }
            return CompletableFuture.completedStage(reply);
        }
    }
}
