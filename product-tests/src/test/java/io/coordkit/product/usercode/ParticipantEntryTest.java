package io.coordkit.product.usercode;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.StepHook;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.internal.assembly.ServiceDescription;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.budget.Nesting;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.core.internal.participant.CallContext;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import javax.sql.XADataSource;
import org.h2.jdbc.JdbcArray;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.PgArray;
import org.postgresql.xa.PGXADataSource;
import org.slf4j.MDC;

/** Participants of TCC, sagas and XA treat the application's code alike. */
@ParameterizedClass
@EnumSource(ParticipantEntryTest.Kind.class)
@SuppressWarnings("NullAway.Init") // JUnit sets the kind, and each test opens its participant
class ParticipantEntryTest {
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final Payload BOOK = Payload.of("atlas".getBytes(UTF_8));
    private static final LogContext TRACE =
            new LogContext("order-1", "00-0123456789abcdef0123456789abcdef-0123456789abcdef-01");

    enum Kind {
        TCC,
        SAGA,
        XA
    }

    private interface Code {
        void run(Connection connection) throws SQLException;
    }

    private record Participant(Function<String, CompletionStage<BranchReply>> calls, WorkGate gate, Runnable close) {}

    @Parameter
    Kind kind;

    private final List<Object> seen = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    private volatile Code code;
    private Bookshop shop;
    private Participant participant;

    private final StepHook hook = (call, work) -> {
        MDC.put("hook", call.name() + " " + call.input() + " " + MDC.get("gid"));
        work.run();
    };

    @AfterEach
    void close() {
        mayEnd.complete(true);
        if (participant != null) {
            participant.close().run();
            shop.close();
        }
    }

    @Test
    void code_runsInTheTraceAndTheHook() {
        open(Database.H2);

        assertDone(TRACE.call(() -> call("order-1", connection -> {
            seen.add(LogContext.here(MDC.get("gid")));
            seen.add(MDC.get("hook"));
        })));

        assertThat(seen).containsExactly(TRACE, "stock atlas order-1");
    }

    @Test
    void nestedCalls_inheritTheNesting_butNotTheLimit() {
        open(Database.H2);
        CallLimit endpoint = CallLimit.atLeast(Duration.ofSeconds(5));
        Code look = connection -> seen.addAll(List.of(Nesting.current().depth(), endpoint.ofThisCall()));

        BudgetPermit.serve(
                "mail",
                () -> CallContext.here(TRACE).withLimit(Duration.ofHours(1)).call(() -> {
                    assertThat(endpoint.ofThisCall()).hasHours(1);
                    return call("order-1", look).join();
                }));

        assertThat(seen).containsExactly(2, endpoint.own());
    }

    @Test
    void aCommit_isRefused_alsoBehindAnArray() {
        open(Database.POSTGRESQL);
        List<Code> commits = List.of(
                Connection::commit,
                connection -> commitBehind(connection.createArrayOf("int4", new Integer[] {1})),
                connection -> commitBehind(connection.unwrap(PGConnection.class).createArrayOf("int4", new int[] {1})),
                connection -> commitBehind(rowWithArray(connection).getArray(1)),
                connection -> commitBehind((Array) rowWithArray(connection).getObject(1)));

        for (Code commit : commits) {
            assertRefused(call("order-" + commits.indexOf(commit), commit), "commit is not allowed here");
        }
    }

    @Test
    void anArray_hasTheClassOfItsDriver() {
        open(Database.POSTGRESQL);

        assertDone(call("order-1", connection -> {
            PgArray array = (PgArray) rowWithArray(connection).getObject(1);
            assertThat((Integer[]) array.getArray()).containsExactly(1);
            ResultSet elements = array.getResultSet();
            assertThat(elements.next()).isTrue();
            assertThat(elements.getInt(2)).isEqualTo(1);
            assertThat(connection.createArrayOf("int4", new Integer[] {1})).isInstanceOf(PgArray.class);
        }));
    }

    @Test
    void anArrayOfH2_hasTheClassOfItsDriver_andLeadsToNoConnection() {
        open(Database.H2);

        assertDone(call("order-1", connection -> {
            JdbcArray array = (JdbcArray) rowWithArray(connection).getObject(1);
            assertThat(array.getResultSet().getStatement()).isNull();
        }));
    }

    @Test
    void anUnsupportedCallWithoutAMessage_isNamed() {
        open(Database.H2);
        Code unsupported = connection -> {
            throw new SQLFeatureNotSupportedException();
        };

        assertRefused(call("order-1", unsupported), "SQLFeatureNotSupportedException");
    }

    @Test
    void aClose_takesNoNewCall_andWaitsForTheRunningOne() throws Exception {
        CompletableFuture<BranchReply> running = hangingCall();
        Thread closer = new Thread(participant.close());

        closer.start();
        Patiently.await("the close", MAX_WAIT, () -> !participant.gate().isOpen());

        assertClosed(call("order-2", connection -> {}));
        assertThat(closer.isAlive()).isTrue();
        mayEnd.complete(true);
        assertDone(running);
        closer.join();
    }

    @Test
    void codeThatOutlastsAClose_isRolledBack() throws Exception {
        CompletableFuture<BranchReply> running = hangingCall();

        WorkGate.close(List.of(participant.gate()), Duration.ZERO);
        mayEnd.complete(true);

        assertClosed(running);
        assertThat(shop.effects()).isEmpty();
    }

    private CompletableFuture<BranchReply> hangingCall() throws InterruptedException {
        open(Database.H2);
        CompletableFuture<BranchReply> running = call("order-1", connection -> {
            seen.add("begun");
            mayEnd.join();
        });
        Patiently.await("the code", MAX_WAIT, () -> !seen.isEmpty());
        return running;
    }

    private static ResultSet rowWithArray(Connection connection) throws SQLException {
        ResultSet row = connection.createStatement().executeQuery("SELECT ARRAY[1]");
        row.next();
        return row;
    }

    private static void commitBehind(Array array) throws SQLException {
        array.getResultSet().getStatement().getConnection().commit();
    }

    private static void assertDone(CompletableFuture<BranchReply> reply) {
        assertThat(reply).succeedsWithin(MAX_WAIT).isEqualTo(new BranchReply.Done());
    }

    private static void assertClosed(CompletableFuture<BranchReply> reply) {
        assertThat(reply).failsWithin(MAX_WAIT).withThrowableThat().withMessageContaining("is closed");
    }

    private void assertRefused(CompletableFuture<BranchReply> reply, String reason) {
        assertThat(reply).succeedsWithin(MAX_WAIT).asString().contains("UNSUPPORTED", reason);
        assertThat(shop.effects()).isEmpty();
    }

    /** Makes a call as a server does. The participant writes a row, and then runs the code. */
    private CompletableFuture<BranchReply> call(String id, Code newCode) {
        code = newCode;
        return ServedCalls.serve(() -> participant.calls().apply(id)).toCompletableFuture();
    }

    private Void work(Connection connection) throws SQLException {
        Bookshop.note(connection, "reserved");
        code.run(connection);
        return null;
    }

    private void open(Database database) {
        shop = new Bookshop(database);
        participant = switch (kind) {
            case TCC -> tcc();
            case SAGA -> saga();
            case XA -> xa(database);
        };
    }

    private Participant tcc() {
        TccSteps<String, Void> steps = TccSteps.of(
                (step, book) -> work(step.connection()), (step, book, none) -> {}, (step, book, none) -> {});
        GuardedParticipant tcc = (GuardedParticipant) withHook(steps);
        return new Participant(gid -> tcc.call(tryOf(gid)), tcc.gate(), tcc::close);
    }

    private Participant saga() {
        GuardedSagaParticipant saga = (GuardedSagaParticipant)
                withHook(GuardedSagaParticipant.irreversibleSteps((step, book) -> work(step.connection())));
        return new Participant(id -> saga.act(actionOf(id)).thenApply(TryReply::reply), saga.gate(), saga::close);
    }

    /** Opens a participant as a Coordkit instance does, because these two builders take no hook. */
    private AutoCloseable withHook(ParticipantSteps<String, Void> steps) {
        ServiceDescription service =
                new ServiceBuilder(shop.pool).hook(HookRunner.of(hook)).build();
        return new PartOpener(new PartSettings(service)).openParticipant(shop.pool, STOCK, steps, Map.of());
    }

    private Participant xa(Database database) {
        XaDatabase stock = XaDatabase.of("stock", xaSource(database));
        XaParticipant<String> xa = XaParticipant.on(
                        stock, STOCK, (step, book) -> work(step.handle().getConnection()))
                .hook(hook)
                .asks("shop", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                .open();
        return new Participant(gid -> xa.call(tryOf(gid)), xa.gate(), xa::close);
    }

    private XADataSource xaSource(Database database) {
        if (database == Database.H2) {
            JdbcDataSource h2 = new JdbcDataSource();
            h2.setURL(shop.pool.getJdbcUrl());
            return h2;
        }
        PGXADataSource postgres = new PGXADataSource();
        postgres.setURL(shop.pool.getJdbcUrl());
        return postgres;
    }

    private static BranchCall tryOf(String gid) {
        TxnOrigin origin = new TxnOrigin("shop", "first/1", 1, Instant.now().plus(MAX_WAIT));
        return new BranchCall(gid, "1", "stock", Operation.TRY, 1, origin, BOOK, "");
    }

    private static SagaCall actionOf(String id) {
        return SagaCall.of(id, "reserve", id, "shipment", "stock", Instant.now())
                .withRequest(BOOK);
    }
}
