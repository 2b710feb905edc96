package io.coordkit.spring;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** TCC transactions inside a method with {@code @Transactional}. */
class CallerRollbackTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, String> STOCK =
            ParticipantType.of("stock", Codec.text(), Codec.text());

    private static final CompletableFuture<BranchReply> CONFIRMED = new CompletableFuture<>();

    private static AnnotationConfigApplicationContext context;
    private static JdbcTemplate sql;
    private static Methods methods;
    private static Tcc tcc;

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Application {
        @Bean
        DataSource database() {
            return new DriverManagerDataSource(Servers.shared().h2().createDatabase("rollback"));
        }

        @Bean
        DataSourceTransactionManager transactions(DataSource database) {
            return new DataSourceTransactionManager(database);
        }

        /** Answers no try. */
        @Bean
        BranchEndpoint silent() {
            return call -> call.operation() == Operation.TRY
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(new BranchReply.Done());
        }

        /** Confirms as if it needed a row that the caller has locked. */
        @Bean
        BranchEndpoint blocked() {
            return call -> call.operation() == Operation.CONFIRM
                    ? CONFIRMED
                    : CompletableFuture.completedFuture(new BranchReply.Done());
        }

        @Bean
        BranchEndpoint stock(DataSource database) {
            TccSteps<String, String> steps = TccSteps.of(
                    (step, sku) -> {
                        if (sku.equals("none")) {
                            throw new RefusedException("sold out");
                        }
                        return sku;
                    },
                    (step, sku, result) -> {},
                    (step, sku, result) -> {});
            return GuardedParticipant.on(database, STOCK, steps).asksNobody().open();
        }
    }

    /** Each method stores an order, and then does the work. */
    static class Methods {
        @Transactional
        public <T> T order(String order, Callable<T> work) throws Exception {
            sql.update("INSERT INTO orders VALUES (?)", order);
            return work.call();
        }

        @Transactional(propagation = Propagation.NESTED)
        public <T> T nested(String order, Callable<T> work) throws Exception {
            return order(order, work);
        }
    }

    @BeforeAll
    static void start() {
        context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "coordkit.tcc.log=app:database",
                        "coordkit.tcc.participants.stock=app:stock",
                        "coordkit.tcc.participants.blocked=app:blocked",
                        "coordkit.tcc.participants.silent=app:silent")
                .applyTo(context);
        context.register(Application.class, Methods.class, CoordkitAutoConfiguration.class);
        context.refresh();
        methods = context.getBean(Methods.class);
        tcc = context.getBean(Tcc.class);
        sql = new JdbcTemplate(context.getBean(DataSource.class));
        sql.execute("CREATE TABLE orders (name VARCHAR(20))");
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    private Outcome<String> run(String gid, Tcc.TccBody<String> body) throws InterruptedException {
        return tcc.begin(gid).timeout(MAX_WAIT).run(body);
    }

    private Outcome<String> reserve(String gid, String sku) throws InterruptedException {
        return run(gid, tx -> tx.call(STOCK, sku));
    }

    private static boolean isStored(String order) {
        return !sql.queryForList("SELECT * FROM orders WHERE name = ?", order).isEmpty();
    }

    @Test
    void waitForConfirms_followsTheCallersTransaction() throws Exception {
        methods.order("blocked", () -> {
            run("blocked", tx -> tx.enlist(raw("blocked"), new byte[0])).orElseThrow();
            return CONFIRMED.completeOnTimeout(new BranchReply.Done(), 300, TimeUnit.MILLISECONDS);
        });

        assertThat(CONFIRMED).isCompleted();
    }

    @Test
    void refusedCall_rollsBackTheMethod() throws Exception {
        assertThat(methods.order("refused", () -> reserve("refused", "none"))).isInstanceOf(Outcome.Aborted.class);
        assertThat(isStored("refused")).isFalse();
    }

    @Test
    void afterAnAbort_noFurtherTransactionRuns() {
        assertThatThrownBy(() -> methods.order("second", () -> {
                    reserve("near", "none");
                    return reserve("far", "4711");
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("'far' was not run", "'near' was aborted");
        assertThat(tcc.outcome("far")).isEmpty();
        assertThat(isStored("second")).isFalse();
    }

    @Test
    void afterAnAbortInAJoinedMethod_noFurtherTransactionRuns() {
        assertThatThrownBy(() -> methods.order("outer", () -> {
                    methods.order("joined", () -> reserve("joined", "none"));
                    return reserve("outer", "4711");
                }))
                .hasMessageContaining("'outer' was not run");
    }

    @Test
    void afterARollbackToASavepoint_transactionsRunAgain() throws Exception {
        assertThat(methods.order("again", () -> {
                    methods.nested("nested", () -> reserve("nested", "none"));
                    return reserve("again", "4711");
                }))
                .isInstanceOf(Outcome.Committed.class);
        assertThat(isStored("again")).isTrue();
        assertThat(isStored("nested")).isFalse();
    }

    @Test
    void bodyThatThrowsAfterACall_rollsBackTheMethod_evenIfTheMethodCatchesIt() throws Exception {
        methods.order(
                "after",
                () -> assertThatThrownBy(() -> run("after", tx -> {
                            throw new ArithmeticException(tx.call(STOCK, "4711"));
                        }))
                        .isInstanceOf(ArithmeticException.class));
        assertThat(isStored("after")).isFalse();
    }

    @Test
    void bodyThatThrowsBeforeAnyCall_leavesTheMethodAlone() throws Exception {
        methods.order(
                "before",
                () -> assertThatThrownBy(() -> run("before", tx -> {
                            throw new ArithmeticException();
                        }))
                        .isInstanceOf(ArithmeticException.class));
        assertThat(isStored("before")).isTrue();
    }

    @Test
    void interruptedTransaction_rollsBackTheMethod_althoughTheExceptionIsChecked() {
        assertThatThrownBy(() -> methods.order(
                        "interrupted",
                        () -> run("interrupted", tx -> {
                            Thread.currentThread().interrupt();
                            return tx.enlist(raw("silent"), new byte[0]);
                        })))
                .isInstanceOf(InterruptedException.class);
        assertThat(isStored("interrupted")).isFalse();
    }
}
