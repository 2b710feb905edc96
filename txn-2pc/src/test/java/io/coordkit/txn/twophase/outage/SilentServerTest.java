package io.coordkit.txn.twophase.outage;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Databases that do not answer, or fail at the start, delay only their own transactions. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SilentServerTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final TxnLog log = SqlTxnLog.using(database());

    private static JdbcDataSource database() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return source;
    }

    /** Runs at a call. */
    @FunctionalInterface
    private interface Hook {
        void at(Method method) throws Exception;
    }

    private static Object hooked(Class<?> type, Object target, Hook before, Hook after) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            before.at(method);
            try {
                Object answer = method.invoke(target, arguments);
                after.at(method);
                Class<?> kind = method.getReturnType(); // H2's connection is its own resource
                return kind == XAConnection.class || kind == XAResource.class
                        ? hooked(kind, answer, before, after)
                        : answer;
            } catch (InvocationTargetException e) {
                throw e.getCause() == null ? e : e.getCause();
            }
        });
    }

    /** @param before runs before a call is passed on */
    private static XADataSource hooked(Hook before) {
        return (XADataSource) hooked(XADataSource.class, database(), before, method -> {});
    }

    private static Outcome<String> write(TwoPhase coordinator, String gid) throws InterruptedException {
        return coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
            try (Statement statement = tx.connection("shop").createStatement()) {
                statement.execute("INSERT INTO coordkit_xa_resource VALUES ('" + gid + "', 'x')");
            }
            return gid;
        });
    }

    @Test
    void aCommitThatIsNotAnswered_takesOneThread_howeverOftenItIsRepeated() throws Exception {
        CountDownLatch silence = new CountDownLatch(1);
        AtomicInteger commits = new AtomicInteger();
        XADataSource source = hooked(method -> {
            if (method.getName().equals("commit") && commits.getAndIncrement() == 0) {
                silence.await();
            }
        });
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(log)
                .name("first")
                .callTimeout(Duration.ofMillis(100))
                .database(XaDatabase.of("shop", source).withMaxConnections(4))
                .open()) {
            assertThat(write(coordinator, "silent")).isInstanceOf(Outcome.Committed.class);
            LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
            for (int i = 0; i < 5; i++) {
                assertThat(write(coordinator, "other-" + i)).isInstanceOf(Outcome.Committed.class);
                assertThat(coordinator
                                .outcome("other-" + i)
                                .orElseThrow()
                                .state()
                                .isCommit())
                        .isTrue();
            }
            awaitUnfinished(coordinator, "silent");
            silence.countDown();
            awaitUnfinished(coordinator);
        } finally {
            silence.countDown();
        }
    }

    @Test
    void theLastAttemptOfACommit_announcesNoNextOne() throws Exception {
        BranchEndpoint votesOnly = call -> call.operation() == Operation.TRY
                ? CompletableFuture.completedStage(new BranchReply.Done())
                : CompletableFuture.failedStage(new SQLException("down"));
        PrintStream before = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(log)
                .maxAttempts(2)
                .participant("stock", votesOnly)
                .open()) {
            assertThat(coordinator.begin("last").timeout(MAX_WAIT).run(tx -> tx.enlist(raw("stock"), new byte[0])))
                    .isInstanceOf(Outcome.Committed.class);
            Patiently.await(
                    "the last attempt",
                    MAX_WAIT,
                    () -> !coordinator.admin().needingAttention(1).isEmpty());
        } finally {
            System.setErr(before);
        }
        assertThat(logged.toString(StandardCharsets.UTF_8))
                .containsPattern("Transaction last .* attempt 1 .*Next attempt")
                .doesNotContainPattern("Transaction last .* attempt 2 .*Next attempt");
    }

    private static void awaitUnfinished(TwoPhase coordinator, String... gids) {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (!coordinator.unfinished(10).stream().map(TxnStatus::gid).toList().equals(List.of(gids))) {
            TooLate.check(end, "unfinished %s", coordinator.unfinished(10));
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    @ParameterizedTest
    @ValueSource(
            ints = {XAException.XA_RBROLLBACK, XAException.XA_HEURRB, XAException.XA_HEURMIX, XAException.XA_HEURHAZ})
    void aRollbackInAnswerToACommit_orHalfOfOne_needsAttention_andIsResolvedByHandWithAReason(int code)
            throws Exception {
        XADataSource source = hooked(method -> {
            if (method.getName().equals("commit")) {
                throw new XAException(code);
            }
        });
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(log)
                .name("first")
                .database(XaDatabase.of("shop", source))
                .open()) {
            assertThat(write(coordinator, "undone")).isInstanceOf(Outcome.Committed.class);
            long end = System.nanoTime() + MAX_WAIT.toNanos();
            while (coordinator.admin().needingAttention(10).isEmpty()) {
                TooLate.check(end, "it needs attention");
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
            assertThat(coordinator.admin().needingAttention(10).get(0).note()).contains("HEURISTIC", "shop");
            TxnStatus forced = coordinator.admin().force("undone", true, "written once more by hand, A. Person");
            assertThat(forced.state()).isEqualTo(TxnState.COMMITTED);
            assertThat(forced.note()).contains("A. Person");
            assertThat(coordinator.admin().needingAttention(10)).isEmpty();
        }
    }

    @Test
    void aDatabaseThatHasCommittedByItself_asWasDecided_isDone_andForgetsIt() throws Exception {
        AtomicInteger forgotten = new AtomicInteger();
        AtomicInteger commits = new AtomicInteger();
        XADataSource source = (XADataSource) hooked(
                XADataSource.class,
                database(),
                method -> forgotten.addAndGet(method.getName().equals("forget") ? 1 : 0),
                method -> {
                    if (method.getName().equals("commit") && commits.getAndIncrement() == 0) {
                        throw new XAException(XAException.XA_HEURCOM);
                    }
                });
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(log)
                .name("first")
                .database(XaDatabase.of("shop", source).withMaxConnections(1))
                .open()) {
            assertThat(write(coordinator, "done")).isInstanceOf(Outcome.Committed.class);
            awaitUnfinished(coordinator);
            assertThat(coordinator.outcome("done").orElseThrow().state()).isEqualTo(TxnState.COMMITTED);
            assertThat(forgotten).hasValue(1);
            assertThat(isWritten(source, "done")).isTrue();
            assertThat(write(coordinator, "next"))
                    .as("by its connection, or another")
                    .isInstanceOf(Outcome.Committed.class);
            awaitUnfinished(coordinator);
            assertThat(isWritten(source, "next")).isTrue();
        }
    }

    private static boolean isWritten(XADataSource source, String gid) throws SQLException {
        XAConnection physical = source.getXAConnection();
        try (Statement statement = physical.getConnection().createStatement();
                var rows = statement.executeQuery("SELECT 1 FROM coordkit_xa_resource WHERE home = '" + gid + "'")) {
            return rows.next();
        } finally {
            physical.close();
        }
    }

    @Test
    void aDriversUncheckedException_isNoAnswer() {
        AtomicBoolean broken = new AtomicBoolean();
        for (String call : List.of("getXAConnection", "getConnection")) {
            XADataSource source = hooked(method -> {
                if (method.getName().equals(call) && broken.get()) {
                    throw new IllegalStateException(new SQLException("closed while it was read"));
                }
            });
            OpenDatabase database = OpenDatabase.open(XaDatabase.of("shop", source), "default");
            broken.set(true);
            assertThatThrownBy(database::inDoubt)
                    .isInstanceOf(TxnException.class)
                    .hasMessageContaining("'shop'")
                    .hasMessageContaining("closed while it was read");
            broken.set(false);
            assertThat(database.inDoubt()).isEmpty();
            database.close();
        }
    }

    @Test
    void aStartThatFails_leavesNoCoordinatorBehind() {
        AtomicInteger connections = new AtomicInteger();
        XADataSource source = hooked(method -> {
            if (method.getName().equals("getXAConnection") && connections.incrementAndGet() == 2) {
                throw new SQLException("no more");
            }
        });
        Duration lease = Duration.ofMillis(300);
        AtomicReference<String> coordinator = new AtomicReference<>("nobody/1");
        TxnLog watched = (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(), new Class<?>[] {TxnLog.class}, (proxy, method, arguments) -> {
                    Object answer = method.invoke(log, arguments);
                    if (answer instanceof CoordinatorLease joined) {
                        coordinator.set(joined.coordinator());
                    }
                    return answer;
                });
        assertThatThrownBy(() -> TwoPhaseCoordinator.builder()
                        .log(watched)
                        .name("first")
                        .lease(lease)
                        .database(XaDatabase.of("shop", source))
                        .onePhase()
                        .open()
                        .close())
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("no more");
        LockSupport.parkNanos(lease.multipliedBy(5).toNanos());
        TxnProposal abort = new TxnProposal(
                "gid",
                Decision.abort("asked for"),
                log.now().plusSeconds(60),
                Objects.requireNonNull(coordinator.get()),
                List.of());
        assertThat(log.resolve(abort)).as("its lease is over").isPresent();
    }
}
