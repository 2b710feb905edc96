package io.coordkit.txn.saga.crash;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaContext;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.saga.SqlSagas;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** The service that runs the sagas of orders. Its steps only add rows, so an effect that happens twice stays visible. */
final class OrderEngine implements AutoCloseable {
    static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());

    private final OrderMarks marks;
    private final HikariDataSource pool;
    private final Saga<String> longDeadline;
    private final Saga<String> hurried;
    private final Sagas sagas;

    /** @param threads more than the steps that stop, or wait for an early payment */
    OrderEngine(String url, OrderMarks marks, int threads, Duration lease) {
        this.marks = marks;
        pool = WatchedCommits.pool(url, threads + 5, marks);
        longDeadline = definition("patient", Duration.ofHours(1));
        hurried = definition("hurried", Duration.ofSeconds(1));
        sagas = Patiently.open(SqlSagas.builder(pool)
                .lease(lease)
                .pollInterval(Duration.ofMillis(300))
                .maxAttempts(Integer.MAX_VALUE)
                .threads(threads)::open);
        sagas.register(longDeadline, hurried);
    }

    /** Runs until the process is killed, or its parent has ended. */
    public static void main(String[] arguments) throws IOException {
        try (OrderEngine engine =
                new OrderEngine(arguments[0], OrderMarks.of("engine", arguments), 24, Duration.ofSeconds(2))) {
            for (PaidOrder order : engine.marks.orders) {
                new Thread(() -> engine.start(order)).start();
            }
            System.in.readAllBytes();
        }
    }

    void start(PaidOrder order) {
        Patiently.open(() -> sagas.start(order.canTimeOut() ? hurried : longDeadline, order.id(), ""));
    }

    private Saga<String> definition(String name, Duration timeout) {
        SagaStep<String, String> paid =
                SagaStep.signal(PAID, timeout, (step, input, payment) -> book(step, "refunded", payment));
        return Saga.named(name, 1, Codec.text())
                .step(SagaStep.local(
                        "reserve", (step, input) -> reserve(step), (step, input) -> book(step, "released", "")))
                .step(paid)
                .pivot(SagaStep.local("ship", (step, input) -> {
                    book(step, "used", step.result(paid));
                    refuseIf(step, PaidOrder.Story.UNSHIPPABLE);
                }));
    }

    private void reserve(SagaContext.Local step) throws IOException, SQLException {
        PaidOrder order = marks.order(step.sagaId());
        book(step, "reserved", "");
        marks.set(order, OrderMarks.RESERVING);
        if (order.isEarly()) {
            marks.await(order, OrderMarks.SENT);
        }
        refuseIf(step, PaidOrder.Story.SOLDOUT);
    }

    private void refuseIf(SagaContext step, PaidOrder.Story story) {
        if (marks.order(step.sagaId()).story() == story) {
            throw new RefusedException("The story says so");
        }
    }

    private static void book(SagaContext.Local step, String what, String payment) throws SQLException {
        book(step.connection(), step.sagaId(), what, payment);
    }

    static void book(Connection connection, String order, String what, String payment) throws SQLException {
        Statements.on(connection).update("INSERT INTO ledger VALUES (?, ?, ?)", what, payment, order);
    }

    @Override
    public void close() {
        sagas.close();
        pool.close();
    }
}
