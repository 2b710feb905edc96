package examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.Coordkit;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The Java of docs/guides/signals.md. {@link SignalsExampleTest} runs it. */
abstract class SignalsExample {
    record Order(String sku) {}

    record Reminder(String text, Instant sendAt) {}

    record Event(String type, String orderId, Payment payment) {}

    record Payment(String id, long cents) {}

    static final SagaSignal<Payment> PAID = SagaSignal.named("paid", JacksonCodecs.of(Payment.class), Payment::id);

    private final JdbcConnectionPool database =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "", "");
    private final Queue<String> delivered = new ConcurrentLinkedQueue<>();
    private final Order order = new Order("teapot");
    private Coordkit kit;

    SagaStep<Order, Void> reserve = SagaStep.local(
            "reserve",
            (step, order) -> mail(step.connection(), "reserved"),
            (step, order) -> mail(step.connection(), "released"));

    SagaStep<Order, Payment> paid =
            SagaStep.signal(PAID, Duration.ofMinutes(30), (step, order, payment) -> refund(step.connection(), payment));
    SagaStep<Order, Void> ship =
            SagaStep.local("ship", (step, order) -> addShipment(step.connection(), order, step.result(paid)));

    Saga<Order> checkout = Saga.named("checkout", 1, JacksonCodecs.of(Order.class))
            .step(reserve)
            .step(paid)
            .pivot(ship);

    Saga<Reminder> reminder = Saga.named("reminder", 1, JacksonCodecs.of(Reminder.class))
            .step(SagaStep.sleepUntil("wait", (step, input) -> input.sendAt()))
            .then(SagaStep.local(
                    "send",
                    (step, input) -> kit.outbox().send(step.connection(), "mail", null, Codec.text(), input.text())));

    void refund(Connection connection, Payment payment) throws SQLException {
        kit.outbox().send(connection, "refunds", null, PAID.codec(), payment);
    }

    void onWebhook(Event event) throws SQLException {
        Payment payment = event.payment();
        kit.inbox("payments").once(event.type() + " " + payment.id(), connection -> {
            if (event.type().equals("failed")) {
                mail(connection, "Please try another card"); // the saga still waits
            } else if (event.type().equals("succeeded")) {
                SignalOutcome outcome = kit.sagas().signal(connection, event.orderId(), PAID, payment);
                if (outcome.isRejected()) {
                    refund(connection, payment);
                } else if (!outcome.isTaken()) {
                    throw new IllegalStateException("Not now: " + outcome); // the provider sends it again
                }
            }
        });
    }

    String move(String oldId, Reminder later) throws SQLException {
        Optional<SagaRun> old = kit.sagas().find(oldId); // empty once the finished saga is deleted
        String newId = UUID.randomUUID().toString();
        return kit.outbox().inTransaction(connection -> {
            saveReminderId(connection, newId); // in your own table
            kit.sagas().start(connection, reminder, newId, later);
            if (old.isEmpty() || !old.get().cancel(connection, "Moved")) {
                throw new IllegalStateException("It is too late to move this reminder"); // rolls everything back
            }
            return newId;
        });
    }

    private static void saveReminderId(Connection connection, String id) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement("UPDATE basket SET reminder = ?")) {
            update.setString(1, id);
            update.executeUpdate();
        }
    }

    private void paid(String paymentId) throws SQLException {
        onWebhook(new Event("succeeded", "order-17", new Payment(paymentId, 1900)));
    }

    private void addShipment(Connection connection, Order shipped, Payment payment) throws SQLException {
        mail(connection, shipped.sku() + " for " + payment.cents());
    }

    private void mail(Connection connection, String text) throws SQLException {
        kit.outbox().send(connection, "mail", null, Codec.text(), text);
    }

    @BeforeEach
    void open() {
        database.setMaxConnections(30);
        kit = Coordkit.on(database)
                .saga(checkout)
                .saga(reminder)
                .destination("mail", message -> delivered.add(message.read(Codec.text())))
                .destination(
                        "refunds",
                        message -> delivered.add(
                                "refund " + message.read(PAID.codec()).id()))
                .open();
    }

    @AfterEach
    void close() {
        kit.close();
        database.dispose();
    }

    @Test
    void aPaymentShipsOnce_andASecondPaymentIsRefunded() throws Exception {
        assertThatIllegalStateException().isThrownBy(() -> paid("pay-1")).withMessage("Not now: NO_SUCH_SAGA");
        kit.sagas().start(checkout, "order-17", order);
        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(delivered).containsExactly("reserved");

        paid("pay-1");
        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(delivered).containsExactly("reserved", "teapot for 1900");

        paid("pay-1");
        paid("pay-2");
        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(delivered).containsExactly("reserved", "teapot for 1900", "refund pay-2");
    }

    @Test
    void aPaymentThatFailsAndThenSucceeds_ships() throws Exception {
        kit.sagas().start(checkout, "order-17", order);

        onWebhook(new Event("failed", "order-17", new Payment("pay-1", 1900)));
        paid("pay-1");

        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(delivered).containsExactlyInAnyOrder("reserved", "Please try another card", "teapot for 1900");
    }

    @Test
    void aRepeatWithAFurtherProperty_isNeverDifferent() {
        record Wider(String id, long cents, String currency) {}
        SagaSignal<Wider> wider = SagaSignal.named("paid", JacksonCodecs.of(Wider.class));
        kit.sagas().start(checkout, "order-17", order);
        kit.sagas().signal("order-17", PAID, new Payment("pay-1", 1900));

        assertThat(kit.sagas().signal("order-17", wider, new Wider("pay-1", 1900, "EUR")))
                .isEqualTo(SignalOutcome.REPEATED);
        assertThat(kit.sagas().signal("order-17", wider, new Wider("pay-2", 1900, "EUR")))
                .isEqualTo(SignalOutcome.DIFFERENT);
        try (Coordkit withoutDefinition = Coordkit.on(database).open()) {
            assertThatIllegalStateException()
                    .isThrownBy(
                            () -> withoutDefinition.sagas().signal("order-17", wider, new Wider("pay-1", 1900, "EUR")))
                    .withMessageContaining("another format");
            SagaSignal<Wider> identified = SagaSignal.named("paid", wider.codec(), Wider::id);
            assertThat(withoutDefinition.sagas().signal("order-17", identified, new Wider("pay-1", 1900, "EUR")))
                    .isEqualTo(SignalOutcome.REPEATED);
        }
    }

    @Test
    void aSenderWithARenamedProperty_isRefused() {
        record Renamed(String id, long amount) {}
        SagaSignal<Renamed> renamed = SagaSignal.named("paid", JacksonCodecs.of(Renamed.class));
        kit.sagas().start(checkout, "order-17", order);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> kit.sagas().signal("order-17", renamed, new Renamed("pay-1", 1900)))
                .withMessageContaining("lacks a property");
        SagaSignal<Payment> equal = SagaSignal.named("paid", JacksonCodecs.of(Payment.class));
        assertThat(kit.sagas().signal("order-17", equal, new Payment("pay-1", 1900)))
                .isEqualTo(SignalOutcome.ACCEPTED);
    }

    @Test
    void awaitIdle_waitsForATimeoutThatASenderDelays() throws Exception {
        Saga<Order> brief = Saga.named("brief", 1, checkout.input())
                .step(SagaStep.signal(PAID, Duration.ofSeconds(1), (step, input, payment) -> {}));
        SagaRun run = kit.sagas().register(brief).start(brief, "order-17", order);
        kit.awaitIdle(Duration.ofMinutes(1));
        try (Connection sender = database.getConnection()) {
            sender.setAutoCommit(false);
            kit.sagas().signal(sender, "order-17", PAID, new Payment("pay-1", 1900));
            Patiently.await(
                    "the time of the timeout",
                    Duration.ofMinutes(1),
                    () -> kit.sagas()
                            .admin()
                            .show("order-17")
                            .orElseThrow()
                            .waitsFor()
                            .flatMap(SagaDetails.Wait::until)
                            .filter(Instant.now().minusMillis(50)::isBefore)
                            .isEmpty());
            sender.rollback();
        }

        kit.awaitIdle(Duration.ofMinutes(1));

        assertThat(run.status().abortCause()).isEqualTo("timeout");
    }

    @Test
    void aLatePayment_isRefundedOnce() throws Exception {
        SagaRun run = kit.sagas().start(checkout, "order-17", order);
        run.endWait("paid"); // the 30 minutes are over
        onWebhook(new Event("succeeded", "order-17", new Payment("pay-1", 1900)));
        kit.awaitIdle(Duration.ofMinutes(1));

        paid("pay-1");
        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(run.status().state()).isEqualTo(SagaState.COMPENSATED);
        assertThat(delivered).containsExactlyInAnyOrder("reserved", "released", "refund pay-1");
    }

    @Test
    void aReminder_isSentAtItsTime_unlessItIsCancelled() throws Exception {
        Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
        kit.sagas().start(reminder, "remind-16", new Reminder("Your parcel is waiting", tomorrow));

        kit.sagas().start(reminder, "remind-17", new Reminder("Your basket is waiting", tomorrow));
        Optional<SagaRun> run = kit.sagas().find("remind-17"); // empty once the finished saga is deleted
        boolean isCancelled = run.isPresent() && run.get().cancel("The customer has ordered");

        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(isCancelled).isTrue();
        assertThat(delivered).isEmpty();
        kit.sagas().find("remind-16").orElseThrow().endWait("wait");
        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(delivered).containsExactly("Your parcel is waiting");
    }

    @Test
    void aReminder_isMovedOnce_unlessItHasBeenSent() throws Exception {
        try (Connection connection = database.getConnection();
                Statement sql = connection.createStatement()) {
            sql.execute("CREATE TABLE basket (reminder VARCHAR(64)) AS VALUES ('first')");
        }
        Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
        kit.sagas().start(reminder, "first", new Reminder("first", tomorrow));

        String second = move("first", new Reminder("second", tomorrow));
        assertThatIllegalStateException().isThrownBy(() -> move("first", new Reminder("twice", Instant.EPOCH)));
        kit.sagas().find(second).orElseThrow().endWait("wait");
        kit.awaitIdle(Duration.ofMinutes(1));
        assertThatIllegalStateException()
                .isThrownBy(() -> move(second, new Reminder("late", Instant.EPOCH)))
                .withMessage("It is too late to move this reminder");

        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(delivered).containsExactly("second");
        assertThat(kit.sagas().find("first").orElseThrow().status().state()).isEqualTo(SagaState.COMPENSATED);
    }
}
