package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.admission.FairShares;
import io.coordkit.internal.budget.BudgetLimits;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.budget.BudgetShare;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.jdbc.internal.choice.Choice;
import io.coordkit.jdbc.internal.choice.ConnectionRule;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.testkit.Patiently;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The rules of the budget, on a real pool. In product-tests, {@code OneBudgetTest} checks that all components use it.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class ConnectionBudgetTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<SqlExecutor> executors = new ArrayList<>();
    private final BudgetShare stock = BudgetShare.forSteps();
    private final BudgetShare wallet = BudgetShare.forSteps();
    private final BudgetShare mail = BudgetShare.forDeliveries();
    private final HikariDataSource pool;
    private ConnectionBudget budget = ConnectionBudget.NONE;

    ConnectionBudgetTest() throws SQLException {
        pool = TestDatabase.of(TestDatabase.Kind.H2).hikari(1);
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        executors.forEach(SqlExecutor::release);
        pool.close();
    }

    /** Opens one client for each use. */
    private void open(int size, String uses) {
        pool.setMaximumPoolSize(size);
        Stream.of(uses.split(" "))
                .map(ConnectionUse::valueOf)
                .forEach(use -> executors.add(TestDatabase.executor(pool, use, StatementTimeouts.MINUTE)));
        budget = executors.get(0).budget();
    }

    /** Takes all permits that this kind gets at once. */
    private List<BudgetPermit> takeAll(BudgetShare kind, int depth) {
        return Stream.generate(() -> budget.take(kind, depth, Duration.ZERO, () -> false))
                .limit(pool.getMaximumPoolSize())
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }

    /** Returns once the call has got its permit, or waits for one. */
    private Future<BudgetPermit> queue(BudgetShare kind) throws InterruptedException {
        CountDownLatch asked = new CountDownLatch(1);
        CompletableFuture<BudgetPermit> permit = CompletableFuture.supplyAsync(
                        () -> budget.take(kind, 0, () -> {
                                    asked.countDown();
                                    return true;
                                })
                                .orElseThrow(),
                        threads)
                .whenComplete((granted, failure) -> asked.countDown());
        asked.await();
        return permit;
    }

    @ParameterizedTest
    @CsvSource({
        "1, STATEMENTS, 1, 1, 1",
        "4, STATEMENTS USER_CODE, 2, 2, 3",
        "10, STATEMENTS USER_CODE, 5, 6, 7",
        "10, STATEMENTS USER_CODE RENEWALS, 4, 5, 6",
        "20, STATEMENTS USER_CODE RENEWALS, 12, 13, 15"
    })
    void limits_areThoseOfTheManual_forAllClientsTogether(int size, String uses, int perKind, int usual, int most) {
        open(size, uses);

        assertThat(budget.limits()).isEqualTo(new BudgetLimits(most, usual, perKind));
        assertThat(executors).extracting(SqlExecutor::budget).containsOnly(budget);
    }

    @Test
    void lastPermits_areForKindsThatRunNothing() {
        open(10, "STATEMENTS RENEWALS");

        assertThat(takeAll(stock, 0)).hasSize(5);
        assertThat(takeAll(wallet, 0)).hasSize(1);
        assertThat(takeAll(BudgetShare.forSteps(), 0)).hasSize(1);
        assertThat(takeAll(BudgetShare.forSteps(), 0)).isEmpty();
    }

    @Test
    void freePermit_goesToTheKindThatHasTheFewest() throws InterruptedException {
        open(10, "STATEMENTS RENEWALS");
        List<BudgetPermit> ofStock = takeAll(stock, 0);
        takeAll(wallet, 0);
        Future<BudgetPermit> earlier = queue(stock);
        Future<BudgetPermit> later = queue(wallet);

        ofStock.get(0).close();

        assertThat(later).succeedsWithin(TIMEOUT);
        assertThat(earlier).isNotDone();
    }

    @ParameterizedTest
    @CsvSource({"2, STATEMENTS", "3, RENEWALS"})
    void lastConnection_isLeftToANestedCall_alsoIfItsStepIsStalled(int size, String uses) throws InterruptedException {
        open(size, uses);
        assertThat(takeAll(stock, 0)).hasSize(1);
        Thread.sleep(FairShares.STALL.toMillis());

        assertThat(takeAll(wallet, 0)).isEmpty();
        assertThat(takeAll(mail, 0)).isEmpty();
        assertThat(takeAll(wallet, 1)).hasSize(1);
        assertThat(takeAll(wallet, 2)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"2, STATEMENTS", "3, RENEWALS"})
    void lastConnection_goesToOneCallOfAKindThatMakesNoNestedCalls(int size, String uses) throws InterruptedException {
        open(size, uses);
        BudgetShare nesting = BudgetShare.forBranches();
        takeAll(wallet, 0).get(0).run(() -> true);
        takeAll(nesting, 0).get(0).run(() -> {
            BudgetPermit.nests();
            return true;
        });
        assertThat(takeAll(stock, 0)).hasSize(1);
        Thread.sleep(FairShares.STALL.toMillis());

        assertThat(takeAll(nesting, 0)).isEmpty();
        List<BudgetPermit> passing = takeAll(wallet, 0);
        assertThat(passing).hasSize(1);
        assertThat(takeAll(BudgetShare.forBranches(), 0)).isEmpty();
        passing.get(0).close();
        assertThat(takeAll(BudgetShare.forBranches(), 0)).hasSize(1);
    }

    @Test
    void lastConnection_goesToAFirstBranchOnlyWhenItCanWaitNoLonger_andToLaterOnesAtOnce() throws InterruptedException {
        open(3, "RENEWALS");
        BudgetShare tries = BudgetShare.forBranches();
        assertThat(takeAll(stock, 0)).hasSize(1);
        Thread.sleep(FairShares.STALL.toMillis());

        assertThat(budget.take(tries, 0, TIMEOUT, () -> false)).isEmpty();
        budget.take(tries, 0, TIMEOUT, () -> true).orElseThrow().run(() -> true);

        assertThat(budget.take(tries, 0, TIMEOUT, () -> false)).isPresent();
    }

    @Test
    void whileAllStepsAreStalled_oneOfAnotherKindRunsOnTheSpareConnection() throws InterruptedException {
        open(5, "USER_CODE");
        assertThat(takeAll(stock, 0)).hasSize(2);
        assertThat(takeAll(wallet, 0)).hasSize(1);
        Thread.sleep(FairShares.STALL.toMillis());

        assertThat(takeAll(mail, 0)).isEmpty();
        List<BudgetPermit> passing = takeAll(BudgetShare.forSteps(), 0);
        Thread.sleep(FairShares.STALL.toMillis());

        assertThat(passing).hasSize(1);
        assertThat(takeAll(BudgetShare.forSteps(), 0)).isEmpty();
        Choice choice =
                passing.get(0).run(() -> ConnectionRule.choose(executors.get(0).facts()));
        assertThat(choice).isEqualTo(Choice.RESERVED_FIRST);
    }

    @Test
    void deliveriesWithoutConnections_stopCounting_butWaitForAPermitBeforeATransaction() throws Exception {
        open(2, "STATEMENTS");
        BudgetPermit hanging = queue(mail).get();
        BudgetPermit step = queue(stock).get();
        assertThat(queue(mail)).succeedsWithin(TIMEOUT);

        assertWaitsFor(step, () -> hanging.run(this::transaction));
    }

    @Test
    void deliveryFromAnotherService_waitsForAPermitBeforeATransaction_butTheApplicationDoesNot() throws Exception {
        open(2, "STATEMENTS");
        BudgetPermit step = queue(stock).get();

        assertThat(threads.submit(this::transaction)).succeedsWithin(TIMEOUT);
        assertWaitsFor(step, () -> BudgetPermit.serve("returns", this::transaction));
    }

    private boolean transaction() {
        try {
            return BudgetPermit.inTransaction(budget, () -> true);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void assertWaitsFor(BudgetPermit permit, Runnable call) {
        Thread thread = new Thread(call);
        thread.start();
        Patiently.await("the call waits", TIMEOUT, () -> thread.getState() == Thread.State.TIMED_WAITING);
        permit.close();
        Patiently.await("the call ends", TIMEOUT, () -> !thread.isAlive());
    }
}
