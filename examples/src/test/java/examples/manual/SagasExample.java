package examples.manual;

import io.coordkit.Coordkit;
import io.coordkit.ServiceAccess;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/** The Java of docs/guides/sagas.md. */
abstract class SagasExample {
    record Order(String price) {}

    static final Codec<Order> ORDER_CODEC = Codec.of(
            order -> Codec.text().write(order.price()),
            bytes -> new Order(Codec.text().read(bytes)));
    static final ParticipantType<String, String> PAYMENTS = ParticipantType.of("payments", Codec.text(), Codec.text());

    abstract void takeStock(Connection connection, Order order) throws SQLException;

    abstract void returnStock(Connection connection, Order order) throws SQLException;

    abstract String callCarrier(String key, Order order);

    abstract void addInvoice(Connection connection, String receipt) throws SQLException;

    abstract void insertOrder(Connection connection, Order order) throws SQLException;

    abstract void show(String text);

    SagaStep<Order, Void> reserve = SagaStep.local(
            "reserve",
            (step, order) -> takeStock(step.connection(), order),
            (step, order) -> returnStock(step.connection(), order));
    SagaStep<Order, String> charge = SagaStep.remote("charge", PAYMENTS, (step, order) -> order.price());
    SagaStep<Order, String> ship = SagaStep.outside(
            "ship",
            KeyGuarantee.repeatsAnswers(Duration.ofHours(23)),
            Codec.text(),
            (step, order) -> callCarrier(step.key(), order));
    SagaStep<Order, Void> invoice =
            SagaStep.local("invoice", (step, order) -> addInvoice(step.connection(), step.result(charge)));

    Saga<Order> checkout = Saga.named("checkout", 1, ORDER_CODEC)
            .step(reserve)
            .step(charge)
            .pivot(ship)
            .then(invoice)
            .deadline(Duration.ofDays(3));

    void start(DataSource dataSource, ServiceAccess access, Order order) throws InterruptedException {
        Coordkit kit = Coordkit.on(dataSource)
                .saga(checkout)
                .participant(PAYMENTS, "http://payments:8081", access)
                .open();
        Sagas sagas = kit.sagas();

        SagaRun run = sagas.start(checkout, "order-17", order);
        SagaStatus status = run.await(Duration.ofSeconds(30)); // the saga continues if this wait ends first
        if (status.state().equals(SagaState.COMPLETED)) {
            show("Your parcel is " + run.result(ship).orElseThrow());
        }

        Optional<SagaRun> earlier = sagas.find("order-16"); // empty once the finished saga is deleted
        if (earlier.isEmpty() || !earlier.get().cancel("The customer has called")) {
            show("It is too late to cancel");
        }
    }

    void startInTransaction(Sagas sagas, Connection connection, Order order) throws SQLException {
        connection.setAutoCommit(false);
        insertOrder(connection, order);
        sagas.start(connection, checkout, "order-18", order);
        connection.commit();
    }
}
