package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.external.OutsideDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With default settings, a hundred transactions that hang stop no other work, and their callers hear "busy". */
@Timeout(180)
@Tag("slow")
class OverloadTest {
    private static final int STUCK = 100;

    /** Five times the 3 s that the docs promise. */
    private static final Duration SOON = Duration.ofSeconds(15);

    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final ParticipantType<String, Void> MEMBERS = ParticipantType.of("members", Codec.text());
    private static final BranchReply DONE = new BranchReply.Done();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final CompletableFuture<Boolean> repaired = new CompletableFuture<>();
    private final Queue<String> begun = new ConcurrentLinkedQueue<>();
    private final ExecutorService customers = Executors.newCachedThreadPool();
    private final TxnOrigin origin =
            new TxnOrigin("default", "shop/1", 1, Instant.now().plusSeconds(600));

    @AfterEach
    void close() throws Exception {
        repaired.complete(true);
        customers.shutdown();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 10})
    void lockedRow_stopsNoOtherParticipantOnThePool_andTheWaitingTriesNeverBegin(int poolSize) throws Exception {
        String url = Servers.shared().postgreSql().createDatabase("overload_" + poolSize);
        DataSource pool = closeLater(OutsideDatabase.open(url, poolSize));
        Tcc tcc = coordinator(
                pool,
                closeLater(guarded(pool, STOCK, "UPDATE stock SET n = n - 1").open()),
                closeLater(guarded(pool, MEMBERS, "SELECT 1").open()));
        List<Future<Outcome<String>>> orders;
        try (Handle office = Jdbi.open(url)) {
            office.execute("CREATE TABLE stock AS SELECT 1000 AS n");
            office.begin().execute("UPDATE stock SET n = n + 1");
            orders = order(tcc, Duration.ofSeconds(10));
            Patiently.await("tries wait for the row", SOON, () -> begun.size() >= poolSize / 2);

            assertCommits(tcc, MEMBERS);
            for (Future<Outcome<String>> order : orders) {
                assertThat(order.get()).isInstanceOf(Outcome.Aborted.class);
            }
            office.commit();
        }

        Patiently.await(
                "all are cancelled",
                SOON.multipliedBy(4),
                () -> tcc.unfinished(1).isEmpty());
        assertThat(begun)
                .as("the tries that had a connection, and the healthy one")
                .hasSize(poolSize / 2 + 1);
        assertThat(IntStream.range(0, STUCK)
                        .mapToObj(
                                i -> tcc.abortCause("stuck-" + i).orElseThrow().code()))
                .contains(AbortCode.BUSY);
    }

    @Test
    void hangingOutsideCalls_stopNoOtherOrder_andTheirRepeatsTakeNoThread() {
        BranchEndpoint card = closeLater(card().open());
        for (int i = 0; i < 3 * STUCK; i++) {
            var _ = send(card, "stuck-" + i % STUCK, Operation.TRY, "hangs");
        }

        assertThat(send(card, "healthy", Operation.TRY, "works"))
                .succeedsWithin(SOON)
                .isEqualTo(DONE);
        assertThat(send(card, "healthy", Operation.CONFIRM, "works"))
                .succeedsWithin(SOON)
                .isEqualTo(DONE);

        assertThat(begun).doesNotHaveDuplicates();
    }

    @Test
    void tryThatFindsNoThread_isRefusedAsBusy_beforeItsIntentIsStored() throws Exception {
        GuardedParticipant card = closeLater(card().threads(1).open());
        var _ = send(card, "stuck", Operation.TRY, "hangs");
        Patiently.await("the thread is taken", SOON, () -> !begun.isEmpty());
        Tcc tcc = coordinator(h2(), card, card);

        Outcome<String> outcome = tcc.begin("late").run(tx -> tx.enlist(STOCK, "works"));

        assertThat(outcome)
                .isEqualTo(new Outcome.Aborted<>("late", "participant 'stock' is busy: too many calls are waiting"));
        assertThat(card.reservations(10)).extracting(Reservation::gid).containsExactly("stuck");
    }

    @Test
    void tryThatIsCancelledWhileItWaits_neverBegins() {
        BranchEndpoint card = closeLater(card().threads(1).open());
        var _ = send(card, "stuck", Operation.TRY, "hangs");
        CompletableFuture<BranchReply> waiting = send(card, "aborted", Operation.TRY, "works");

        CompletableFuture<BranchReply> cancel = send(card, "aborted", Operation.CANCEL, "works");
        repaired.complete(true);

        assertThat(cancel).succeedsWithin(SOON).isEqualTo(DONE);
        assertThat(waiting).succeedsWithin(SOON).isInstanceOf(BranchReply.Refused.class);
        assertThat(begun).containsExactly("stuck");
    }

    @Test
    void busyLock_stopsNoTryForAnotherLock() throws Exception {
        LockClient locks = closeLater(MemoryLocks.create().connect());
        closeLater(locks.mutex("lamp").acquire(SOON));
        BranchEndpoint stock = closeLater(guarded(h2(), STOCK, "SELECT 1")
                .locking(locks, Duration.ofMinutes(5), text -> List.of(text.split(" ")))
                .open());
        for (int i = 0; i < STUCK; i++) {
            var _ = send(stock, "stuck-" + i, Operation.TRY, "user-" + i + " lamp");
        }

        assertThat(send(stock, "healthy", Operation.TRY, "book"))
                .succeedsWithin(SOON)
                .isEqualTo(DONE);
    }

    @Test
    void endpointThatBlocks_stopsNoOtherParticipant() throws Exception {
        BranchEndpoint blocking = call -> {
            begun.add(call.gid());
            repaired.join();
            return CompletableFuture.completedStage(DONE);
        };
        Tcc tcc = coordinator(h2(), blocking, call -> CompletableFuture.completedStage(DONE));
        var _ = order(tcc, Duration.ofMinutes(1));
        Patiently.await("its threads are blocked", SOON, () -> begun.size() >= 32);

        assertCommits(tcc, MEMBERS);
    }

    private static void assertCommits(Tcc tcc, ParticipantType<String, Void> type) throws InterruptedException {
        assertThat(tcc.begin("healthy").timeout(SOON).run(tx -> tx.enlist(type, "works")))
                .isInstanceOf(Outcome.Committed.class);
        Patiently.await(
                "the confirm",
                SOON,
                () -> tcc.outcome("healthy").orElseThrow().state().isFinished());
    }

    private List<Future<Outcome<String>>> order(Tcc tcc, Duration timeout) {
        return IntStream.range(0, STUCK)
                .mapToObj(i -> customers.submit(
                        () -> tcc.begin("stuck-" + i).timeout(timeout).run(tx -> tx.enlist(STOCK, "lamp"))))
                .toList();
    }

    private GuardedParticipantBuilder<String> guarded(DataSource pool, ParticipantType<String, Void> type, String sql) {
        TccSteps<String, Void> steps = TccSteps.of(
                (step, request) -> {
                    begun.add(step.gid());
                    step.handle().execute(sql);
                    return null;
                },
                (step, request, none) -> {},
                (step, request, none) -> {});
        return GuardedParticipant.on(pool, type, steps).asksNobody();
    }

    private GuardedParticipantBuilder<String> card() {
        OutsideSteps<String, Void> steps = new OutsideSteps<>() {
            @Override
            public Void onTry(OutsideCall call, String bank) {
                begun.add(call.gid());
                if (bank.equals("hangs")) {
                    repaired.join();
                }
                return null;
            }

            @Override
            public void onConfirm(OutsideCall call, String bank, @Nullable Void none) {}

            @Override
            public void onCancel(OutsideCall call, String bank, @Nullable Void none) {}
        };
        return GuardedParticipant.outside(h2(), STOCK, steps, KeyGuarantee.repeatsAnswers(Duration.ofHours(1)))
                .asksNobody();
    }

    private CompletableFuture<BranchReply> send(BranchEndpoint to, String gid, Operation operation, String request) {
        Payload payload = Payload.of(Codec.text().write(request));
        return to.call(new BranchCall(gid, "1", "stock", operation, 1, origin, payload, ""))
                .toCompletableFuture();
    }

    private Tcc coordinator(DataSource pool, BranchEndpoint stock, BranchEndpoint members) {
        return closeLater(TccCoordinator.builder()
                .log(closeLater(SqlTxnLog.using(pool)))
                .participant("stock", stock)
                .participant("members", members)
                .open());
    }

    private DataSource h2() {
        return closeLater(OutsideDatabase.open(OutsideDatabase.h2(), 10));
    }

    private <T extends AutoCloseable> T closeLater(T part) {
        opened.push(part);
        return part;
    }
}
