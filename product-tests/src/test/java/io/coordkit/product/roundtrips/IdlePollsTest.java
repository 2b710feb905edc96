package io.coordkit.product.roundtrips;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.outbox.Outbox;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An application with ten participants, sagas and destinations polls each of their tables once for all of them. */
@Tag("extended")
class IdlePollsTest {
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final int PARTS = 10;

    private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();
    private final Set<String> effects = ConcurrentHashMap.newKeySet();
    private final TccSteps<String, Void> steps = TccSteps.of(
            (step, request) -> null, (step, request, none) -> {}, (step, request, none) -> effects.add("cancel"));

    private record Sent(String sql, long nanoTime) {}

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("try") // the Coordkit instance works in the background
    void idleParts_shareTheirPolls_andFindWhatOtherProcessesLeave(Database kind) throws Exception {
        try (Bookshop shop = new Bookshop(kind);
                Coordkit kit = open(watched(DataSource.class, shop.pool))) {
            for (String table : List.of("coordkit_outbox", "coordkit_saga", "coordkit_tcc_guard")) {
                Patiently.await("few statements on " + table, MAX_WAIT, () -> isQuiet(table));
            }

            leaveMessage(shop.pool, "part-3");
            leaveSaga(shop.pool, "part-5");
            leaveReservation(shop.pool, "part-7");

            for (String effect : List.of("message", "step", "cancel")) {
                Patiently.await("the " + effect, MAX_WAIT, () -> effects.contains(effect));
            }
        }
    }

    /** If each component polled by itself, as many statements as there are components would take only one interval. */
    private boolean isQuiet(String table) {
        List<Long> times = sent.stream()
                .filter(statement -> statement.sql().matches("(?s).*\\b" + table + "\\b.*"))
                .map(Sent::nanoTime)
                .toList();
        return times.size() > PARTS
                && times.get(times.size() - 1) - times.get(times.size() - PARTS) >= 3 * INTERVAL.toNanos();
    }

    private Coordkit open(DataSource database) {
        CoordkitSetup setup = Coordkit.on(database)
                .name("shop")
                .set("coordkit.outbox.poll-interval", INTERVAL.toString())
                .set("coordkit.sagas.poll-interval", INTERVAL.toString())
                .set(
                        "coordkit.participants.reservation-ttl",
                        INTERVAL.multipliedBy(4).toString());
        for (int i = 0; i < PARTS; i++) {
            String name = "part-" + i;
            setup.participant(ParticipantType.of(name, Codec.text()), steps)
                    .saga(saga(name))
                    .destination(name, message -> effects.add("message"));
        }
        return setup.open();
    }

    private Saga<String> saga(String name) {
        return Saga.named(name, 1, Codec.text())
                .pivot(SagaStep.<String>local("only", (step, input) -> effects.add("step")));
    }

    private static void leaveMessage(DataSource database, String destination) throws SQLException {
        try (Outbox other = SqlOutbox.builder(database).open()) {
            other.inTransaction(connection -> other.send(connection, destination, null, new byte[0]));
        }
    }

    private void leaveSaga(DataSource database, String name) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            Saga<String> saga = saga(name);
            try (Sagas other = SqlSagas.builder(database).open().register(saga)) {
                other.start(connection, saga, "left", "");
            }
            connection.commit();
        }
    }

    private void leaveReservation(DataSource database, String name) {
        TxnOrigin origin = new TxnOrigin("shop", "dead/1", 1, Instant.now());
        BranchCall call = new BranchCall("left", "1", name, Operation.TRY, 1, origin, Payload.of(new byte[0]), "");
        try (GuardedParticipant other = GuardedParticipant.on(database, ParticipantType.of(name, Codec.text()), steps)
                .reservationTtl(INTERVAL)
                .asksNobody()
                .open()) {
            assertThat(other.call(call).toCompletableFuture().join()).isInstanceOf(BranchReply.Done.class);
        }
    }

    private <T> T watched(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    if (method.getName().equals("prepareStatement")) {
                        sent.add(new Sent((String) given[0], System.nanoTime()));
                    }
                    try {
                        Object result = method.invoke(real, given);
                        return method.getName().equals("getConnection")
                                ? watched(Connection.class, (Connection) result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                }));
    }
}
