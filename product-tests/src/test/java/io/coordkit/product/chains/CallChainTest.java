package io.coordkit.product.chains;

import static io.coordkit.product.chains.Chain.PAYMENT;
import static io.coordkit.product.chains.Chain.SUPPLIER;
import static io.coordkit.product.chains.Chain.WAREHOUSE;
import static io.coordkit.product.chains.Chain.entering;
import static io.coordkit.product.chains.Chain.type;
import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LoggedLines;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A chain of three services as a user writes it, with its limits and what operators see. */
class CallChainTest {
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Bookshop> ledgers =
            Stream.generate(() -> opened(new Bookshop(Database.H2))).limit(3).toList();

    private volatile TccSteps.Try<String, String> atWarehouse = (step, book) -> step.callChild(SUPPLIER, book);
    private volatile TccSteps.Try<String, String> atSupplier = (_, book) -> "ordered " + book;
    private volatile Consumer<StepContext> atSuppliersEnd = _ -> {};
    private Chain chain = Chain.over("grpc");
    private final CompletableFuture<Coordkit> warehouse = new CompletableFuture<>();

    private <T extends AutoCloseable> T opened(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private Coordkit open() {
        return open(
                chain.supplier(ledgers.get(2).pool, supplier()).participant(WAREHOUSE, chain.url(1), chain.access()));
    }

    private TccSteps<String, String> supplier() {
        return entering((step, book) -> atSupplier.run(step, book), step -> atSuppliersEnd.accept(step));
    }

    /** Returns the shop. */
    private Coordkit open(CoordkitSetup supplier) {
        opened(supplier.open());
        CoordkitSetup setup = chain.warehouse(ledgers.get(1).pool, steps())
                .participant(type("local"), entering((_, book) -> book, _ -> {}));

        warehouse.complete(opened(setup.open()));
        return opened(chain.shop(
                        ledgers.get(0).pool,
                        entering(
                                (_, card) -> {
                                    if (card.equals("bad")) {
                                        throw new RefusedException("declined");
                                    }
                                    return "paid";
                                },
                                _ -> {}))
                .open());
    }

    private TccSteps<String, String> steps() {
        return entering((step, book) -> atWarehouse.run(step, book), _ -> {});
    }

    private static Outcome<String> order(Coordkit shop, String gid, String card) throws InterruptedException {
        return shop.tcc()
                .begin(gid)
                .timeout(MAX_WAIT)
                .run(tx -> tx.call(WAREHOUSE, "atlas") + ", " + tx.call(PAYMENT, card));
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpc", "http"})
    void theChild_sharesTheOutcome(String scheme) throws Exception {
        chain = Chain.over(scheme);
        Coordkit shop = open();

        assertThat(order(shop, "paid", "good").orElseThrow()).isEqualTo("ordered atlas, paid");
        assertThat(order(shop, "unpaid", "bad")).isInstanceOf(Outcome.Aborted.class);
        shop.awaitIdle(MAX_WAIT);

        assertThat(ledgers.subList(1, 3))
                .allSatisfy(ledger -> assertThat(ledger.effects())
                        .containsExactlyInAnyOrder("paid TRY", "paid CONFIRM", "unpaid TRY", "unpaid CANCEL"));
    }

    @Test
    void aRefusalOfTheChild_reachesTheRoot_andFreesItsSiblingBeforeItsTtl() throws Exception {
        atWarehouse = (step, book) -> step.callChild(SUPPLIER, book) + step.callChild(SUPPLIER, "none");
        atSupplier = (_, book) -> {
            if (book.equals("none")) {
                throw new RefusedException("out-of-print", "no more copies");
            }
            return book;
        };
        Coordkit shop = open(
                chain.supplier(ledgers.get(2).pool, supplier()).set("coordkit.participants.reservation-ttl", "1h"));

        assertAborted(shop, "no more copies", 1);
        assertThat(shop.tcc().abortCause("order").orElseThrow().businessCode()).isEqualTo("out-of-print");
    }

    @Test
    void aRetryWithAnotherRequest_aborts_andFreesTheFirstChild() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        atWarehouse = (step, book) -> {
            step.callChild(SUPPLIER, book + attempts.incrementAndGet());
            throw new SQLTransactionRollbackException("deadlock", "40001");
        };
        Coordkit shop = open();

        assertAborted(shop, "has got another request", 1);
        assertThat(shop.tcc().abortCause("order").orElseThrow().code()).isEqualTo(AbortCode.BUSY);
    }

    @Test
    void aCallThatIsRepeatedAfterASavepoint_reservesOnce() throws Exception {
        atWarehouse = (step, book) -> {
            Savepoint before = step.connection().setSavepoint();
            step.callChild(SUPPLIER, book);
            step.connection().rollback(before);
            return step.callChild(SUPPLIER, book);
        };
        Coordkit shop = open();

        order(shop, "order", "good").orElseThrow();
        shop.awaitIdle(MAX_WAIT);

        assertThat(ledgers.get(2).effects()).containsExactly("order TRY", "order CONFIRM");
    }

    /** Checks the reason, and that nothing stays reserved. */
    private void assertAborted(Coordkit shop, String reason, int children) throws InterruptedException {
        assertThat(order(shop, "order", "good"))
                .isInstanceOfSatisfying(
                        Outcome.Aborted.class,
                        aborted -> assertThat(aborted.reason()).contains(reason));
        assertNothingStays(shop, children);
    }

    private void assertNothingStays(Coordkit shop, int children) throws InterruptedException {
        shop.awaitIdle(MAX_WAIT);
        Patiently.await(
                "the children are cancelled",
                () -> Collections.frequency(ledgers.get(2).effects(), "order CANCEL") == children);
        assertThat(ledgers.get(2).effects()).hasSize(2 * children);
        assertThat(ledgers.get(1).effects()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"warehouse", "printer"})
    void aCycleOrAGrandchild_isRejected(String next) throws Exception {
        atSupplier = (step, book) -> step.callChild(type(next), book);

        assertAborted(open(), "Call chains are one level deep", 0);
    }

    @ParameterizedTest
    @CsvSource({"local, of the same service", "warehouse, of the same service", "printer, has not declared"})
    void aLocalOrUnknownChild_isRejected(String child, String reason) throws Exception {
        atWarehouse = (step, book) -> step.callChild(SUPPLIER, book) + step.callChild(type(child), book);

        assertAborted(open(), reason, 1);
    }

    @Test
    void theSeventeenthChild_isRejected() throws Exception {
        atWarehouse = (step, book) ->
                Stream.generate(() -> step.callChild(SUPPLIER, book)).limit(17).collect(Collectors.joining());

        assertAborted(open(), "a try may call 16 children", 16);
    }

    @Test
    void aRunInsideATry_isRejected() throws Exception {
        atWarehouse = (_, book) -> {
            try {
                return warehouse
                        .join()
                        .tcc()
                        .begin("inner")
                        .run(tx -> tx.call(SUPPLIER, book))
                        .orElseThrow();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        };

        assertAborted(open(), "step.callChild(type, request)", 0);
    }

    @Test
    void aChildThatCannotAsk_reservesNothing() throws Exception {
        try (LoggedLines log = new LoggedLines()) {
            Coordkit shop = open(chain.service(2, "supplier", ledgers.get(2).pool)
                    .serve(SUPPLIER, supplier())
                    .asksNobody());

            assertAborted(shop, "warehouse", 0);
            assertThat(log.with("Add asks(\"warehouse\", url, access)")).isNotEmpty();
        }
    }

    @Test
    void afterTheDeadline_noChildIsCalled() throws Exception {
        CompletableFuture<RefusedException> refusal = new CompletableFuture<>();
        atWarehouse = (step, book) -> {
            Patiently.await(
                    "the deadline has passed",
                    () -> Instant.now().isAfter(step.call().deadline()));
            refusal.complete(catchThrowableOfType(RefusedException.class, () -> step.callChild(SUPPLIER, book)));
            return book;
        };
        Coordkit shop = open();

        Outcome<String> outcome =
                shop.tcc().begin("order").timeout(Duration.ofSeconds(3)).run(tx -> tx.call(WAREHOUSE, "atlas"));

        assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        assertThat(refusal.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).toReply().businessCode())
                .isEqualTo("deadline-passed");
        assertNothingStays(shop, 0);
    }

    @Test
    void theRootsLog_neverAnswersForAChild() throws Exception {
        CompletableFuture<BranchCall> tried = new CompletableFuture<>();
        atSupplier = (step, book) -> {
            tried.complete(step.call());
            return book;
        };
        Coordkit shop = open();
        order(shop, "order", "good").orElseThrow();
        Inquiry inquiry =
                new Inquiry("order", tried.join().branch(), tried.join().origin());

        for (TxnService log : List.of(shop.tcc(), shop.twoPhase())) {
            assertThat(log.inquiries().ask(inquiry))
                    .failsWithin(MAX_WAIT)
                    .withThrowableThat()
                    .withMessageContaining("child");
        }
    }

    @Test
    void operators_seeTheChildThatBlocks() throws Exception {
        atSuppliersEnd = _ -> {
            throw new IllegalStateException("broken");
        };
        Coordkit shop = open();
        order(shop, "order", "good").orElseThrow();
        BranchAdmin admin =
                GuardedParticipant.openAdmins(ledgers.get(1).pool, null).getFirst();
        Patiently.await(
                "the error is stored",
                () -> admin.show("order/1").orElseThrow().lastError().startsWith("child 'supplier'"));

        BranchDetails parent = admin.list("", 10).getFirst();
        assertThat(List.of(parent.state(), parent.call())).containsExactly("confirmed", Optional.of(Operation.CONFIRM));
        Map<String, String> children = admin.show("order/1").orElseThrow().children();
        assertThat(children.values()).containsExactly("supplier");
        assertThat(GuardedParticipant.openAdmins(ledgers.get(2).pool, null)
                        .getFirst()
                        .list("", 10))
                .extracting(BranchDetails::id)
                .containsExactlyElementsOf(children.keySet());
        assertThat(shop.tcc()
                        .admin()
                        .show("order")
                        .orElseThrow()
                        .branches()
                        .getFirst()
                        .lastResult())
                .contains("It waits for its child 'supplier'");

        atSuppliersEnd = _ -> {};
        shop.awaitIdle(MAX_WAIT);
        Patiently.await("the parent has finished", () -> admin.list("", 10).isEmpty());
        assertThat(admin.show("order/1").orElseThrow().history())
                .singleElement()
                .asString()
                .contains("child 'supplier'", "has acknowledged");
    }

    @Test
    void anOperator_canGiveUpALostChild_whichStillGetsItsAnswer() throws Exception {
        atSuppliersEnd = _ -> {
            throw new IllegalStateException("broken");
        };
        Coordkit shop = open(
                chain.supplier(ledgers.get(2).pool, supplier()).set("coordkit.participants.reservation-ttl", "500ms"));
        order(shop, "order", "good").orElseThrow();
        BranchAdmin admin =
                GuardedParticipant.openAdmins(ledgers.get(1).pool, null).getFirst();

        assertThat(admin.settle(
                        "order/1",
                        admin.show("order/1").orElseThrow().revision(),
                        true,
                        "on call",
                        "the supplier is gone"))
                .isTrue();
        shop.awaitIdle(MAX_WAIT);
        assertThat(admin.list("", 10)).isEmpty();

        atSuppliersEnd = _ -> {};
        Patiently.await("the child has asked", () -> ledgers.get(2).effects().size() == 2);
        assertThat(ledgers.get(2).effects()).contains("order CONFIRM");
    }
}
