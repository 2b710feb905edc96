package io.coordkit.product.rolling;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static io.coordkit.product.fixtures.Bookshop.note;
import static io.coordkit.product.rolling.WarehouseInstance.LEDGER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.HaProxy;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.Payload;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.grpc.Channel;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the callers of one instance see while it closes. */
@Tag("slow")
@Tag("extended")
class ClosingInstanceTest {
    private static final String NOTHING = "nothing";

    private final Lifetime lifetime = new Lifetime();
    private volatile CompletableFuture<Boolean> stepHasBegun = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> stepMayEnd = new CompletableFuture<>();
    private final TxnOrigin origin =
            new TxnOrigin("shop", "shop/1", 1, Instant.now().plus(MAX_WAIT.multipliedBy(5)));

    @AfterEach
    void closeAll() {
        stepMayEnd.complete(true);
        lifetime.close();
    }

    private BranchCall call(String participant, Operation operation, String book) {
        return new BranchCall(book, "1", participant, operation, 1, origin, Payload.of(book.getBytes(UTF_8)), "");
    }

    private String holdIfSlow(String book) {
        if (book.equals("slow")) {
            stepHasBegun.complete(true);
            stepMayEnd.join();
        }
        return book;
    }

    private static <T> T orNull(CompletionStage<T> answer) {
        return answer.exceptionally(failure -> null).toCompletableFuture().join();
    }

    @ParameterizedTest
    @EnumSource
    void aClosedParticipant_onAServerThatRunsOn_sendsItsCallersAway(Transport transport, @TempDir Path folder)
            throws Exception {
        Bookshop db = lifetime.owns(new Bookshop(Database.H2));
        List<Integer> ports = List.of(FreePort.find(), FreePort.find());
        HaProxy proxy = lifetime.owns(HaProxy.start(folder, HaProxy.Mode.TCP, ports));
        Coordkit shop = lifetime.owns(Coordkit.on(db.pool)
                .participant(STOCK, transport.url(proxy.port()), transport.access())
                .listen(Transport.address(0), transport.access())
                .open());
        GuardedParticipant first = stock(db, transport, ports.get(0));
        stock(db, transport, ports.get(1));
        proxy.drain(ports.get(1));
        sell(shop, "atlas");

        proxy.ready(ports.get(1));
        proxy.drain(ports.get(0));
        first.close();
        sell(shop, "map");

        assertThat(db.effects()).containsExactlyInAnyOrder("reserved atlas", "sold atlas", "reserved map", "sold map");
    }

    private GuardedParticipant stock(Bookshop db, Transport transport, int port) throws Exception {
        GuardedParticipant stock = lifetime.owns(GuardedParticipant.on(db.pool, STOCK, Bookshop.stock())
                .asksNobody()
                .open());
        lifetime.owns(transport.serve(port, STOCK.name(), stock));
        return stock;
    }

    private static void sell(Coordkit shop, String book) throws InterruptedException {
        shop.tcc()
                .begin(book)
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(tx -> tx.call(STOCK, book))
                .orElseThrow();
    }

    /** A close waits only 5 s for a step and 1 s for its answer. A pause can use that up, so a round may be repeated. */
    @ParameterizedTest
    @EnumSource
    void aClosingKit_answersItsRunningCalls_andOutcomeQueriesOnNewConnections(Transport transport) throws Exception {
        List<String> lost = new ArrayList<>();
        do {
            lost.add(lostDuringClose(transport));
        } while (!lost.contains(NOTHING) && lost.size() < 3);

        assertThat(lost).contains(NOTHING);
    }

    /** The warehouse is called by a shop, and calls a supplier, who asks it for outcomes. */
    private String lostDuringClose(Transport transport) throws Exception {
        stepHasBegun = new CompletableFuture<>();
        stepMayEnd = new CompletableFuture<>();
        Bookshop db = lifetime.owns(new Bookshop(Database.H2));
        CompletableFuture<BranchCall> supplied = new CompletableFuture<>();
        TccSteps<String, Void> supply = TccSteps.of(
                (step, book) -> null, (step, book, none) -> supplied.complete(step.call()), (step, book, none) -> {});
        int supplier = FreePort.find();
        lifetime.owns(transport.serve(
                supplier,
                LEDGER.name(),
                lifetime.owns(GuardedParticipant.on(db.pool, LEDGER, supply)
                        .asksNobody()
                        .open())));
        TccSteps<String, String> stock = TccSteps.of(
                (step, book) -> holdIfSlow(book), (step, book, reserved) -> {}, (step, book, reserved) -> {});
        Coordkit warehouse = lifetime.owns(Coordkit.on(db.pool)
                .name("warehouse")
                .serve(STOCK, stock)
                .asksNobody()
                .participant(LEDGER, transport.url(supplier), transport.access())
                .listen(Transport.address(FreePort.find()), transport.access())
                .open());
        int port = warehouse.port();
        warehouse
                .tcc()
                .begin("supply")
                .timeout(MAX_WAIT)
                .run(tx -> tx.call(LEDGER, "atlas"))
                .orElseThrow();
        assertThat(supplied).succeedsWithin(MAX_WAIT);
        Inquiry inquiry =
                new Inquiry("supply", supplied.join().branch(), supplied.join().origin());
        InquiryEndpoint connected = log(transport, port);
        Patiently.await("the outcome", MAX_WAIT, () -> confirms(connected, inquiry));
        InquiryEndpoint notConnected = log(transport, port);
        BranchEndpoint shop = participant(transport, port);
        CompletionStage<BranchReply> running = shop.call(call("stock", Operation.TRY, "slow"));
        assertThat(stepHasBegun).succeedsWithin(MAX_WAIT);

        CompletableFuture<Void> closing =
                CompletableFuture.runAsync(warehouse::close, task -> new Thread(task).start());
        boolean turnsAway = happensBefore(
                closing,
                () -> shop.call(call("stock", Operation.CANCEL, "map"))
                        .handle((reply, failure) -> String.valueOf(failure).contains("is shutting down"))
                        .toCompletableFuture()
                        .join());
        boolean answers = happensBefore(closing, () -> confirms(notConnected, inquiry));
        stepMayEnd.complete(true);
        assertThat(closing).succeedsWithin(MAX_WAIT);

        if (!turnsAway || !answers) {
            return turnsAway ? "the outcome" : "the advice to reconnect";
        }
        return orNull(running) instanceof BranchReply.Done ? NOTHING : "the answer of the running call";
    }

    private static boolean happensBefore(CompletableFuture<?> end, BooleanSupplier event) {
        AtomicBoolean happened = new AtomicBoolean();
        Patiently.await("the event or the end", MAX_WAIT, () -> {
            happened.set(event.getAsBoolean());
            return happened.get() || end.isDone();
        });
        return happened.get();
    }

    private static boolean confirms(InquiryEndpoint log, Inquiry inquiry) {
        return orNull(log.ask(inquiry)) instanceof InquiryReply.Confirm;
    }

    private Channel channel(int port) {
        return new Target("127.0.0.1", port).channel(lifetime);
    }

    private InquiryEndpoint log(Transport transport, int port) {
        return lifetime.owns(
                transport == Transport.GRPC
                        ? GrpcInquiries.endpoint(channel(port), Access.secret(Transport.SECRET))
                        : HttpEndpoints.inquiries(
                                URI.create(transport.url(port)), HttpAccess.secret(Transport.SECRET)));
    }

    private BranchEndpoint participant(Transport transport, int port) {
        return lifetime.owns(
                transport == Transport.GRPC
                        ? GrpcParticipants.endpoint(channel(port), Access.secret(Transport.SECRET), MAX_WAIT)
                        : HttpEndpoints.participant(
                                URI.create(transport.url(port)),
                                HttpAccess.secret(Transport.SECRET),
                                HttpClient.newHttpClient(),
                                MAX_WAIT));
    }

    /** The closing instance has prepared the branch, but its vote was lost with the connection. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aPrepareThatAnotherInstanceFinishesFirst_getsItsVote(Database kind) {
        Bookshop db = lifetime.owns(new Bookshop(kind));
        AtomicInteger runs = new AtomicInteger();
        XaParticipant<String> closing = ledger(db, runs);
        XaParticipant<String> other = ledger(db, runs);
        BranchCall prepare = call("ledger", Operation.TRY, "slow");
        CompletionStage<BranchReply> lost = closing.call(prepare);
        assertThat(stepHasBegun).succeedsWithin(MAX_WAIT);

        CompletionStage<BranchReply> retried = other.call(prepare);
        stepMayEnd.complete(true);
        assertThat(lost).succeedsWithin(MAX_WAIT).isInstanceOf(BranchReply.Done.class);
        closing.close();

        assertThat(retried).succeedsWithin(MAX_WAIT).isInstanceOf(BranchReply.Done.class);
        commit(other, "slow");
        assertThat(db.effects()).containsExactly("slow");
        assertThat(runs).hasValue(1);
    }

    /** A load balancer may send each commit to another instance than its prepare. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void branchesThatAnotherInstanceCommits_doNotUseUpTheConnections(Database kind) {
        Bookshop db = lifetime.owns(new Bookshop(kind));
        XaParticipant<String> preparing = ledger(db, new AtomicInteger());
        XaParticipant<String> committing = ledger(db, new AtomicInteger());
        List<String> books = List.of("atlas", "map", "guide");

        for (String book : books) {
            assertThat(preparing.call(call("ledger", Operation.TRY, book)))
                    .succeedsWithin(MAX_WAIT)
                    .isInstanceOf(BranchReply.Done.class);
            commit(committing, book);
        }

        assertThat(db.effects()).containsExactlyInAnyOrderElementsOf(books);
    }

    /** Otherwise each waiting prepare would open a further connection, just when the database is overloaded. */
    @Test
    void whileTheDatabaseIsSlow_onlyOnePrepareLooksForFreeConnections() {
        Bookshop db = lifetime.owns(new Bookshop(Database.POSTGRESQL));
        String url = db.pool.getJdbcUrl();
        URI server = URI.create(url.substring("jdbc:".length()));
        TcpProxy network = lifetime.owns(TcpProxy.to(server.getPort()));
        XaDatabase database = XaDatabase.of(
                        "ledger", Database.xa(url.replace(server.getAuthority(), network.address())))
                .withPatience(Duration.ofSeconds(3))
                .withAnswerTimeout(Duration.ofHours(1));
        XaParticipant<String> ledger = ledger(database, new AtomicInteger());
        List<String> prepared = List.of("atlas", "map");
        for (String book : prepared) {
            assertThat(ledger.call(call("ledger", Operation.TRY, book))).succeedsWithin(MAX_WAIT);
        }

        network.cut();
        try {
            CompletableFuture<?> first = CompletableFuture.anyOf(Stream.of("guide", "novel")
                    .map(book ->
                            ledger.call(call("ledger", Operation.TRY, book)).toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new));

            assertThat(first.handle((reply, failure) -> String.valueOf(failure)))
                    .succeedsWithin(MAX_WAIT)
                    .asString()
                    .contains("became free within 3 s");
        } finally {
            network.mend();
            ledger.close();
            XaParticipant<String> other = ledger(db, new AtomicInteger());
            prepared.forEach(book -> commit(other, book));
        }
    }

    private void commit(XaParticipant<String> ledger, String book) {
        BranchCall confirm = call("ledger", Operation.CONFIRM, book);
        Patiently.await("the commit", MAX_WAIT, () -> orNull(ledger.call(confirm)) instanceof BranchReply.Done);
    }

    private XaParticipant<String> ledger(Bookshop db, AtomicInteger runs) {
        return ledger(XaDatabase.of("ledger", Database.xa(db.pool.getJdbcUrl())), runs);
    }

    private XaParticipant<String> ledger(XaDatabase database, AtomicInteger runs) {
        return lifetime.owns(XaParticipant.on(database.withMaxConnections(2), LEDGER, (step, book) -> {
                    runs.incrementAndGet();
                    holdIfSlow(note(step.handle().getConnection(), book));
                })
                .asks("shop", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                .askEvery(Duration.ofHours(1))
                .open());
    }
}
