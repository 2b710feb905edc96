package io.coordkit.txn.grpc;

import static io.coordkit.testkit.Patiently.await;
import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.LoneEnding;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The same cut of the network under two-phase and three-phase commit. One of two participants is cut off after its last
 * step before the decision, and before it can answer. That step is the vote under two-phase commit, and the pre-commit
 * under three-phase commit.
 */
@Timeout(300)
@Tag("slow")
@Tag("extended")
class PartitionTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(90);
    private static final Duration ALONE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(6);
    private static final int ATTEMPTS = 5;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private TwoPhase coordinator;
    private Side near;
    private Side far;
    /** The transfer that meets the cut. */
    private String gid = "";

    /**
     * One participant with its database and two links to the coordinator, one for calls and one for outcome queries.
     */
    private final class Side {
        private final JdbcDataSource database = database();
        private final TcpProxy calls;
        private final TcpProxy questions;
        private final XaParticipant<String> participant;
        private volatile @Nullable Operation last;
        private volatile boolean isCut;

        Side(String name, int outcomesPort) {
            Jdbi.create(database)
                    .useHandle(handle -> handle.execute("CREATE TABLE account (id INT PRIMARY KEY, amount INT)"));
            Jdbi.create(database).useHandle(handle -> handle.execute("INSERT INTO account VALUES (1, 100)"));
            questions = own(TcpProxy.to(outcomesPort));
            InquiryEndpoint inquiries = own(GrpcInquiries.endpoint(channel(questions), Loopback.ACCESS));
            participant = own(XaParticipant.on(
                            XaDatabase.of(name, database),
                            (handle, call, amount) ->
                                    handle.execute("UPDATE account SET amount = amount + ?", Integer.parseInt(amount)),
                            bytes -> new String(bytes, StandardCharsets.UTF_8))
                    .asks("bank", inquiries)
                    .askEvery(Duration.ofMillis(200))
                    .endsAlone(ALONE)
                    .open());
            Loopback server = own(new Loopback(GrpcParticipants.service(Map.of(name, this::served), Loopback.ACCESS)));
            calls = own(TcpProxy.to(server.port()));
        }

        /** Cuts the links between the last step before the decision and its answer. */
        private CompletionStage<BranchReply> served(BranchCall call) {
            CompletionStage<BranchReply> reply = participant.call(call);
            return call.operation() != last
                    ? reply
                    : reply.thenApply(answer -> {
                        calls.cut();
                        questions.cut();
                        isCut = true;
                        return answer;
                    });
        }

        void cutAfter(Operation operation) {
            last = operation;
        }

        void mend() {
            last = null;
            calls.mend();
            questions.mend();
        }

        int amount() {
            return Jdbi.create(database)
                    .withHandle(handle -> handle.select("SELECT amount FROM account")
                            .mapTo(Integer.class)
                            .one());
        }

        boolean isLocked() {
            try {
                Jdbi.create(database).useHandle(handle -> {
                    handle.execute("SET LOCK_TIMEOUT 50");
                    handle.execute("UPDATE account SET amount = amount");
                });
                return false;
            } catch (JdbiException e) {
                return true;
            }
        }
    }

    private static JdbcDataSource database() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return source;
    }

    private <T extends AutoCloseable> T own(T resource) {
        opened.add(0, resource);
        return resource;
    }

    private ManagedChannel channel(TcpProxy link) {
        ManagedChannel channel = Grpc.newChannelBuilder(link.address(), InsecureChannelCredentials.create())
                .build();
        own(channel::shutdownNow);
        return channel;
    }

    private BranchEndpoint endpoint(TcpProxy link) {
        return GrpcParticipants.endpoint(channel(link), Loopback.ACCESS, Duration.ofMillis(500));
    }

    @BeforeEach
    void open() {
        BranchEndpoint[] ends = new BranchEndpoint[2];
        coordinator = own(TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(database()))
                .home("bank")
                .participant("near", call -> ends[0].call(call))
                .participant("far", call -> ends[1].call(call))
                .open());
        Loopback outcomes =
                own(new Loopback(GrpcInquiries.service(Map.of("bank", coordinator.inquiries()), Loopback.ACCESS)));
        near = new Side("near", outcomes.port());
        far = new Side("far", outcomes.port());
        ends[0] = endpoint(near.calls);
        ends[1] = endpoint(far.calls);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private Outcome<String> transfer(String gid, Duration timeout, int amount, UnaryOperator<TwoPhaseCall> kind)
            throws InterruptedException {
        return kind.apply(coordinator.begin(gid).timeout(timeout)).run(tx -> {
            tx.enlist(raw("near"), Integer.toString(-amount).getBytes(StandardCharsets.UTF_8));
            return tx.enlist(raw("far"), Integer.toString(amount).getBytes(StandardCharsets.UTF_8));
        });
    }

    /**
     * Runs a transfer in which one side is cut off, after its connections were used before. On a slow machine, the
     * deadline may pass before the step after which the side is cut off. Another transfer is then run.
     *
     * <p>Until the coordinator has decided, neither side can ask for the outcome. Otherwise such a question could make
     * the log abort the transfer first.
     */
    private Outcome<String> transferCutAfter(Operation operation, UnaryOperator<TwoPhaseCall> kind)
            throws InterruptedException {
        assertThat(transfer("before", MAX_WAIT, 0, call -> kind.apply(call).awaitPhase2(MAX_WAIT)))
                .isInstanceOf(Outcome.Committed.class);
        near.questions.cut();
        far.questions.cut();
        far.cutAfter(operation);
        for (int attempt = 1; ; attempt++) {
            assertThat(attempt).as("transfers until the cut").isLessThan(ATTEMPTS);
            gid = "transfer-" + attempt;
            Outcome<String> outcome = transfer(gid, TIMEOUT, 10, kind);
            await(
                    "the cut, or the end",
                    MAX_WAIT,
                    () -> far.isCut || standing().state().isFinished());
            if (far.isCut) {
                near.questions.mend();
                return outcome;
            }
        }
    }

    private TxnStatus standing() {
        return coordinator.outcome(gid).orElseThrow();
    }

    @Test
    void withoutACut_threePhaseCommitMovesTheMoney() throws Exception {
        assertThat(transfer("transfer", MAX_WAIT, 10, call -> call.threePhase().awaitPhase2(MAX_WAIT)))
                .isInstanceOf(Outcome.Committed.class);
        assertThat(near.amount()).isEqualTo(90);
        assertThat(far.amount()).isEqualTo(110);
        assertThat(near.participant.endedAlone(10)).isEmpty();
    }

    @Test
    void twoPhaseCommit_keepsWhatIsCutOffLocked_andIsConsistent() throws Exception {
        assertThat(transferCutAfter(Operation.TRY, call -> call)).isInstanceOf(Outcome.Aborted.class);
        LockSupport.parkNanos(TIMEOUT.plus(ALONE.multipliedBy(2)).toNanos());
        assertThat(near.amount()).isEqualTo(100);
        assertThat(far.amount()).isEqualTo(100);
        assertThat(far.isLocked()).as("the price: it waits for its outcome").isTrue();
        far.mend();
        await("it has heard", MAX_WAIT, () -> !far.isLocked());
        assertThat(near.amount() + far.amount()).isEqualTo(200);
        await("nothing is left", MAX_WAIT, () -> standing().state() == TxnState.ABORTED);
    }

    @Test
    void threePhaseCommit_freesWhatIsCutOffWithItsVote_andIsConsistent() throws Exception {
        assertThat(transferCutAfter(Operation.CAN_COMMIT, TwoPhaseCall::threePhase))
                .isInstanceOf(Outcome.Aborted.class);
        await("it has ended by itself", MAX_WAIT, () -> !far.isLocked());
        assertThat(near.amount()).isEqualTo(100);
        assertThat(far.amount()).as("it has not heard that all had voted yes").isEqualTo(100);
        far.mend();
        await("nothing is left", MAX_WAIT, () -> standing().state() == TxnState.ABORTED);
        assertThat(coordinator.admin().needingAttention(10)).isEmpty();
    }

    @Test
    void threePhaseCommit_freesWhatIsCutOff_andDiverges_andSaysSo() throws Exception {
        assertThat(transferCutAfter(Operation.PRE_COMMIT, TwoPhaseCall::threePhase))
                .isInstanceOf(Outcome.Aborted.class);
        await("it has ended by itself", MAX_WAIT, () -> !far.isLocked());
        assertThat(near.amount()).as("as it was decided").isEqualTo(100);
        assertThat(far.amount()).as("all had voted yes").isEqualTo(110);
        assertThat(coordinator.admin().needingAttention(10)).isEmpty();

        far.mend();
        await(
                "it needs attention",
                MAX_WAIT,
                () -> !coordinator.admin().needingAttention(10).isEmpty());
        assertThat(coordinator.admin().needingAttention(10).get(0).toString()).contains("HEURISTIC", "far");
        assertThat(far.participant.endedAlone(10)).singleElement().matches(LoneEnding::isContradicted);
        assertThat(coordinator
                        .admin()
                        .force(gid, false, "10 taken back at the far side, A. Person")
                        .state())
                .isEqualTo(TxnState.ABORTED);
        assertThat(coordinator.admin().needingAttention(10)).isEmpty();
    }
}
