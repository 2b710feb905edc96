package io.coordkit.tenants;

import static io.coordkit.tenants.TenantDatabase.MAX_WAIT;
import static io.coordkit.tenants.TenantDatabase.TENANTS;
import static io.coordkit.tenants.TenantsExample.TENANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.StepHook;
import io.coordkit.internal.admission.FairShares;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.tenants.TenantDatabase.Guest;
import io.coordkit.tenants.TenantDatabase.Separation;
import io.coordkit.tenants.TenantsExample.TenantDataSource;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnAbortedException;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.support.ProxyDataSourceBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** The hook of {@link Coordkit#on}, behind a data source that chooses the schema. */
@Tag("one-boot")
@Tag("extended")
class KitHookTest {
    private static final ParticipantType<Guest, Void> ROOMS = ParticipantType.of("rooms", Guest.CODEC);
    private static final ParticipantType<Guest, Void> WALLET = ParticipantType.of("wallet", Guest.CODEC);
    private static final Guest NORTH = new Guest("north");
    private static final TccSteps<Guest, Void> ROOM_STEPS = TccSteps.of(
            (step, guest) -> book(step.connection(), guest, "try"),
            (step, guest, none) -> book(step.connection(), guest, "confirm"),
            (step, guest, none) -> book(step.connection(), guest, "cancel"));
    private static final ParticipantSteps<Guest, Void> WALLET_STEPS = GuardedSagaParticipant.steps(
            (step, guest) -> book(step.connection(), guest, "pay"),
            (step, guest, none) -> book(step.connection(), guest, "refund"));
    private static final Saga<Guest> TRIP = Saga.named("trip", 1, Guest.CODEC)
            .step(SagaStep.<Guest, Guest, Void>remote("pay", WALLET, (step, guest) -> guest))
            .pivot(SagaStep.<Guest>local("fly", (step, guest) -> {
                throw new RefusedException("no seat");
            }));

    private final TenantDatabase database = new TenantDatabase(Separation.SCHEMAS);
    private final DataSource source = new TenantDataSource(database.pool, "search_path");
    private final StepHook tenants = new TenantsExample().tenantHook();
    private final List<String> seen = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        database.close();
    }

    private static @Nullable Void book(Connection connection, Guest guest, String step) throws SQLException {
        try (var insert = connection.prepareStatement("INSERT INTO booking (id) VALUES (?)")) {
            insert.setString(1, guest.tenant() + " " + step);
            insert.execute();
            return null;
        }
    }

    private static Outcome<String> stay(Coordkit kit, Guest guest) throws InterruptedException {
        return kit.tcc()
                .begin("stay-" + guest.tenant())
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(tx -> tx.enlist(ROOMS, guest));
    }

    @Test
    void servedParticipantsAndDestinations_haveTheTenantOfTheirRequest() throws Exception {
        HttpAccess access = HttpAccess.open();
        CoordkitSetup setup = Coordkit.on(source)
                .hook(tenants)
                .serve(ROOMS, ROOM_STEPS)
                .serve(WALLET, WALLET_STEPS)
                .asksNobody()
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), access);
        setup.serve("mail", message -> {
            Guest guest = message.read(Guest.CODEC);
            setup.kit().inbox("hotel").once(message.id(), connection -> book(connection, guest, "mail"));
        });
        StepHook recording = (call, work) -> {
            seen.add(call.name());
            work.run();
        };
        try (Coordkit hotel = setup.open()) {
            String url = "http://127.0.0.1:" + hotel.port();
            try (Coordkit caller = Coordkit.on(source)
                    .hook(recording)
                    .participant(ROOMS, url, access)
                    .participant(WALLET, url, access)
                    .set("coordkit.require-server", "false")
                    .destination("mail", url, access)
                    .saga(TRIP)
                    .open()) {
                for (String tenant : TENANTS) {
                    stay(caller, new Guest(tenant)).orElseThrow();
                    caller.sagas().start(TRIP, tenant, new Guest(tenant));
                    send(caller, tenant);
                }
                caller.awaitIdle(MAX_WAIT);
            }
        }
        database.assertBookings("try", "confirm", "pay", "refund", "mail");
        assertThat(seen).as("transports run no code of the caller").containsOnly("trip");
    }

    private static void send(Coordkit kit, String tenant) throws SQLException {
        Outbox outbox = kit.outbox();
        outbox.inTransaction(
                connection -> outbox.withHeaders(Map.of("tenant", tenant)).send("mail", null, Codec.text(), tenant));
    }

    @Test
    void nextCallOfAThread_hasNothingOfAFailedOne() throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        StepHook watching = (call, work) -> {
            threads.add(Thread.currentThread());
            seen.add("before: " + TENANT.get() + " " + MDC.get("tenant"));
            tenants.around(call, work);
        };
        try (Coordkit kit = Coordkit.on(source)
                .hook(watching)
                .set("coordkit.outbox.concurrency", "1")
                .set("coordkit.outbox.retry-first", "10ms")
                .asyncDestination("mail", message -> {
                    seen.add("inside: " + TENANT.get() + " " + MDC.get("tenant"));
                    if (message.attempt() < 3) {
                        throw new IOException("not yet");
                    }
                    return CompletableFuture.completedStage(message);
                })
                .open()) {
            send(kit, "north");
            kit.awaitIdle(MAX_WAIT);
        }
        assertThat(threads).hasSizeLessThan(3);
        assertThat(seen).hasSize(6).containsOnly("before: public null", "inside: north north");
    }

    @Test
    void stepBehindAWrapper_usesNoSpareConnection() throws Exception {
        Saga<Guest> note = Saga.named("note", 1, Guest.CODEC)
                .pivot(SagaStep.<Guest>local("note", (step, guest) -> book(step.connection(), guest, "note")));
        try (Coordkit kit = Coordkit.on(source).hook(tenants).saga(note).open()) {
            database.withoutConnections(() -> kit.sagas().start(note, "note", NORTH))
                    .await(MAX_WAIT);
        }
        assertThat(database.bookings()).containsExactly("north has north note");
    }

    /** Without the hook, one more step would pass the stalled ones, on the reserved connection. */
    @Test
    void stalledStepsBehindAWrapper_leaveTheApplicationAConnection() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        try (Coordkit kit = Coordkit.on(source).hook(tenants).open()) {
            try {
                for (int i = 0; i < 8; i++) {
                    Saga<Guest> stalling = Saga.named("kind" + i, 1, Guest.CODEC)
                            .pivot(SagaStep.<Guest>local("wait", (step, guest) -> {
                                seen.add(step.sagaId());
                                end.await();
                            }));
                    kit.sagas().register(stalling);
                    kit.sagas().start(stalling, "saga" + i, NORTH);
                }
                Patiently.await("the budget is used up", MAX_WAIT, () -> seen.size() >= 7);
                Thread.sleep(FairShares.STALL.multipliedBy(2).toMillis());
                assertThat(seen).hasSize(7);
            } finally {
                end.countDown();
            }
        }
    }

    @Test
    void anotherDatabase_isRefusedBeforeAnyEffect_andTheTransactionEnds() throws Exception {
        try (TenantDatabase other = new TenantDatabase(Separation.COLUMN)) {
            Coordkit.on(other.pool).participant(ROOMS, ROOM_STEPS).open().close(); // it has the same tables
            DataSource router = new DelegatingDataSource(database.pool) {
                @Override
                public Connection getConnection() throws SQLException {
                    return (TENANT.get().equals("north") ? other : database).pool.getConnection();
                }
            };
            try (Coordkit kit = Coordkit.on(router)
                    .hook(tenants)
                    .participant(ROOMS, ROOM_STEPS)
                    .open()) {
                assertThatThrownBy(stay(kit, NORTH)::orElseThrow)
                        .isInstanceOf(TxnAbortedException.class)
                        .hasMessageContaining("another database");
                kit.awaitIdle(MAX_WAIT);
            }
            assertThat(other.bookings()).isEmpty();
            assertThat(database.bookings()).isEmpty();
        }
    }

    @Test
    void workThatTheHookNeverLetsRun_canBeUndone() throws Exception {
        StepHook strict = (call, work) -> {
            if (!call.name().equals("trip")) {
                seen.add(call.name());
                throw new IllegalArgumentException("unknown tenant");
            }
            work.run();
        };
        try (Coordkit kit = Coordkit.on(source)
                .hook(strict)
                .participant(ROOMS, ROOM_STEPS)
                .participant(WALLET, WALLET_STEPS)
                .saga(TRIP)
                .open()) {
            SagaRun trip = kit.sagas().start(TRIP, "trip", NORTH);
            assertThat(kit.tcc().begin("stay").timeout(Duration.ofSeconds(1)).run(tx -> tx.enlist(ROOMS, NORTH)))
                    .isNotInstanceOf(Outcome.Committed.class);
            Patiently.await("the action has failed", MAX_WAIT, () -> seen.contains("wallet"));
            trip.cancel("unknown tenant");
            kit.awaitIdle(MAX_WAIT);
            assertThat(trip.status().state()).isEqualTo(SagaState.COMPENSATED);
        }
        assertThat(database.bookings()).isEmpty();
    }

    @Test
    void tryAndConfirm_takeNoFurtherRoundTrip() throws Exception {
        DataSource counting = ProxyDataSourceBuilder.create(source)
                .afterMethod(call -> {
                    String method = call.getMethod().getName();
                    if (Thread.currentThread().getName().startsWith("coordkit-participant")
                            && MDC.get("gid") != null
                            && method.matches("execute.*|commit|rollback|isValid|getSchema")) {
                        seen.add(method);
                    }
                })
                .build();
        try (Coordkit kit = Coordkit.on(counting)
                .hook(tenants)
                .participant(ROOMS, ROOM_STEPS)
                .open()) {
            stay(kit, NORTH).orElseThrow();
        }
        assertThat(seen)
                .as("the guard's row, the booking and the commit, twice")
                .hasSize(6);
    }

    @Test
    void newTransactionInADelivery_leavesTheOpenOneOfATransactionAwareSourceAlone() throws Exception {
        var transactions = new TransactionTemplate(new DataSourceTransactionManager(source));
        CoordkitSetup setup =
                Coordkit.on(new TransactionAwareDataSourceProxy(source)).hook(tenants);
        setup.destination(
                "mail",
                message -> transactions.executeWithoutResult(status -> {
                    new JdbcTemplate(source).update("INSERT INTO booking (id) VALUES ('outer')");
                    assertThatCode(() -> setup.kit().outbox().inTransaction(connection -> {
                                book(connection, NORTH, "inner");
                                return true;
                            }))
                            .doesNotThrowAnyException();
                }));
        try (Coordkit kit = setup.open()) {
            send(kit, "north");
            kit.awaitIdle(MAX_WAIT);
        }
        assertThat(database.bookings()).containsExactlyInAnyOrder("north has outer", "north has north inner");
    }

    @Test
    void secondHook_isRefused() {
        assertThatThrownBy(() -> Coordkit.on(source).hook(tenants).hook(tenants))
                .isInstanceOf(ConfigurationException.class);
    }
}
