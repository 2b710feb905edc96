package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.LONG;
import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.GuardedParticipantBuilder;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;

/** An application whose only branch, {@code order/1}, gets stuck, and an operator who runs what coordctl prints. */
abstract class BranchCases {
    final HikariDataSource pool = new HikariDataSource();
    final Map<String, String> settings = new HashMap<>();
    final Deque<Runnable> opened = new ArrayDeque<>();
    final List<BranchCall> sent = new CopyOnWriteArrayList<>();

    private final String kind;

    /** @param kind {@code outside} or {@code reservation} */
    BranchCases(String kind) {
        this.kind = kind;
    }

    @AfterEach
    void close() {
        opened.forEach(Runnable::run);
        pool.close();
    }

    DataSource database(Store store) {
        pool.setJdbcUrl(store.create());
        pool.setMaximumPoolSize(3);
        return pool;
    }

    Coordkit start(String part, BranchEndpoint participant) {
        opened.push(participant::close);
        Map.of(
                        "log",
                        pool.getJdbcUrl(),
                        "participants.card",
                        "app:card",
                        "max-attempts",
                        "25",
                        "retry-first",
                        "PT0.001S",
                        "retry-max",
                        "PT0.01S",
                        "lease",
                        "PT9S",
                        "call-timeout",
                        "PT2M")
                .forEach((key, value) -> settings.put("coordkit." + part + "." + key, value));
        Coordkit kit = Patiently.open(
                () -> Coordkit.open(CoordkitConfig.fromMap(settings).withClients(Map.of("card", participant))));
        opened.push(kit::close);
        return kit;
    }

    /** Places the order, and waits until its coordinator has given up. It aborts unless the confirm is failing. */
    Coordkit stuck(GuardedParticipantBuilder<String> builder, Operation failing) throws InterruptedException {
        GuardedParticipant participant = builder.asksNobody().open();
        Coordkit kit = start("tcc", call -> {
            sent.add(call);
            if (failing != CONFIRM && call.operation() == TRY) { // aborts as the deadline would, without the wait
                return participant
                        .call(call)
                        .handle((reply, failure) -> new BranchReply.Refused(Code.BUSINESS, "too late"));
            }
            return participant.call(call);
        });
        opened.addLast(participant::close);
        var _ = kit.tcc().begin("order").timeout(LONG).run(tx -> tx.enlist(TxnShop.type("card"), new byte[] {'a'}));
        await("the mark", () -> !kit.tcc().admin().needingAttention(1).isEmpty());
        return kit;
    }

    static void tryOfADeadCoordinator(GuardedParticipant participant, String branch) {
        tryOfADeadCoordinator(participant, branch, "dead/1");
    }

    static void tryOfADeadCoordinator(GuardedParticipant participant, String branch, String coordinator) {
        TxnOrigin dead = new TxnOrigin("default", coordinator, 1, Instant.now().minusSeconds(600));
        BranchCall call = new BranchCall("order", branch, "card", TRY, 1, dead, Payload.of(new byte[0]), "");
        assertThat(participant.call(call)).succeedsWithin(LONG).isEqualTo(new BranchReply.Done());
    }

    Ctl ctl(String command) {
        return Ctl.with(settings, command.split(" ", -1));
    }

    /** Runs the command in the line of the output that has these words. */
    Ctl follow(Ctl printed, String words) {
        assertThat(printed.out()).contains(words);
        String line = printed.out()
                .lines()
                .filter(each -> each.contains(words))
                .findFirst()
                .orElseThrow();
        return ctl(line.replaceFirst(".*coordctl ", "").replace("RESULT", "authorisation-1"))
                .expect(ExitCode.DONE);
    }

    Ctl listed() {
        assertThat(TxnShop.values(ctl(kind + " ls --state attention -o json"), "id"))
                .containsExactly("order/1");
        Ctl shown = ctl(kind + " show order/1").expect(ExitCode.DONE);
        assertThat(shown.out())
                .contains(Runbook.ofBranch(kind.equals("outside")).see());
        return shown;
    }

    /** Stops the listed call, and returns the advice that follows. */
    Ctl stopped() {
        return follow(follow(listed(), "can never succeed"), "next steps");
    }

    /** Changes the participant's rows, and lets the coordinator call until it is refused with these words. */
    void refusedAfter(Coordkit kit, String change, String words) throws SQLException {
        TxnShop.execute(pool.getJdbcUrl(), change);
        kit.tcc().admin().retry("order");
        awaitRefusal(kit, words);
    }

    static void awaitRefusal(Coordkit kit, String words) {
        await(
                "the refusal",
                () -> kit.tcc().admin().needingAttention(1).stream()
                        .anyMatch(status -> status.note().contains(words)));
    }

    /** Stores in H2 what four dead processes leave behind. The next retry then stops the branch. */
    void afterDeaths(Coordkit kit, String table) throws SQLException {
        String notes = "runner a\nrunner b\nrunner c\nrunner d";
        refusedAfter(kit, "UPDATE " + table + " SET notes = STRINGTOUTF8('" + notes + "')", "have died");
    }

    void assertEnds(Coordkit kit, Ctl settled, Operation failing) {
        follow(settled, "If its transaction needs attention");
        assertEnded(kit, failing);
    }

    void assertEnded(Coordkit kit, Operation failing) {
        TxnShop.awaitState(kit.tcc(), "order", failing == CONFIRM ? TxnState.COMMITTED : TxnState.ABORTED);
        assertThat(ctl(kind + " ls").expect(ExitCode.DONE).out()).isEmpty();
        assertData(failing == CONFIRM ? 1 : 0);
    }

    /** Asserts that nothing is reserved or lost, and that the order has taken effect that many times. */
    abstract void assertData(int sales);
}
