package io.coordkit.txn.tcc.chains;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Loses, repeats and delays each message of a chain of three ledgers. All cases run at once, each with its own gid. */
class ChainMessagesTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> OWN = ParticipantType.of("own", Codec.text());
    private static final ParticipantType<String, Void> PARENT = ParticipantType.of("parent", Codec.text());
    private static final ParticipantType<String, Void> CHILD = ParticipantType.of("child", Codec.text());

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Jdbi> ledgers = new ArrayList<>();
    private final Set<String> hit = ConcurrentHashMap.newKeySet();
    private final Queue<Supplier<? extends CompletionStage<?>>> delayed = new ConcurrentLinkedQueue<>();

    private enum Fault {
        LOST,
        ANSWER_LOST,
        REPEATED,
        /** Arrives after the transaction has ended. */
        LATE
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private DataSource ledger() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0");
        opened.push(pool);
        ledgers.add(Jdbi.create(pool));
        ledgers.getLast().useHandle(db -> db.execute("CREATE TABLE entry (gid VARCHAR(64), step VARCHAR(8))"));
        return pool;
    }

    private static @Nullable Void enter(StepContext step) {
        step.handle()
                .execute(
                        "INSERT INTO entry VALUES (?, ?)",
                        step.gid(),
                        step.call().operation().name());
        return null;
    }

    private GuardedParticipant leaf(
            DataSource pool, ParticipantType<String, Void> type, String home, InquiryEndpoint log) {
        GuardedParticipant participant = GuardedParticipant.on(
                        pool,
                        type,
                        TccSteps.of((step, _) -> enter(step), (step, _, _) -> enter(step), (step, _, _) -> enter(step)))
                .reservationTtl(Duration.ofMillis(500))
                .asks(home, log)
                .open();
        opened.push(participant);
        return participant;
    }

    /** A gid names its outcome, its message and the fault. The fault hits only the first such message. */
    private <T> CompletionStage<T> deliver(String gid, String message, Supplier<CompletionStage<T>> send) {
        String[] words = gid.split("\\.", -1);
        CompletionStage<T> lost = CompletableFuture.failedStage(new IOException("lost"));
        // A participant asks only while it hears no decision.
        if (message.endsWith("End")
                && words[1].equals(message.replace("End", "Query"))
                && !hasEnded(gid, message.equals("parentEnd") ? 1 : 2)) {
            return lost;
        }
        if (!words[1].equals(message) || !hit.add(gid)) {
            return send.get();
        }
        return switch (Fault.valueOf(words[2])) {
            case LOST -> lost;
            case ANSWER_LOST -> send.get().thenCompose(_ -> lost);
            case REPEATED -> send.get().thenCompose(_ -> send.get());
            case LATE -> {
                delayed.add(send);
                yield lost;
            }
        };
    }

    private BranchEndpoint unreliable(String name, BranchEndpoint target) {
        return call -> deliver(
                call.gid(), name + (call.operation() == Operation.TRY ? "Try" : "End"), () -> target.call(call));
    }

    private InquiryEndpoint unreliableLog(String asker, Supplier<InquiryEndpoint> target) {
        return inquiry ->
                deliver(inquiry.gid(), asker + "Query", () -> target.get().ask(inquiry));
    }

    private List<String> steps(String gid, int ledger) {
        return ledgers.get(ledger)
                .withHandle(db -> db.select("SELECT step FROM entry WHERE gid = ?", gid)
                        .mapTo(String.class)
                        .list());
    }

    private boolean hasEnded(String gid, int ledger) {
        return steps(gid, ledger).size() > 1;
    }

    @Test
    void theLedgersBalance_whateverHappensToOneMessage() throws Exception {
        DataSource rootDb = ledger();
        DataSource parentDb = ledger();
        TxnLog log = SqlTxnLog.using(rootDb);
        CompletableFuture<ParentService> started = new CompletableFuture<>();
        GuardedParticipant child = leaf(
                ledger(),
                CHILD,
                "middle",
                unreliableLog("child", () -> started.join().tcc().inquiries()));
        InquiryEndpoint decisions = LogInquiries.on(log);
        ParentService parent = ParentService.open(
                parentDb,
                parentDb,
                "only",
                PARENT,
                TccSteps.of(
                        (step, order) -> {
                            step.callChild(CHILD, order);
                            return enter(step);
                        },
                        (step, _, _) -> enter(step),
                        (step, _, _) -> enter(step)),
                Map.of("child", unreliable("child", child)),
                Map.of("default", unreliableLog("parent", () -> decisions)));
        opened.push(parent);
        started.complete(parent);
        Tcc root = TccCoordinator.builder()
                .log(log)
                .participant("own", leaf(rootDb, OWN, "default", decisions))
                .participant("parent", unreliable("parent", parent))
                .open();
        opened.push(root);

        List<String> gids = new ArrayList<>();
        for (String message : List.of("parentTry", "childTry", "parentEnd", "childEnd", "parentQuery", "childQuery")) {
            for (Fault fault : Fault.values()) {
                gids.addAll(List.of("CONFIRM." + message + "." + fault, "CANCEL." + message + "." + fault));
            }
        }
        try (ExecutorService callers = Executors.newFixedThreadPool(gids.size())) {
            for (Future<Boolean> hasCommitted : callers.invokeAll(gids.stream()
                    .<Callable<Boolean>>map(gid -> () -> order(root, gid))
                    .toList())) {
                assertThat(hasCommitted.get())
                        .as("the outcome is the planned one")
                        .isTrue();
            }
        }
        Patiently.await(
                "all transactions have finished", () -> root.unfinished(1).isEmpty());
        assertBalanced(gids);

        delayed.forEach(send -> assertThat(send.get().toCompletableFuture()).succeedsWithin(MAX_WAIT));
        assertBalanced(gids);
        assertThat(hit).containsExactlyInAnyOrderElementsOf(gids);
        Patiently.await(
                "the parent has forgotten its children",
                () -> ledgers.get(1)
                                .withHandle(db -> db.select("SELECT COUNT(*) FROM coordkit_tcc_child")
                                        .mapTo(int.class)
                                        .one())
                        == 0);
    }

    private static boolean order(Tcc root, String gid) throws InterruptedException {
        boolean commits = gid.startsWith("CONFIRM");
        Outcome<String> outcome = root.begin(gid).timeout(MAX_WAIT).run(tx -> {
            tx.call(PARENT, "book");
            tx.call(OWN, "book");
            if (!commits) {
                root.resolve(gid);
            }
            return gid;
        });
        return commits == outcome instanceof Outcome.Committed;
    }

    private void assertBalanced(List<String> gids) {
        for (String gid : gids) {
            for (int ledger = 0; ledger < ledgers.size(); ledger++) {
                assertThat(steps(gid, ledger))
                        .as("%s in ledger %d", gid, ledger)
                        .containsExactlyInAnyOrder("TRY", gid.substring(0, gid.indexOf('.')));
            }
        }
    }
}
