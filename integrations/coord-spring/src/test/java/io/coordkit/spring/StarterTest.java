package io.coordkit.spring;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.Locks;
import io.coordkit.spring.internal.StoreHealth;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnFacts;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionTemplate;

/** The starter in an application that has clients for Redis and a database. */
@Tag("extended")
class StarterTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** What the log lines of another service have in their MDC, by the operation that it carries out. */
    private static final Map<Operation, String> IN_OTHER_SERVICE = new ConcurrentHashMap<>();

    private static Server inventory;
    private static ConfigurableApplicationContext application;

    @BeforeAll
    static void start() throws IOException {
        BranchEndpoint participant = call -> {
            IN_OTHER_SERVICE.put(call.operation(), MDC.get("gid") + " " + MDC.get("traceId"));
            return CompletableFuture.completedFuture(new BranchReply.Done());
        };
        inventory = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(GrpcParticipants.service(Map.of("inventory", participant), Access.open()))
                .build()
                .start();
        application = start("starter");
        application.getBean(JdbcTemplate.class).execute("CREATE TABLE orders (id BIGINT PRIMARY KEY)");
    }

    private static ConfigurableApplicationContext start(String database) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(),
                        "spring.data.redis.url=" + Servers.shared().redis().uri(),
                        "spring.datasource.url=" + Servers.shared().h2().createDatabase(database),
                        "coordkit.locks.uri=app:redis",
                        "coordkit.locks.ttl=20s",
                        "coordkit.ids.order.type=segment",
                        "coordkit.ids.order.store=app:database",
                        "coordkit.tcc.log=app:database",
                        "coordkit.tcc.participants.stock=app:stock",
                        "coordkit.tcc.participants.inventory=app:inventoryChannel",
                        "coordkit.require-server=false",
                        "inventory.port=" + inventory.getPort())
                .run();
    }

    @AfterAll
    static void stop() {
        application.close();
        inventory.shutdownNow();
    }

    private static Shop.Sales sales() {
        return application.getBean(Shop.Sales.class);
    }

    private static LockClient locks() {
        return application.getBean(LockClient.class);
    }

    @Test
    void locks_useTheRedisClientOfTheApplication_whichStaysAsItIs() {
        assertThat(locks().guarantees().backend()).isEqualTo("redis");
        assertThat(application.getBeansOfType(RedisConnectionFactory.class).values())
                .singleElement()
                .isInstanceOf(LettuceConnectionFactory.class);
    }

    @Test
    void lockedMethod_holdsTheLockUntilAfterTheCommit() throws Exception {
        Shop.CommitSeen seen = sales().sell("4711", null);
        assertThat(seen.token).isPositive();
        assertThat(seen.lockedAfterCommit.get()).isTrue();
        try (Hold hold = locks().mutex("sku:4711").acquire(MAX_WAIT)) {
            assertThat(hold.token()).isGreaterThan(seen.token);
            assertThat(sales().sellIfFree("4711")).as("busy").isEmpty();
            assertThat(sales().sellIfFree("4712")).as("free").contains("4712");
        }
    }

    private static TransactionTemplate transaction() {
        return new TransactionTemplate(application.getBean(PlatformTransactionManager.class));
    }

    @Test
    void lockedMethod_inATransactionOfItsCaller_holdsTheLockUntilAfterThatCommit() throws Exception {
        Shop.CommitSeen sold = transaction().execute(status -> {
            Shop.CommitSeen first = sales().sell("4713", null);
            Shop.CommitSeen second = sales().sell("4713", null);
            assertThat(second.token).as("the token of the same hold").isEqualTo(first.token);
            return first;
        });
        assertThat(sold).extracting(seen -> seen.lockedAfterCommit.get()).isEqualTo(true);
        locks().mutex("sku:4713").acquire(MAX_WAIT).close();
    }

    @Test
    void interruptedWait_endsWithAnExceptionOfTheLock_andTheThreadStaysInterrupted() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> sales().sell("4714", null))
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void scheduledJob_runsWithItsLock() {
        assertThat(application.getBean(Shop.Jobs.class).lockedAtFirstRun())
                .succeedsWithin(MAX_WAIT)
                .isEqualTo(true);
    }

    @Test
    void abortedTransaction_rollsBackTheTransactionAroundIt() throws Exception {
        assertThat(sales().order("4711")).isInstanceOf(Outcome.Committed.class);
        assertThat(sales().order("")).isInstanceOf(Outcome.Aborted.class);
        assertThat(application
                        .getBean(JdbcTemplate.class)
                        .queryForObject("SELECT COUNT(*) FROM orders WHERE id > 0", Long.class))
                .isEqualTo(1);
    }

    @Test
    void otherService_worksInTheTraceOfTheRequest() throws Exception {
        String trace = "0af7651916cd43dd8448eb211c80319c";
        MDC.put("traceId", trace);
        MDC.put("spanId", "b7ad6b7169203331");
        try {
            application
                    .getBean(Tcc.class)
                    .begin("traced")
                    .awaitPhase2(MAX_WAIT)
                    .run(tx -> tx.enlist(raw("inventory"), new byte[0]));
        } finally {
            MDC.clear();
        }
        assertThat(IN_OTHER_SERVICE)
                .containsEntry(Operation.TRY, "traced " + trace)
                .containsEntry(Operation.CONFIRM, "traced " + trace);
        assertThat(SqlTxnLog.using(application.getBean(DataSource.class)).facts("traced"))
                .get()
                .extracting(TxnFacts::traceparent)
                .isEqualTo("00-" + trace + "-b7ad6b7169203331-01");
    }

    @Test
    void healthAndMetrics_showTheLockStore() throws Exception {
        StoreHealth health = application.getBean(StoreHealth.class);
        Patiently.await("the lock store answers", MAX_WAIT, () -> health.check().isUp());
        locks().mutex("metrics:1").acquire(MAX_WAIT).close();
        assertThat(application
                        .getBean(MeterRegistry.class)
                        .get("coordkit.lock.acquire")
                        .tags("backend", "redis", "family", "metrics")
                        .timer()
                        .count())
                .isEqualTo(1);
    }

    @Test
    void springIntegration_usesTheLocks() throws Exception {
        Lock lock = application.getBean(LockRegistry.class).obtain("aggregation");
        assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
        assertThat(locks().admin().inspect("aggregation")).isPresent();
        lock.unlock();
    }

    @Test
    void abortedTransaction_rollsBackATransactionThatWasBegunInCode() {
        assertRolledBack(-7, "order-7");
    }

    @Test
    void abortedTransaction_inATransactionOfItsOwn_leavesThatOfTheCallerAlone() {
        sales().inTransaction(() -> {
            insert(-10);
            TransactionTemplate own = transaction();
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            assertThatThrownBy(() -> own.executeWithoutResult(status -> {
                        insert(-11);
                        refused("own");
                    }))
                    .hasMessageContaining("own");
        });
        assertThat(orders(-10)).isEqualTo(1);
        assertThat(orders(-11)).isZero();
    }

    @Test
    void abortedTransaction_inANestedTransaction_rollsBackToItsBeginning() {
        transaction().executeWithoutResult(status -> {
            insert(-12);
            sales().inNestedTransaction(() -> {
                insert(-13);
                refused("nested");
            });
        });
        assertThat(orders(-12)).isEqualTo(1);
        assertThat(orders(-13)).isZero();
    }

    @Test
    void abortedTransaction_inAMethodThatJoinsTheTransactionOfItsCaller_rollsBackBoth() {
        assertThatThrownBy(() -> sales().inTransaction(() -> {
                    insert(-14);
                    sales().inTransaction(() -> refused("joined"));
                }))
                .isInstanceOf(UnexpectedRollbackException.class);
        assertThat(orders(-14)).isZero();
    }

    private static void refused(String gid) {
        try {
            assertThat(application.getBean(Tcc.class).begin(gid).run(tx -> tx.enlist(raw("stock"), new byte[0])))
                    .isInstanceOf(Outcome.Aborted.class);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void insert(long id) {
        application.getBean(JdbcTemplate.class).update("INSERT INTO orders VALUES (?)", id);
    }

    private static long orders(long id) {
        return Objects.requireNonNull(application
                .getBean(JdbcTemplate.class)
                .queryForObject("SELECT COUNT(*) FROM orders WHERE id = ?", Long.class, id));
    }

    @Test
    void reusedGid_rollsBackTheTransactionAroundIt_evenIfTheCallerCatchesIt() throws Exception {
        Tcc tcc = application.getBean(Tcc.class);
        tcc.begin("reused").timeout(MAX_WAIT).run(tx -> tx.enlist(raw("stock"), new byte[1]));
        sales().inTransaction(() -> {
            insert(-23);
            assertThatThrownBy(
                            () -> tcc.begin("reused").timeout(MAX_WAIT).run(tx -> tx.enlist(raw("stock"), new byte[2])))
                    .isInstanceOf(ReusedGidException.class);
        });
        assertThat(orders(-23)).isZero();
    }

    @Test
    void runOnce_rollsBackAfterAnAbort_alsoIfItsWorkDoesNotRun() {
        Tcc tcc = application.getBean(Tcc.class);
        tcc.resolve("once-aborted");
        sales().inTransaction(() -> once(-20, "once-aborted", MAX_WAIT, () -> {
            throw new AssertionError("the work has run");
        }));
        assertThat(orders(-20)).isZero();
    }

    private static void once(long id, String gid, Duration wait, TxnService.Run work) {
        insert(id);
        try {
            application.getBean(Tcc.class).runOnce(gid, wait, work);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void assertRolledBack(long id, String gid) {
        Throwable failure = catchThrowable(() -> transaction().executeWithoutResult(status -> {
            insert(id);
            refused(gid);
        }));
        assertThat(orders(id)).as("rows after %s", failure).isZero();
        assertThat(failure).isInstanceOf(IllegalStateException.class).hasMessageContaining(gid);
    }

    @Test
    void closing_releasesTheLocks_beforeTheRedisClientIsClosed() throws Exception {
        try (LockClient other = Locks.open(Servers.shared().redis().uri())) {
            ConfigurableApplicationContext closed = start("closed");
            Hold left = closed.getBean(LockClient.class).mutex("left").acquire(MAX_WAIT);
            String job = closed.getBean(Shop.Jobs.class).runBriefly("job:" + System.nanoTime());
            closed.close();
            assertThat(left.isHeld()).isFalse();
            assertThat(other.mutex("left").tryAcquire()).isPresent();
            assertThat(other.mutex(job).tryAcquire()).as("taken for a minute").isEmpty();
        }
    }
}
