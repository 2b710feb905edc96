package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** TCC commits with the transaction of its caller. */
@CoordkitServers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TccInTransactionContract {
    private static final String SOLD = "ordered sold sold";
    private static final String FREE = "free free";

    private final Map<Stack, Bookshop> shops = new ConcurrentHashMap<>();

    abstract String createDatabase(String name);

    static Stream<Stack> stacks() {
        return Stream.of(Stack.PLAIN, Stack.JDBC, Stack.JPA, Stack.JTA_XA);
    }

    private String database() {
        return createDatabase("joined_" + UUID.randomUUID().toString().substring(0, 8));
    }

    private Bookshop shop(Stack stack) {
        return shops.computeIfAbsent(stack, _ -> new Bookshop(stack, database(), "1h", 10));
    }

    @AfterAll
    void closeShops() {
        shops.values().forEach(Bookshop::close);
    }

    @ParameterizedTest
    @MethodSource("stacks")
    void commit_confirmsAfterIt_andBeforeTheLocksAreReleased(Stack stack) {
        Bookshop shop = shop(stack);
        List<String> seen = new ArrayList<>();
        assertThat(shop.inTransaction(() -> {
                    ThreadTransaction.current().orElseThrow().atLast(() -> seen.add(shop.state("paid")));
                    assertThat(shop.sell("paid")).isEqualTo(new Outcome.Committed<>("paid", "paid"));
                    shop.storeOrder("paid");
                    seen.add(shop.state("paid"));
                }))
                .isNull();
        assertThat(seen).containsExactly("reserved reserved", SOLD);
    }

    @ParameterizedTest
    @MethodSource("stacks")
    void rollback_cancels_andTheGidStaysAborted(Stack stack) throws Exception {
        Bookshop shop = shop(stack);
        assertThat(shop.inTransaction(() -> {
                    shop.storeOrder("undone");
                    shop.sell("undone").orElseThrow();
                    throw new Bookshop.Failure();
                }))
                .hasStackTraceContaining("Bookshop$Failure");
        assertThat(shop.state("undone")).isEqualTo(FREE);
        assertThat(shop.sell("undone")).isInstanceOf(Outcome.Aborted.class);
        assertThat(shop.kit.tcc().abortCause("undone").map(AbortCause::code)).contains(AbortCode.CALLER_ROLLED_BACK);
    }

    @ParameterizedTest
    @MethodSource("stacks")
    void abort_rollsBackTheCaller_andItsEarlierRuns(Stack stack) {
        Bookshop shop = shop(stack);
        var _ = shop.inTransaction(() -> {
            shop.storeOrder("first");
            shop.sell("first").orElseThrow();
            assertThat(shop.sell("refused")).isInstanceOf(Outcome.Aborted.class);
        });
        assertThat(shop.state("first")).isEqualTo(FREE);
    }

    @ParameterizedTest
    @MethodSource("stacks")
    void failedConfirm_keepsAnUnlockedLock_untilItsRetrySucceeds(Stack stack) throws Exception {
        Bookshop shop = shop(stack);
        AtomicBoolean isDown = new AtomicBoolean(true);
        shop.beforeStep = (id, step) -> {
            if (id.equals("late") && step.equals("stock sold") && isDown.get()) {
                throw new Bookshop.Failure();
            }
        };
        try (LockClient locks = Locks.open("memory:" + UUID.randomUUID())) {
            Mutex book = locks.mutex("book");
            assertThat(shop.inTransaction(() -> {
                        try (Hold _ = book.acquire(Shop.MAX_WAIT)) {
                            shop.sell("late").orElseThrow();
                        }
                        shop.storeOrder("late");
                    }))
                    .isNull();
            assertThat(book.tryAcquire()).isEmpty();

            isDown.set(false);
            try (Hold _ = book.acquire(Shop.MAX_WAIT)) {
                assertThat(shop.state("late")).isEqualTo(SOLD);
            }
        }
    }

    @Test
    void failedFlushAtTheCommit_cancels() {
        Bookshop shop = shop(Stack.JPA);
        shop.outside.update("INSERT INTO account VALUES ('taken', 0)");
        assertThat(shop.inTransaction(() -> {
                    shop.sell("flushed").orElseThrow();
                    shop.storeOrder("taken");
                }))
                .isNotNull();
        assertThat(shop.state("flushed")).isEqualTo(FREE);
    }

    @ParameterizedTest
    @MethodSource("stacks")
    void localWork_joinsToo_andItsFailureRollsBackAll(Stack stack) {
        Bookshop shop = shop(stack);
        assertThat(shop.inTransaction(
                        () -> shop.begin("work").run(Bookshop.body("work"), (_, id) -> shop.storeOrder(id))))
                .isNull();
        var _ = shop.inTransaction(() -> {
            shop.begin("later").run(Bookshop.body("later"), (_, id) -> shop.storeOrder(id));
            throw new Bookshop.Failure();
        });
        var _ = shop.inTransaction(() -> {
            shop.storeOrder("caught");
            var _ = catchThrowable(() -> shop.begin("caught").run(Bookshop.body("caught"), (_, _) -> {
                throw new Bookshop.Failure();
            }));
        });
        assertThat(Stream.of("work", "later", "caught").map(shop::state)).containsExactly(SOLD, FREE, FREE);
        assertThat(shop.kit.tcc().abortCause("caught").map(AbortCause::code)).contains(AbortCode.LOCAL_WORK_FAILED);
    }

    @Test
    void rollbackToASavepoint_cancels_unlessTheGidRunsAgain() {
        Bookshop shop = shop(Stack.JDBC);
        shop.template()
                .executeWithoutResult(status -> Bookshop.unchecked(() -> {
                    Object savepoint = status.createSavepoint();
                    shop.sell("dropped").orElseThrow();
                    shop.sell("again").orElseThrow();
                    status.rollbackToSavepoint(savepoint);
                    shop.sell("again").orElseThrow();
                    shop.storeOrder("again");
                }));
        assertThat(Stream.of("dropped", "again").map(shop::state)).containsExactly(FREE, SOLD);
    }

    @Test
    void secondRunInOneTransaction_isADuplicate_thatSeesTheUncommittedOrder() {
        Bookshop shop = shop(Stack.JDBC);
        JdbcTemplate jdbc = new JdbcTemplate(shop.pool);
        assertThat(shop.inTransaction(() -> {
                    for (boolean isDuplicate : List.of(false, true)) {
                        assertThat(shop.begin("twice")
                                        .runOrLoad(
                                                Bookshop.body("twice"),
                                                (_, id) -> shop.storeOrder(id),
                                                () -> jdbc.queryForObject(
                                                        "SELECT id FROM account WHERE id = 'twice'", String.class)))
                                .isInstanceOfSatisfying(Outcome.Committed.class, outcome -> {
                                    assertThat(outcome.value()).isEqualTo("twice");
                                    assertThat(outcome.isDuplicate()).isEqualTo(isDuplicate);
                                });
                    }
                }))
                .isNull();
        assertThat(shop.state("twice")).isEqualTo(SOLD);
    }

    @Test
    void doubleClick_loadsTheOrderOutsideOfItsSnapshot() throws Exception {
        Bookshop shop = shop(Stack.JDBC);
        JdbcTemplate jdbc = new JdbcTemplate(shop.pool);
        Callable<String> stored = () -> jdbc.queryForObject("SELECT id FROM account WHERE id = 'click'", String.class);
        TransactionTemplate snapshot = shop.template();
        snapshot.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        FutureTask<Throwable> second = new FutureTask<>(() ->
                catchThrowable(() -> snapshot.executeWithoutResult(_ -> Bookshop.unchecked(() -> {
                    jdbc.queryForList("SELECT id FROM account");
                    assertThat(shop.begin("click")
                                    .runOrLoad(Bookshop.body("click"), (_, id) -> shop.storeOrder(id), stored)
                                    .orElseThrow())
                            .isEqualTo("click");
                }))));
        assertThat(shop.inTransaction(() -> {
                    shop.begin("click").runOrLoad(Bookshop.body("click"), (_, id) -> shop.storeOrder(id), stored);
                    awaitWaitIn("OpenDecisions", second);
                }))
                .isNull();
        assertThat(second.get()).isNull();
        assertThat(shop.state("click")).isEqualTo(SOLD);
    }

    @Test
    void runOnce_tellsAWaitingCallerNoCommitThatIsRolledBack() throws Exception {
        Bookshop shop = shop(Stack.JDBC);
        Callable<Outcome<Void>> once = () -> shop.kit.tcc().runOnce("once", Shop.MAX_WAIT, () -> shop.sell("once"));
        FutureTask<Outcome<Void>> second = new FutureTask<>(once);
        var _ = shop.inTransaction(() -> {
            shop.kit.tcc().runOnce("once", Shop.MAX_WAIT, () -> {
                awaitWaitIn("SingleRuns", second);
                return shop.sell("once");
            });
            throw new Bookshop.Failure();
        });
        assertThat(second.get()).isInstanceOf(Outcome.Aborted.class);
    }

    private static void awaitWaitIn(String type, Runnable call) {
        Thread thread = Thread.ofPlatform().daemon().start(call);
        Patiently.await(
                "the second caller waits",
                () -> thread.getState() == Thread.State.TIMED_WAITING
                        && Stream.of(thread.getStackTrace())
                                .filter(frame -> frame.getClassName().matches("io.coordkit.txn.*"))
                                .limit(1)
                                .anyMatch(frame -> frame.getClassName().endsWith(type)));
    }

    @Test
    void unknownOutcome_rollsBackTheCaller_unlessRunOnceFindsTheCommit() throws Exception {
        Bookshop shop = shop(Stack.JDBC);
        Tcc tcc = shop.kit.tcc();
        CountDownLatch isOpen = new CountDownLatch(1);
        CountDownLatch hasAnswer = new CountDownLatch(1);
        FutureTask<Boolean> first = new FutureTask<>(() -> shop.inTransaction(() -> {
                    shop.sell("open").orElseThrow();
                    isOpen.countDown();
                    hasAnswer.await();
                })
                == null);
        Thread.ofPlatform().daemon().start(first);
        Patiently.await("the commit is open", () -> isOpen.getCount() == 0);
        Callable<Outcome<String>> impatient =
                () -> tcc.begin("open").timeout(Duration.ofSeconds(1)).run(_ -> "open");

        assertThat(shop.inTransaction(() -> {
                    shop.storeOrder("unknown");
                    assertThat(impatient.call()).isInstanceOf(Outcome.Unknown.class);
                }))
                .hasMessageContaining("'open' is unknown");
        assertThat(shop.inTransaction(() -> {
                    shop.storeOrder("found");
                    tcc.runOnce("open", Shop.MAX_WAIT, () -> {
                        Bookshop.unchecked(() -> assertThat(impatient.call()).isInstanceOf(Outcome.Unknown.class));
                        hasAnswer.countDown();
                        return new Outcome.Unknown<>("open", new IllegalStateException());
                    });
                }))
                .isNull();

        assertThat(first.get()).isTrue();
        assertThat(Stream.of("unknown", "found").map(shop::state)).containsExactly("", "ordered");
    }

    @Test
    void managerThatIsNoBean_andAnotherPool_areJoined() {
        Bookshop shop = shop(Stack.PLAIN);
        DataSource other = Objects.requireNonNull(shop.outside.getDataSource());
        new TransactionTemplate(new JdbcTransactionManager(other)).executeWithoutResult(status -> {
            Bookshop.unchecked(() -> shop.sell("unannounced").orElseThrow());
            status.setRollbackOnly();
        });
        assertThat(shop.state("unannounced")).isEqualTo(FREE);
    }

    @Test
    void transactionInAnotherDatabase_isRejectedBeforeAnyTry_unlessItOnlyReads() {
        Bookshop shop = shop(Stack.JDBC);
        TransactionTemplate other = new TransactionTemplate(shop.otherManager);
        assertThatThrownBy(() -> other.executeWithoutResult(_ -> Bookshop.unchecked(() -> shop.sell("elsewhere"))))
                .hasMessageContainingAll("'elsewhere' was not run", "app:database", "readOnly");
        assertThat(shop.state("elsewhere")).isEmpty();

        other.setReadOnly(true);
        other.executeWithoutResult(status -> {
            Bookshop.unchecked(() -> shop.sell("elsewhere"));
            status.setRollbackOnly();
        });
        assertThat(shop.state("elsewhere")).isEqualTo("sold sold");
    }

    @Test
    void codeThatRunsAgain_andListenersAfterTheCommit_commitOnTheirOwn() {
        Bookshop shop = shop(Stack.JDBC);
        var _ = shop.inTransaction(() -> shop.kit.outbox().inbox("orders").once("message", _ -> {
            Bookshop.unchecked(() -> shop.sell("redelivered"));
            throw new Bookshop.Failure();
        }));
        assertThat(shop.inTransaction(() ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                Bookshop.unchecked(() -> shop.sell("listener"));
                                assertThat(shop.state("listener")).isEqualTo("sold sold");
                            }
                        })))
                .isNull();
        assertThat(shop.state("redelivered")).isEqualTo("sold sold");
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "JPA"})
    void listeners_joinBeforeTheCommit_andNotAfterIt(Stack stack) {
        Bookshop shop = shop(stack);
        assertThat(shop.inTransaction(() -> {
                    shop.storeOrder("refused-late");
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean readOnly) {
                            Bookshop.unchecked(() -> shop.sell("refused-late"));
                        }

                        @Override
                        public void afterCompletion(int status) {
                            var _ = shop.inTransaction(() -> shop.sell("afterwards")); // joins the ended transaction
                        }
                    });
                }))
                .hasMessageContaining("'refused-late' was aborted");
        assertThat(Stream.of("refused-late", "afterwards").map(shop::state)).containsExactly("", "sold sold");
    }

    @Test
    void insideAnotherManagersTransaction_theOneOnTheLogsDataSourceIsJoined() {
        Bookshop shop = shop(Stack.JDBC);
        List<String> seen = new ArrayList<>();
        var _ = shop.inTransaction(() -> {
            new TransactionTemplate(shop.otherManager)
                    .executeWithoutResult(
                            _ -> Bookshop.unchecked(() -> shop.sell("outer").orElseThrow()));
            seen.add(shop.state("outer"));
            throw new Bookshop.Failure();
        });
        assertThat(seen).containsExactly("reserved reserved");
        assertThat(shop.state("outer")).isEqualTo(FREE);
    }

    @Test
    void moreCallersThanConnections_allCommit() throws Exception {
        Bookshop shop = shop(Stack.JDBC);
        List<FutureTask<Optional<Throwable>>> callers = IntStream.range(0, 30)
                .mapToObj(i -> new FutureTask<>(() -> Optional.ofNullable(shop.inTransaction(() -> {
                    shop.storeOrder("crowd-" + i);
                    shop.sell("crowd-" + i).orElseThrow();
                }))))
                .toList();
        callers.forEach(Thread.ofPlatform().daemon()::start);
        for (int i = 0; i < callers.size(); i++) {
            assertThat(callers.get(i).get()).isEmpty();
            assertThat(shop.state("crowd-" + i)).isEqualTo(SOLD);
        }
    }

    /** The stacks whose process is killed. */
    abstract Stream<Stack> killed();

    @ParameterizedTest
    @MethodSource("killed")
    void killAtEachPoint_leavesBothOrNeither(Stack stack) throws Exception {
        String url = database();
        try (ChildJvm process = ChildJvm.startPiped(KilledBookshop.class, stack.name(), url);
                BufferedReader output =
                        new BufferedReader(new InputStreamReader(process.output(), StandardCharsets.UTF_8))) {
            assertThat(output.lines().anyMatch(KilledBookshop.READY::equals)).isTrue();
            process.kill9();
        }
        try (Bookshop restarted = new Bookshop(Stack.PLAIN, url, "100ms", 10)) {
            for (KilledBookshop.Point point : KilledBookshop.Point.values()) {
                String id = point.name();
                Patiently.await(id + " is resolved", () -> !restarted.state(id).contains("reserved"));
                assertThat(restarted.state(id)).as(id).isEqualTo(point.commits ? SOLD : FREE);
            }
        }
    }
}
