package io.coordkit.spring;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.redis.RedisLocks;
import io.coordkit.redis.lettuce.LettuceRedis;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Locks, IDs and transactions work as long as any code of the application runs. */
@Tag("extended")
class ShutdownTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
            .withBean("redis", LettuceConnectionFactory.class, ShutdownTest::factory)
            .withPropertyValues("coordkit.locks.uri=app:redis");

    /** Skips the tests if there is no Redis. Inside a context, that would be a failure of its start. */
    @BeforeEach
    void startRedis() {
        Servers.shared().redis();
    }

    private static LettuceConnectionFactory factory() {
        return new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(
                Servers.shared().redis().uri()));
    }

    static class Jobs {
        @Locked("shutdown:#{#name}")
        public boolean keepsItsLock(String name, Callable<?> work, @Nullable Hold hold) throws Exception {
            work.call();
            return Objects.requireNonNull(hold).isHeld();
        }
    }

    /** Waits for its tasks at the end, and tells them when it begins to. */
    static final class Workers extends ThreadPoolTaskExecutor {
        private static final long serialVersionUID = 1L;

        private final transient CountDownLatch awaited = new CountDownLatch(1);

        Workers() {
            setWaitForTasksToCompleteOnShutdown(true);
            setAwaitTerminationMillis(MAX_WAIT.toMillis());
        }

        @Override
        public void shutdown() {
            awaited.countDown();
            super.shutdown();
        }
    }

    /** Starts a locked job, which does its last work while Spring waits for it. */
    private static Future<Boolean> startJob(ApplicationContext context, Callable<?> lastWork) {
        Workers workers = context.getBean(Workers.class);
        Jobs jobs = context.getBean(Jobs.class);
        CountDownLatch began = new CountDownLatch(1);
        Callable<?> work = () -> {
            began.countDown();
            workers.awaited.await();
            return lastWork.call();
        };
        Future<Boolean> job =
                workers.submit(() -> jobs.keepsItsLock(UUID.randomUUID().toString(), work, null));
        Patiently.await("the job has its lock", MAX_WAIT, () -> began.getCount() == 0 || job.isDone());
        return job;
    }

    private static String database() {
        return Servers.shared()
                .h2()
                .createDatabase("shutdown" + UUID.randomUUID().toString().replace("-", ""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningJob_keepsItsLock_andGetsIdsAndTransactions(boolean participantNeedsTheExecutor) {
        BranchEndpoint stock = call -> CompletableFuture.completedFuture(new BranchReply.Done());
        runner.withBean("workers", Workers.class)
                .withBean(Jobs.class)
                .withBean("stock", BranchEndpoint.class, () -> stock, bean -> {
                    if (participantNeedsTheExecutor) {
                        bean.setDependsOn("workers");
                    }
                })
                .withPropertyValues(
                        "coordkit.ids.order.type=segment",
                        "coordkit.ids.order.store=" + database(),
                        "coordkit.tcc.log=" + database(),
                        "coordkit.tcc.participants.stock=app:stock")
                .run(context -> {
                    IdGenerator ids = context.getBean(IdGenerator.class);
                    Tcc tcc = context.getBean(Tcc.class);
                    Future<Boolean> job = startJob(
                            context,
                            () -> tcc.begin("last-" + ids.next())
                                    .timeout(MAX_WAIT)
                                    .run(tx -> tx.enlist(raw("stock"), new byte[0]))
                                    .orElseThrow());
                    context.close();
                    assertThat(job).succeedsWithin(MAX_WAIT).isEqualTo(true);
                });
    }

    @Participant(name = "stock")
    static class Stock {
        @OnTry
        public void reserve(String sku) {}

        @OnConfirm
        public void sell(String sku) {}

        @OnCancel
        public void release(String sku) {}
    }

    @Test
    void runningJob_reachesTheParticipantsOfItsApplication() {
        DataSource database = new DriverManagerDataSource(database());
        runner.withConfiguration(AutoConfigurations.of(ParticipantAutoConfiguration.class))
                .withBean(Workers.class)
                .withBean(Jobs.class)
                .withBean(Stock.class)
                .withBean(DataSource.class, () -> database)
                .withBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(database))
                .withPropertyValues("coordkit.tcc.log=app:database")
                .run(context -> {
                    Tcc tcc = context.getBean(Tcc.class);
                    Future<Boolean> job = startJob(
                            context,
                            () -> tcc.begin("last")
                                    .timeout(MAX_WAIT.dividedBy(2))
                                    .run(tx -> tx.enlist(raw("stock"), new byte[0]))
                                    .orElseThrow());
                    context.close();
                    assertThat(job).succeedsWithin(MAX_WAIT).isEqualTo(true);
                });
    }

    /** Spring does not know that this bean needs locks. */
    record LastWords(Jobs jobs, CompletableFuture<Boolean> locked) implements DisposableBean {
        @Override
        public void destroy() throws Exception {
            locked.complete(jobs.keepsItsLock("last-words", () -> true, null));
        }
    }

    @Test
    void destroyMethod_canCallLockedMethods() {
        CompletableFuture<Boolean> locked = new CompletableFuture<>();
        runner.withBean(Jobs.class)
                .withBean(CompletableFuture.class, () -> locked)
                .withBean(LastWords.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(locked).isCompletedWithValue(true);
    }

    @Test
    void contextThatIsStoppedAndStarted_hasItsLocks() {
        runner.run(context -> {
            LockClient locks = context.getBean(LockClient.class);
            try (Hold before = locks.mutex("stopped").acquire(MAX_WAIT)) {
                context.stop();
                context.start();
                locks.mutex("started").acquire(MAX_WAIT).close();
                assertThat(before.isHeld()).isTrue();
            }
        });
    }

    @Test
    void ownLocksOnSpringsRedisClient_areClosedAfterTheJobs_andBeforeThatClient() {
        LettuceConnectionFactory factory = factory();
        String left = "left-open:" + UUID.randomUUID();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
                .withBean("redis", LettuceConnectionFactory.class, () -> factory)
                .withBean(Workers.class)
                .withBean(Jobs.class)
                .withBean(
                        LockClient.class,
                        () -> RedisLocks.on(LettuceRedis.of(factory.getRequiredNativeClient())),
                        bean -> bean.setDependsOn("redis"))
                .run(context -> {
                    context.getBean(LockClient.class).mutex(left).acquire(MAX_WAIT);
                    Future<Boolean> job = startJob(context, () -> true);
                    context.close();
                    assertThat(job).succeedsWithin(MAX_WAIT).isEqualTo(true);
                    try (RedisClient client =
                                    RedisClient.create(Servers.shared().redis().uri());
                            LockClient other = RedisLocks.on(LettuceRedis.of(client))) {
                        assertThat(other.mutex(left).tryAcquire()).isPresent();
                    }
                });
    }
}
