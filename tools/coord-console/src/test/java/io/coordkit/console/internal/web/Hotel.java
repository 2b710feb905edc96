package io.coordkit.console.internal.web;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** An application with business tables on PostgreSQL. Its confirms, payments and mails fail until it is repaired. */
final class Hotel implements AutoCloseable {
    record Booking(String guest, String room, int nights) {}

    record Receipt(String id, long cents) {}

    static final Booking BOOKING = new Booking("guest-17", "single", 2);
    static final SagaSignal<Receipt> PAID = SagaSignal.named("paid", JacksonCodecs.of(Receipt.class));

    private static final Codec<Booking> JSON = JacksonCodecs.of(Booking.class);
    private static final ParticipantType<Booking, Void> ROOMS = ParticipantType.of("rooms", JSON);
    private static final ParticipantType<Booking, Void> POINTS = ParticipantType.of("points", JSON);

    final HikariDataSource pool = new HikariDataSource();
    final Coordkit kit;
    private final Saga<Booking> trip;
    private volatile boolean isRepaired;
    volatile boolean refundsFail;

    Hotel() {
        pool.setJdbcUrl(Servers.shared().postgreSql().createDatabase(Shop.newName()));
        pool.setMinimumIdle(1);
        run("CREATE TABLE rooms (held INT, sold INT)");
        run("INSERT INTO rooms VALUES (0, 0)");
        run("CREATE TABLE rates (cents INT CONSTRAINT rate_is_known CHECK (cents > 0))");
        run("CREATE TABLE payments (cents BIGINT)");
        run("CREATE TABLE mails (size INT)");
        trip = trip();
        TccSteps<Booking, Void> rooms = TccSteps.of(
                (step, booking) -> {
                    step.handle().execute("UPDATE rooms SET held = held + 1");
                    return null;
                },
                (step, booking, none) -> {
                    step.handle().execute("UPDATE rooms SET held = held - 1, sold = sold + 1");
                    step.handle().execute("INSERT INTO rates VALUES (?)", isRepaired ? 9_995 : 0);
                },
                (step, booking, none) -> step.handle().execute("UPDATE rooms SET held = held - 1"));
        TccSteps<Booking, Void> points =
                TccSteps.of((step, booking) -> null, (step, booking, none) -> {}, (step, booking, none) -> {});
        kit = Patiently.open(() -> Coordkit.on(pool)
                .name("hotel")
                .set("coordkit.tcc.max-attempts", "3")
                .set("coordkit.tcc.lease", "9s")
                .set("coordkit.sagas.max-attempts", "2")
                .set("coordkit.outbox.retry-first", "P1D")
                .set("coordkit.outbox.retry-max", "P1D")
                .participant(POINTS, points)
                .participant(ROOMS, rooms)
                .saga(trip)
                .destination("mail", message -> {
                    requireRepair();
                    run("INSERT INTO mails VALUES (1)");
                })
                .open());
    }

    /** The last step always refuses, so a trip ends with all rooms free and all money paid back. */
    private Saga<Booking> trip() {
        return Saga.named("trip", 1, JSON)
                .step(hold())
                .step(SagaStep.<Booking, Receipt>outside(
                        "pay",
                        KeyGuarantee.repeatsAnswers(Duration.ofHours(23)),
                        JacksonCodecs.of(Receipt.class),
                        (step, booking) -> {
                            requireRepair();
                            run("INSERT INTO payments VALUES (19990)");
                            return new Receipt("ch_2", 19_990);
                        },
                        (step, booking, receipt) -> {
                            if (refundsFail) {
                                throw new IOException("The provider answered with status 500");
                            }
                            run("INSERT INTO payments VALUES (" + (receipt == null ? 0 : -receipt.cents()) + ")");
                        }))
                .pivot(SagaStep.<Booking>local("issue", (step, booking) -> {
                    throw new RefusedException("sold out");
                }));
    }

    private static SagaStep<Booking, Void> hold() {
        return SagaStep.local(
                "hold",
                (step, booking) -> Statements.on(step.connection()).execute("UPDATE rooms SET held = held + 1"),
                (step, booking) -> Statements.on(step.connection()).execute("UPDATE rooms SET held = held - 1"));
    }

    private void requireRepair() throws IOException {
        if (!isRepaired) {
            throw new IOException("The provider answered with status 500");
        }
    }

    void repair() {
        isRepaired = true;
    }

    /** Commits the transaction {@code booking-1}, and waits until it needs attention. */
    void book() throws InterruptedException {
        kit.tcc()
                .begin("booking-1")
                .timeout(Shop.MAX_WAIT)
                .run(tx -> {
                    tx.enlist(POINTS, BOOKING);
                    return tx.enlist(ROOMS, BOOKING);
                })
                .orElseThrow();
        Patiently.await(
                "the coordinator gives up",
                Shop.MAX_WAIT,
                () -> !kit.tcc().admin().needingAttention(1).isEmpty());
        // The coordinator marks the transaction without waiting for its other branch. State 2 means confirmed.
        Patiently.await(
                "the confirm of the points",
                Shop.MAX_WAIT,
                () -> read("SELECT COUNT(*) FROM coordkit_tcc_guard WHERE state = 2")
                        .equals("1"));
    }

    /** Starts the saga {@code trip-1}, and waits until it needs attention. */
    SagaRun travel() throws InterruptedException {
        SagaRun run = kit.sagas().start(trip, "trip-1", BOOKING);
        var _ = run.await(Shop.MAX_WAIT);
        return run;
    }

    /** Starts a saga that holds a room, and sells it for the payment of its signal. */
    SagaRun awaitPayment(String id) {
        SagaStep<Booking, Receipt> paid = SagaStep.signal(
                PAID,
                Duration.ofMinutes(30),
                (step, booking, receipt) -> run("INSERT INTO payments VALUES (" + -receipt.cents() + ")"));
        Saga<Booking> stay = Saga.named("stay", 1, JSON)
                .step(hold())
                .step(paid)
                .pivot(SagaStep.<Booking>local("sell", (step, booking) -> {
                    Statements sql = Statements.on(step.connection());
                    sql.execute("UPDATE rooms SET held = held - 1, sold = sold + 1");
                    sql.update(
                            "INSERT INTO payments VALUES (?)", step.result(paid).cents());
                }))
                .then(SagaStep.sleep("until-arrival", Duration.ofDays(3)));
        SagaRun run = kit.sagas().register(stay).start(stay, id, BOOKING);
        Patiently.await(
                "the wait for the payment",
                Shop.MAX_WAIT,
                () -> kit.sagas().admin().show(id).orElseThrow().waitsFor().isPresent());
        return run;
    }

    void run(String statement) {
        try (Connection connection = pool.getConnection()) {
            Statements.on(connection).execute(statement);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    String read(String query) {
        try (Connection connection = pool.getConnection()) {
            return String.join(", ", Statements.on(connection).list(row -> row.getString(1), query));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    String rooms() {
        return read("SELECT held || ' held, ' || sold || ' sold' FROM rooms");
    }

    String payments() {
        return read("SELECT cents FROM payments ORDER BY cents DESC");
    }

    @Override
    public void close() {
        kit.close();
        pool.close();
    }
}
