package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.spring.Locked;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An unlock inside a transaction takes effect when that transaction ends. */
@Timeout(90)
class UnlockInTransactionTest {
    private static final Duration WAIT = Duration.ofSeconds(5);

    private static final String URL = "jdbc:h2:mem:unlocks;DB_CLOSE_DELAY=-1";
    private static final DataSource database = new DriverManagerDataSource(URL);

    private static AnnotationConfigApplicationContext context;
    private static LockClient locks;
    private static TransactionTemplate transaction;

    static class Methods {
        @Locked(value = "#{#names}", maxWait = "5s")
        public void locked(Object names) {}
    }

    @BeforeAll
    static void start() {

        context = SmallApplication.with(Methods.class, "coordkit.locks.uri=memory:unlocks");
        context.registerBean(
                "main",
                JdbcTransactionManager.class,
                () -> new JdbcTransactionManager(database),
                bean -> bean.setPrimary(true));
        context.registerBean(
                "other",
                JdbcTransactionManager.class,
                () -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
        context.refresh();
        locks = context.getBean(LockClient.class);
        transaction = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    private static void inTransaction(Executable work) {
        transaction.executeWithoutResult(_ -> Bookshop.unchecked(work));
    }

    private static boolean isFree(Mutex mutex) throws Exception {
        FutureTask<Boolean> other = new FutureTask<>(() -> {
            Optional<Hold> hold = mutex.tryAcquire(Duration.ofMillis(100));
            hold.ifPresent(Hold::close);
            return hold.isPresent();
        });
        Thread.ofPlatform().start(other);
        return other.get();
    }

    @SuppressWarnings("LockNotBeforeTry") // nothing runs in between
    private static void lockAndUnlock(Lock lock) {
        lock.lock();
        lock.unlock();
    }

    @Test
    void eachWayToLock_keepsTheLock_andCanTakeItAgainFromEachOther() throws Exception {
        Mutex mutex = locks.mutex("a");
        Methods methods = context.getBean(Methods.class);
        List<Executable> ways = List.of(
                () -> mutex.acquire(WAIT).close(),
                () -> mutex.withLease(Duration.ofMinutes(1))
                        .tryAcquire()
                        .orElseThrow()
                        .close(),
                () -> mutex.acquireAsync(WAIT).join().close(),
                () -> mutex.call(WAIT, _ -> true),
                () -> lockAndUnlock(mutex.asLock()),
                () -> locks.multiLock(List.of("a", "b"))
                        .withLease(Duration.ofMinutes(1))
                        .acquire(WAIT)
                        .close(),
                () -> lockAndUnlock(locks.multiLock(List.of("a", "b")).asReentrantLock()),
                () -> methods.locked("a"),
                () -> methods.locked(List.of("a", "b")));
        for (Executable first : ways) {
            inTransaction(() -> {
                first.execute();
                assertThat(isFree(mutex)).isFalse();
                for (Executable way : ways) {
                    way.execute();
                }
            });
            assertThat(isFree(mutex)).isTrue();
        }
    }

    @Test
    void rollback_releasesToo_andAReadOnlyTransactionKeepsNothing() throws Exception {
        Mutex mutex = locks.mutex("undone");
        transaction.executeWithoutResult(status -> {
            lockAndUnlock(mutex.asLock());
            status.setRollbackOnly();
        });
        TransactionTemplate reading = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
        reading.setReadOnly(true);
        reading.executeWithoutResult(_ -> Bookshop.unchecked(() -> {
            mutex.acquire(WAIT).close();
            assertThat(isFree(mutex)).isTrue();
        }));
    }

    @Test
    void jtaTransaction_andTheTransactionOfAStep_keepTheLock() {
        for (Stack stack : List.of(Stack.JTA, Stack.PLAIN)) {
            Mutex mutex = locks.mutex(stack.name());
            try (Bookshop shop =
                    new Bookshop(stack, "jdbc:h2:mem:" + stack + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0", "1h", 10)) {
                assertThat(shop.inTransaction(() -> {
                            lockAndUnlock(mutex.asLock());
                            assertThat(isFree(mutex)).isFalse();
                        }))
                        .isNull();
                Bookshop.unchecked(() -> assertThat(isFree(mutex)).isTrue());
            }
        }
    }

    @Test
    void openHold_isNotAcquiredASecondTime_andNoOtherThreadGetsAKeptLock() {
        Mutex mutex = locks.mutex("open");
        List<CompletableFuture<Hold>> ofOther = new ArrayList<>();
        inTransaction(() -> {
            mutex.acquire(WAIT).close();
            try (Hold _ = mutex.acquire(WAIT)) {
                assertThat(mutex.tryAcquire()).isEmpty();
            }
            ofOther.add(mutex.acquireAsync(WAIT));
            assertThat(isFree(mutex)).isFalse();
            assertThat(ofOther.getFirst()).isNotDone();
        });
        ofOther.getFirst().join().close();
    }

    @Test
    void lossBeforeTheCommit_rollsBack_alsoIfTheUnlockFollowsIt() {
        for (boolean isUnlockedFirst : List.of(true, false)) {
            Mutex mutex = locks.mutex("lost " + isUnlockedFirst);
            assertThatThrownBy(() -> inTransaction(() -> {
                        Hold hold = mutex.withLease(Duration.ofMillis(500)).acquire(WAIT);
                        if (isUnlockedFirst) {
                            hold.close();
                        }
                        Patiently.await(
                                "the lease has ended",
                                () -> !mutex.asReentrantLock().isLocked());
                        hold.close();
                    }))
                    .isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void transactionOfAnotherManager_keepsTheLockForTheOuterOne_alsoIfItOnlyReads() {
        for (boolean isReadOnly : List.of(false, true)) {
            Mutex mutex = locks.mutex("managers " + isReadOnly);
            TransactionTemplate inner = new TransactionTemplate(context.getBean("other", JdbcTransactionManager.class));
            inner.setReadOnly(isReadOnly);
            inTransaction(() -> {
                inner.executeWithoutResult(_ -> lockAndUnlock(mutex.asLock()));
                assertThat(isFree(mutex)).isFalse();
            });
            Bookshop.unchecked(() -> assertThat(isFree(mutex)).isTrue());
        }
    }

    @Test
    void listenerAfterTheCommit_commitsItsWritesBeforeItsUnlock() {
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(URL));
        jdbc.execute("CREATE TABLE late (n INT)");
        List<Object> seen = new ArrayList<>();
        inTransaction(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                inTransaction(() -> {
                    try (Hold _ = locks.mutex("late").acquire(WAIT)) {
                        new JdbcTemplate(database).update("INSERT INTO late VALUES (1)");
                    }
                    seen.addAll(jdbc.queryForList("SELECT n FROM late", Integer.class));
                });
            }
        }));
        assertThat(seen).containsExactly(1);
    }

    @Test
    void lossInAListenerBeforeTheCommit_rollsBack() {
        Mutex mutex = locks.mutex("listener");
        assertThatThrownBy(() -> inTransaction(() ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void beforeCommit(boolean readOnly) {
                                lockAndUnlock(
                                        mutex.withLease(Duration.ofMillis(500)).asLock());
                                Patiently.await(
                                        "the lease has ended",
                                        () -> !mutex.asReentrantLock().isLocked());
                            }
                        })))
                .isInstanceOf(LockLostException.class);
    }

    @Test
    void closeAndWait_andPermits_areFreeAtOnce() {
        inTransaction(() -> {
            locks.multiLock(List.of("now")).acquire(WAIT).closeAndWait(WAIT);
            locks.semaphore("calls", 2).acquire(WAIT).close();
            for (String name : List.of("now", "calls/permit/1", "calls/permit/2")) {
                assertThat(isFree(locks.mutex(name))).as(name).isTrue();
            }
        });
    }

    @Test
    void failedMultiLock_keepsNoneOfItsLocks() throws Exception {
        try (Hold _ = locks.mutex("z").acquire(WAIT)) {
            inTransaction(() -> {
                assertThat(locks.multiLock(List.of("y", "z")).tryAcquire()).isEmpty();
                assertThat(isFree(locks.mutex("y"))).isTrue();
            });
        }
    }

    @Test
    void readLock_isKept_untilItsThreadWantsToWrite() {
        ReadWriteMutex prices = locks.readWrite("prices");
        inTransaction(() -> {
            prices.read().acquire(WAIT).close();
            assertThat(isFree(prices.write())).isFalse();
            prices.write().acquire(WAIT).close();
            prices.read().acquire(WAIT).close();
            assertThat(isFree(prices.read())).isFalse();
        });
    }

    @Test
    @Tag("extended")
    void lock_throwsInsteadOfWaitingForEver_whileTheThreadKeepsAnother() throws Exception {
        try (Hold _ = locks.mutex("busy").acquireAsync(WAIT).get()) {
            long began = System.nanoTime();
            assertThatThrownBy(() -> inTransaction(() -> {
                        lockAndUnlock(locks.mutex("kept").asLock());
                        lockAndUnlock(locks.mutex("busy").asLock());
                    }))
                    .isInstanceOf(LockTimeoutException.class)
                    .hasMessageContainingAll("has unlocked 'kept'", "sorted order");
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(50));
        }
    }
}
