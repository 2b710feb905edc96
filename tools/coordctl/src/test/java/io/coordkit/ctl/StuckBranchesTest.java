package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.LONG;
import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.ctl.TxnShop.values;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.console.internal.LiveParts;
import io.coordkit.console.internal.Query;
import io.coordkit.console.internal.Section;
import io.coordkit.console.internal.Sections;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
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
import io.coordkit.txn.tcc.OutsideGuarantee;
import io.coordkit.txn.tcc.TccParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** An operator sees each stuck state of {@code docs/stuck.md}, and runs the commands that coordctl prints. */
class StuckBranchesTest {
    private static final ParticipantType<String, String> TYPE = ParticipantType.of("card", Codec.text(), Codec.text());

    private final CardProvider provider = new CardProvider();
    private final HikariDataSource pool = new HikariDataSource();
    private final Map<String, String> settings = new HashMap<>();
    private final Deque<Runnable> opened = new ArrayDeque<>();

    @AfterEach
    void close() {
        opened.forEach(Runnable::run);
        pool.close();
    }

    private DataSource database(Store store) {
        pool.setJdbcUrl(store.create());
        pool.setMaximumPoolSize(3);
        return pool;
    }

    private GuardedParticipantBuilder<String> outside(DataSource database) {
        return GuardedParticipant.outside(
                database, TYPE, provider, OutsideGuarantee.repeatsAnswers(Duration.ofDays(1)));
    }

    private Coordkit start(String part, BranchEndpoint participant) {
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

    /** Places the order, and waits until its coordinator has given up. */
    private Coordkit stuck(GuardedParticipantBuilder<String> builder, boolean tryFails) throws InterruptedException {
        GuardedParticipant participant = builder.asksNobody().open();
        Coordkit kit = start(
                "tcc",
                call -> participant.call(call).exceptionally(failure -> {
                    if (tryFails && call.operation() == TRY) { // aborts as the deadline would, without the wait
                        return new BranchReply.Refused(Code.BUSINESS, "too late");
                    }
                    throw new CompletionException(failure);
                }));
        opened.addLast(participant::close);
        var unused = kit.tcc().begin("order").timeout(LONG).run(tx -> tx.enlist("card", new byte[] {'a'}));
        await("the mark", () -> !kit.tcc().admin().needingAttention(1).isEmpty());
        return kit;
    }

    private Ctl ctl(String command) {
        return Ctl.with(settings, command.split(" ", -1));
    }

    /** Runs the command in the line of the output that has these words. */
    private Ctl follow(Ctl printed, String words) {
        assertThat(printed.out()).contains(words);
        String line = printed.out()
                .lines()
                .filter(each -> each.contains(words))
                .findFirst()
                .orElseThrow();
        return ctl(line.replaceFirst(".*coordctl ", "").replace("RESULT", "authorisation-1"))
                .expect(Exit.DONE);
    }

    private Ctl listed(String kind) {
        assertThat(values(ctl(kind + " ls --state attention -o json"), "id")).containsExactly("order/1");
        return ctl(kind + " show order/1").expect(Exit.DONE);
    }

    private void assertEnds(Coordkit kit, Ctl settled, String kind, TxnState end) {
        follow(settled, "If its transaction needs attention");
        TxnShop.awaitState(kit.tcc(), "order", end);
        assertThat(ctl(kind + " ls").expect(Exit.DONE).out()).isEmpty();
        assertThat(provider.service.openAuthorisations()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "H2, TRY, false, If nothing is reserved",
        "MARIADB, TRY, true, If exactly one whole reservation exists",
        "POSTGRESQL, CONFIRM, false, If the reservation is still open",
        "H2, CONFIRM, true, work is done exactly once"
    })
    void aStoredError(Store store, Operation failing, boolean tookEffect, String finding) throws Exception {
        provider.failNext(failing, tookEffect);
        Coordkit kit = stuck(outside(database(store)), failing == TRY);

        Ctl shown = follow(follow(listed("outside"), "can never succeed"), "next steps");
        assertThat(shown.out()).contains("500, stored", "key of try", "stopped by");
        ctl("outside settle order/1 --no-effect --reason x").expect(Exit.CALLED_WRONGLY);
        ctl("outside settle order/1 --no-effect --reason x --if-revision 0").expect(Exit.BUSY);

        assertEnds(kit, follow(shown, finding), "outside", failing == TRY ? TxnState.ABORTED : TxnState.COMMITTED);
        assertThat(provider.service.payments()).isEqualTo(failing == TRY ? 0 : 1);
    }

    @Test
    void participantsInASchemaOfTheirOwn_areFoundBesideTheLog() throws Exception {
        DataSource database = database(Store.POSTGRESQL);
        TxnShop.execute(pool.getJdbcUrl(), "CREATE SCHEMA payments");
        provider.failNext(CONFIRM, false);
        stuck(outside(database).schema("payments"), false);
        settings.put("coordkit.participants.schema", "payments");

        assertThat(listed("outside").out()).contains("500, stored");
    }

    @Test
    void aKeyOlderThanDeclared_whichTheProviderStillKnows() throws Exception {
        provider.failNext(CONFIRM, false);
        Coordkit kit = stuck(outside(database(Store.H2)), false);
        TxnShop.execute(pool.getJdbcUrl(), "UPDATE coordkit_tcc_outside SET decided_ms = 1");
        kit.tcc().admin().retry("order");
        await(
                "the refusal",
                () -> kit.tcc().outcome("order").orElseThrow().note().contains("forgotten"));

        Ctl transaction = ctl("txn show order");
        assertThat(transaction.out()).contains("Settle the branch");
        Ctl shown = follow(transaction, "participant's settings");
        assertThat(shown.out()).isEqualTo(listed("outside").out()).doesNotContain("outside retry");

        assertEnds(kit, follow(shown, "If the reservation is still open"), "outside", TxnState.COMMITTED);
        assertThat(provider.service.payments()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"TRY, nothing is reserved, ABORTED", "CONFIRM, done exactly once, COMMITTED"})
    void aProcedureThatCommits(Operation committing, String finding, TxnState end) throws Exception {
        List<Operation> steps = new CopyOnWriteArrayList<>();
        TccParticipant.Step<String> step = (db, call, order) -> {
            steps.add(call.operation());
            db.execute(call.operation() == committing ? "CALL commits()" : "DO 1");
        };
        DataSource database = database(Store.MARIADB);
        TxnShop.execute(pool.getJdbcUrl(), "CREATE PROCEDURE commits() COMMIT");
        Coordkit kit = stuck(GuardedParticipant.on(database, TccParticipant.of(step, step, step), Codec.text()), false);

        assertEnds(kit, follow(listed("reservation"), finding), "reservation", end);
        assertThat(steps).doesNotHaveDuplicates().endsWith(committing);
        assertThat(ctl("outside ls").expect(Exit.CALLED_WRONGLY).err()).contains("--uri");
    }

    @Test
    void aLocalConfirmThatNeverSucceeds() throws Exception {
        TccSteps.End<String, String> broken = (step, order, id) -> step.handle().execute("DELETE FROM missing");
        Coordkit kit = stuck(
                GuardedParticipant.on(database(Store.H2), TYPE, TccSteps.of((step, order) -> "id", broken, broken)),
                false);

        Ctl shown = follow(follow(listed("reservation"), "can never succeed"), "next steps");

        assertEnds(kit, follow(shown, "done exactly once"), "reservation", TxnState.COMMITTED);
    }

    @Test
    void branchesWhoseLogIsNotAsked_arePagedInTheConsole_andEndWithAsks() throws Exception {
        GuardedParticipant participant =
                outside(database(Store.H2)).asksNobody().open();
        Coordkit kit = start("tcc", participant);
        TxnOrigin dead = new TxnOrigin("default", "dead/1", 1, Instant.now().minusSeconds(600));
        for (String branch : List.of("1", "a/b")) {
            participant
                    .call(new BranchCall("order", branch, "card", TRY, 1, dead, Payload.of(new byte[0]), ""))
                    .toCompletableFuture()
                    .join();
        }

        Section live = Sections.of(LiveParts.of(kit)).get(1);
        String next = live.list(new Query(Map.of(), "", 1)).next();
        assertThat(live.list(new Query(Map.of(), next, 9)).rows())
                .extracting(row -> row.key())
                .containsExactly("order/a%2Fb");
        assertThat(live.needingAttention(9))
                .hasSize(2)
                .allMatch(row -> row.actions().isEmpty());
        assertThat(ctl("outside show order/a%2Fb").out()).contains("asks(...) for the log 'default'");

        TxnShop.execute(pool.getJdbcUrl(), "UPDATE coordkit_tcc_outside SET due_ms = 1");
        opened.push(outside(pool).asks("default", kit.tcc().inquiries()).open()::close);
        await("the cancels", () -> participant.admin().list("", 1).isEmpty());
        assertThat(provider.service.openAuthorisations()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"HEURISTIC", "WRONG_STATE"})
    void aBranchThatContradictsTheDecision_isCorrectedAndForced(Code code) throws Exception {
        database(Store.H2);
        Coordkit kit = start(
                "two-phase",
                call -> CompletableFuture.completedStage(
                        call.operation() == TRY
                                ? new BranchReply.Done()
                                : new BranchReply.Refused(code, "rolled back")));
        var unused = kit.twoPhase().begin("order").timeout(LONG).run(tx -> tx.enlist("card", new byte[1]));
        await("the mark", () -> !kit.twoPhase().admin().needingAttention(1).isEmpty());
        assertThat(ctl("txn ls --state attention").out()).contains("order");

        follow(ctl("txn show order"), "fit the decision by hand");

        TxnShop.awaitState(kit.twoPhase(), "order", TxnState.COMMITTED);
    }
}
