package io.coordkit.txn.tcc;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.sql.SqlErrors;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Deadlock;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardedParticipantTest {
    private static final TxnOrigin ORIGIN = new TxnOrigin("home", "coordinator/1", 1, Instant.EPOCH);

    private static final ParticipantType<String, Void> TYPE = ParticipantType.of("stock", Codec.text());

    private final JdbcConnectionPool pool = JdbcConnectionPool.create(
            "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0", "sa", "");

    /** Refuses everything but a try. */
    private static final class Stubborn implements TccSteps<String, Void> {
        @Override
        public @Nullable Void onTry(StepContext step, String payload) {
            return null;
        }

        @Override
        public void onConfirm(StepContext step, String payload, @Nullable Void none) {
            throw new RefusedException("istemiyorum");
        }

        @Override
        public void onCancel(StepContext step, String payload, @Nullable Void none) {
            throw new RefusedException("istemiyorum");
        }
    }

    /** Its first run of every call is rolled back, and the second run of one call is stuck. */
    private static final class RolledBack implements TccSteps<String, Void> {
        private final SQLException said;
        private final Set<String> seen = ConcurrentHashMap.newKeySet();
        private final CountDownLatch stuck = new CountDownLatch(1);
        private final CompletableFuture<?> free = new CompletableFuture<>();

        RolledBack(SQLException said) {
            this.said = said;
        }

        @Override
        public @Nullable Void onTry(StepContext step, String payload) throws SQLException {
            if (seen.add(step.gid())) {
                throw said;
            }
            if (step.gid().equals("stuck")) {
                stuck.countDown();
                free.join();
            }
            return null;
        }

        @Override
        public void onConfirm(StepContext step, String payload, @Nullable Void none) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onCancel(StepContext step, String payload, @Nullable Void none) {
            throw new UnsupportedOperationException();
        }
    }

    private GuardedParticipant guarded(TccSteps<String, Void> business) {
        return GuardedParticipant.on(pool, TYPE, business).asksNobody().open();
    }

    private static CompletableFuture<BranchReply> tried(BranchEndpoint participant, String gid) {
        return participant
                .call(new BranchCall(gid, "1", "p", Operation.TRY, 1, ORIGIN, Payload.of(new byte[0]), ""))
                .toCompletableFuture();
    }

    @Test
    void oneThatIsStuckInItsTurn_holdsUpNoOther() throws Exception {
        RolledBack business = new RolledBack(new SQLException("Deadlock found", "40001", 1213));
        try (GuardedParticipant participant = guarded(business)) {
            CompletableFuture<BranchReply> stuck = tried(participant, "stuck");
            try {
                assertThat(business.stuck.await(20, TimeUnit.SECONDS)).isTrue();
                assertThat(tried(participant, "another").get(20, TimeUnit.SECONDS))
                        .isEqualTo(new BranchReply.Done());
                assertThat(stuck).isNotDone();
            } finally {
                business.free.complete(null);
            }
            assertThat(stuck.get(20, TimeUnit.SECONDS)).isEqualTo(new BranchReply.Done());
        }
    }

    /** H2 can damage a row that a transaction waits for; see {@code BranchTurns}. */
    @Test
    void secondCallOfABranch_waitsOutsideH2() throws Exception {
        RolledBack business = new RolledBack(new SQLException("Deadlock found", "40001", 1213));
        try (GuardedParticipant participant = guarded(business)) {
            CompletableFuture<BranchReply> first = tried(participant, "stuck");
            CompletableFuture<BranchReply> second;
            try {
                assertThat(business.stuck.await(20, TimeUnit.SECONDS)).isTrue();
                second = tried(participant, "stuck");
                for (int look = 0; look < 50; look++) {
                    assertThat(runningInserts()).isZero();
                    Thread.sleep(20);
                }
                assertThat(tried(participant, "another").get(20, TimeUnit.SECONDS))
                        .isEqualTo(new BranchReply.Done());
            } finally {
                business.free.complete(null);
            }
            assertThat(List.of(first.get(20, TimeUnit.SECONDS), second.get(20, TimeUnit.SECONDS)))
                    .containsOnly(new BranchReply.Done());
        }
    }

    private int runningInserts() {
        String query = "SELECT COUNT(*) FROM INFORMATION_SCHEMA.SESSIONS WHERE EXECUTING_STATEMENT LIKE 'INSERT%'";
        return Jdbi.create(pool)
                .withHandle(handle -> handle.select(query).mapTo(int.class).one());
    }

    @Test
    void aDeadlockVictimThatH2TookForAnother_isContention() throws Exception {
        SQLException said = new SQLException(
                "General error: \"Transaction was illegally transitioned from CLOSED to ROLLING_BACK [2.4.240/103]\";"
                        + " SQL statement: UPDATE stock [50000-240]",
                "HY000",
                50000);
        try (GuardedParticipant participant = guarded(new RolledBack(said))) {
            assertThat(tried(participant, "gid").get(20, TimeUnit.SECONDS)).isEqualTo(new BranchReply.Done());
        }
        SQLException another = new SQLException("General error: \"File corrupted [2.4.240/6]\"", "HY000", 50000);
        try (GuardedParticipant participant = guarded(new RolledBack(another))) {
            assertThatThrownBy(() -> tried(participant, "another").get(20, TimeUnit.SECONDS))
                    .hasMessageContaining("failed at attempt 1");
        }
    }

    @Test
    void aHomeThatBlocks_holdsUpNoOther() throws Exception {
        CompletableFuture<InquiryReply> end = new CompletableFuture<>();
        InquiryReply cancelled = new InquiryReply.Cancel(1, "nobody lives");
        int each = 20;
        try (GuardedParticipant participant = GuardedParticipant.on(pool, raw("stock"), EveryStep.NOTHING)
                .asks("blocked", inquiry -> CompletableFuture.completedStage(end.join()))
                .asks("home", inquiry -> CompletableFuture.completedStage(cancelled))
                .reservationTtl(Duration.ofMillis(50))
                .open()) {
            for (int i = 0; i < each; i++) {
                for (String home : List.of("blocked", "home")) {
                    TxnOrigin origin = new TxnOrigin(home, "coordinator/1", 1, Instant.EPOCH);
                    BranchCall call =
                            new BranchCall(home + i, "1", "p", Operation.TRY, 1, origin, Payload.of(new byte[0]), "");
                    assertThat(participant.call(call).toCompletableFuture().get(20, TimeUnit.SECONDS))
                            .isEqualTo(new BranchReply.Done());
                }
            }
            Patiently.await(
                    "the other home's are ended",
                    Duration.ofSeconds(20),
                    () -> participant.reservations(100).stream()
                            .allMatch(left -> left.origin().home().equals("blocked")));
            assertThat(participant.reservations(100)).hasSize(each);
        } finally {
            end.complete(cancelled);
        }
    }

    @AfterEach
    void dispose() {
        pool.dispose();
    }

    private static BranchReply call(BranchEndpoint participant, Operation operation) throws Exception {
        return participant
                .call(new BranchCall("gid", "1", "p", operation, 1, ORIGIN, Payload.of(new byte[0]), ""))
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
    }

    @Test
    void secondPhaseHasNoNo_soItCountsAsAFailureAndLeavesTheReservation() throws Exception {
        BranchEndpoint participant =
                GuardedParticipant.on(pool, TYPE, new Stubborn()).asksNobody().open();
        assertThat(call(participant, Operation.TRY)).isEqualTo(new BranchReply.Done());
        assertThatThrownBy(() -> call(participant, Operation.CONFIRM)).hasMessageContaining("only a try");
        assertThatThrownBy(() -> call(participant, Operation.CANCEL)).hasMessageContaining("only a try");
        assertThat(call(participant, Operation.TRY)).as("still tried").isEqualTo(new BranchReply.Done());
        participant.close();
    }

    /** The guard keeps the rows of ended branches for 8 days. */
    @Test
    void aConfirmWithoutARow_succeeds_ifTheRowMayHaveBeenDeleted() throws Exception {
        try (GuardedParticipant participant = guarded(new Stubborn())) {
            for (int days : new int[] {7, 9}) {
                Instant deadline = Instant.now().minus(Duration.ofDays(days));
                TxnOrigin origin = new TxnOrigin("home", "coordinator/1", 1, deadline);
                BranchReply reply = participant
                        .call(new BranchCall(
                                "old", "1", "p", Operation.CONFIRM, 1, origin, Payload.of(new byte[0]), ""))
                        .toCompletableFuture()
                        .get(20, TimeUnit.SECONDS);
                assertThat(reply)
                        .as("after %s days", days)
                        .isInstanceOf(days > 8 ? BranchReply.Done.class : BranchReply.Refused.class);
            }
        }
    }

    @Test
    void workThatADeadlockHasRolledBack_isDoneAgain_thoughItHasGoneOn() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        Jdbi jdbi = Jdbi.create(pool);
        jdbi.useHandle(handle -> handle.execute("CREATE TABLE item (id VARCHAR(10) PRIMARY KEY)"));
        try (Deadlock deadlock = new Deadlock(pool.getConnection());
                GuardedParticipant participant = guarded(TccSteps.of(
                        (step, payload) -> {
                            Handle handle = step.handle();
                            handle.execute("INSERT INTO item VALUES ('before')");
                            if (runs.getAndIncrement() == 0) {
                                assertThat(SqlErrors.isRollback(
                                                deadlock.strike(handle.getConnection()), handle.getConnection()))
                                        .isTrue();
                            }
                            handle.execute("INSERT INTO item VALUES ('after')");
                            return null;
                        },
                        (step, payload, none) -> {},
                        (step, payload, none) -> {}))) {
            assertThat(call(participant, Operation.TRY)).isEqualTo(new BranchReply.Done());
            assertThat(call(participant, Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
        }
        assertThat(runs).hasValue(2);
        List<String> items = jdbi.withHandle(handle ->
                handle.createQuery("SELECT id FROM item").mapTo(String.class).list());
        assertThat(items).containsExactlyInAnyOrder("before", "after");
    }

    @Test
    void branchOfAnotherParticipant_onTheSameDatabase_isNotTakenForItsOwn() throws Exception {
        BranchEndpoint stock =
                GuardedParticipant.on(pool, TYPE, new Stubborn()).asksNobody().open();
        BranchEndpoint credit = GuardedParticipant.on(pool, TYPE, new Stubborn())
                .name("credit")
                .asksNobody()
                .open();
        assertThat(call(stock, Operation.TRY)).isEqualTo(new BranchReply.Done());
        assertThat(call(credit, Operation.TRY))
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.reason()).contains("another participant"));
        stock.close();
        credit.close();
    }

    /** Up to release 8, a participant without a type stored its reservations under the name {@code participant}. */
    @Test
    void name_findsAndFinishesTheReservationsThatAreStoredUnderIt() throws Exception {
        try (GuardedParticipant earlier = GuardedParticipant.on(pool, raw("participant"), EveryStep.NOTHING)
                .asksNobody()
                .open()) {
            assertThat(call(earlier, Operation.TRY)).isEqualTo(new BranchReply.Done());
        }
        List<Operation> steps = new CopyOnWriteArrayList<>();
        EveryStep business = step -> steps.add(step.call().operation());
        GuardedParticipantBuilder<byte[]> builder =
                GuardedParticipant.on(pool, raw("stock"), business).asksNobody();

        try (GuardedParticipant stock = builder.open()) {
            assertThat(stock.reservations(10)).isEmpty();
        }
        try (GuardedParticipant stock = builder.name("participant").open()) {
            assertThat(stock.reservations(10)).hasSize(1);
            assertThat(call(stock, Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
            assertThat(stock.reservations(10)).isEmpty();
        }
        assertThat(steps).containsExactly(Operation.CONFIRM);
    }

    @Test
    void payloadThatCannotBeRead_isRefusedAtTheTry() throws Exception {
        Codec<String> unreadable = Codec.of(Codec.text()::write, bytes -> {
            throw new IOException("not a message");
        });
        BranchEndpoint participant = GuardedParticipant.on(
                        pool, ParticipantType.of("stock", unreadable), new Stubborn())
                .asksNobody()
                .open();
        assertThat(call(participant, Operation.TRY))
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.reason()).contains("not a message"));
        assertThat(call(participant, Operation.CANCEL))
                .as("nothing to give back")
                .isEqualTo(new BranchReply.Done());
        participant.close();
    }

    @Test
    void closedParticipant_doesNotAnswer() {
        BranchEndpoint participant =
                GuardedParticipant.on(pool, TYPE, new Stubborn()).asksNobody().open();
        participant.close();
        participant.close();
        assertThatThrownBy(() -> call(participant, Operation.TRY)).hasMessageContaining("closed");
    }

    @Test
    void badDatabasesAndThreads_areRefused(@TempDir Path directory) {
        JdbcDataSource lazy = new JdbcDataSource();
        lazy.setURL("jdbc:h2:" + directory.resolve("lazy"));
        assertThatThrownBy(() -> GuardedParticipant.on(lazy, TYPE, new Stubborn())
                        .asksNobody()
                        .open())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("WRITE_DELAY=0");
        JdbcDataSource nowhere = new JdbcDataSource();
        nowhere.setURL("jdbc:h2:tcp://127.0.0.1:" + FreePort.find() + "/none");
        assertThatThrownBy(() -> GuardedParticipant.on(nowhere, TYPE, new Stubborn())
                        .asksNobody()
                        .open())
                .isInstanceOf(BackendUnreachableException.class);
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> GuardedParticipant.on(pool, TYPE, new Stubborn()).threads(0))
                .withMessageContaining("0");
    }

    @Test
    void whomToAsk_mustBeSaid() {
        assertThatThrownBy(
                        () -> GuardedParticipant.on(pool, TYPE, new Stubborn()).open())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("asksNobody");
        assertThatThrownBy(() -> GuardedParticipant.on(pool, TYPE, new Stubborn())
                        .asks("home", inquiry -> new CompletableFuture<>())
                        .asks("home", inquiry -> new CompletableFuture<>()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'home'");
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> GuardedParticipant.on(pool, TYPE, new Stubborn()).reservationTtl(Duration.ZERO))
                .withMessageContaining("PT0S");
    }

    @Test
    void logThatCannotBeAsked_isRefused() throws Exception {
        try (GuardedParticipant participant = GuardedParticipant.on(pool, TYPE, new Stubborn())
                .asks("another", inquiry -> new CompletableFuture<>())
                .open()) {
            assertThat(call(participant, Operation.TRY)).isInstanceOfSatisfying(BranchReply.Refused.class, refused -> {
                assertThat(refused.code()).isEqualTo(BranchReply.Code.UNSUPPORTED);
                assertThat(refused.reason()).contains("'" + ORIGIN.home() + "'", "another", "asks(...)");
            });
            assertThat(participant.reservations(10)).isEmpty();
        }
    }
}
