package io.coordkit.spring;

import static io.coordkit.spring.LockedApplication.lose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Transient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A lost lock stops the commits that depend on it. The transactions are those of JPA, which writes late. */
class LockedCommitTest {
    private static final LockedApplication application = new LockedApplication(List.of(), Database.class, Stock.class);
    private static final AtomicInteger ids = new AtomicInteger();

    private final Stock stock = application.bean(Stock.class);
    private final TransactionTemplate transaction =
            new TransactionTemplate(application.bean(PlatformTransactionManager.class));
    private final int id = ids.incrementAndGet();

    @AfterAll
    static void stop() {
        application.close();
    }

    @Entity(name = "Sale")
    static class Sale {
        @Id
        int id;

        int pieces;

        @Transient
        Runnable atUpdate = () -> {};

        @PreUpdate
        void update() {
            atUpdate.run();
        }
    }

    @EnableTransactionManagement
    static class Database {
        @Bean
        LocalContainerEntityManagerFactoryBean entities() {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:locked;DB_CLOSE_DELAY=-1"));
            factory.setManagedTypes(PersistenceManagedTypes.of(Sale.class.getName()));
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create"));
            return factory;
        }

        @Bean
        JpaTransactionManager transactions(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }
    }

    static class Stock {
        @Locked(value = "sale:#{#id}", atMost = "1h")
        @Transactional
        public String inOwnTransaction(int id, @Nullable Hold hold, Consumer<Hold> work) {
            work.accept(Objects.requireNonNull(hold));
            return "sold";
        }

        @Locked(value = "sale:#{#id}", atMost = "1h")
        public Hold locked(int id, @Nullable Hold hold, Consumer<Hold> work) {
            work.accept(Objects.requireNonNull(hold));
            return hold;
        }

        /** Spring names this transaction like one of the locked method. */
        @Transactional
        public void locked(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inOwnTransaction(Runnable work) {
            work.run();
        }

        @Locked(value = "sale:#{#id}", atMost = "1h")
        @Transactional
        public CompletableFuture<String> later(int id, @Nullable Hold hold, Consumer<Hold> work) {
            work.accept(Objects.requireNonNull(hold));
            return CompletableFuture.completedFuture("sold");
        }
    }

    static class EarlyManager {
        @Bean
        static JdbcTransactionManager transactions() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:early"));
        }

        @Bean
        static BeanFactoryPostProcessor needsTheManager() {
            return beans -> beans.getBean("transactions");
        }
    }

    @Test
    void managerThatWasCreatedEarly_checksTheLocksToo() {
        try (LockedApplication early = new LockedApplication(List.of(), EarlyManager.class, Stock.class)) {
            TransactionTemplate inner = new TransactionTemplate(early.bean(PlatformTransactionManager.class));
            AtomicInteger commits = new AtomicInteger();
            assertThatThrownBy(() -> early.bean(Stock.class).locked(id, null, hold -> {
                        inner.executeWithoutResult(status -> lose(hold));
                        commits.incrementAndGet();
                    }))
                    .isInstanceOf(LockLostException.class);
            assertThat(commits).hasValue(0);
        }
    }

    @Test
    void forcedRelease_stopsAMethodWithALease_andFreesItsLock() {
        try (LockedApplication quick =
                new LockedApplication(List.of("coordkit.locks.ttl=1s"), EarlyManager.class, Stock.class)) {
            LockAdmin admin = quick.bean(LockClient.class).admin();
            assertThatThrownBy(() -> quick.bean(Stock.class).inOwnTransaction(id, null, hold -> {
                        assertThatThrownBy(() -> {
                                    admin.forceRelease(hold.name(), "it hangs");
                                    Thread.sleep(LockedApplication.MAX_WAIT.toMillis());
                                })
                                .isInstanceOf(InterruptedException.class);
                    }))
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining("it hangs");
            quick.awaitFree("sale:" + id);
        }
    }

    private static EntityManager entities() {
        return SharedEntityManagerCreator.createSharedEntityManager(application.bean(EntityManagerFactory.class));
    }

    private Sale sell() {
        Sale sale = new Sale();
        sale.id = id;
        entities().persist(sale);
        return sale;
    }

    private boolean isSold() {
        return entities().find(Sale.class, id) != null;
    }

    private void sellAndLose(Hold hold) {
        sell();
        lose(hold);
    }

    private void sellAndLoseInFlush(Hold hold) {
        Sale sale = sell();
        sale.pieces = 1;
        sale.atUpdate = () -> lose(hold);
    }

    private void sellAndLoseAfterCommit(Hold hold) {
        sell();
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                lose(hold);
            }
        });
    }

    private void assertRolledBack(Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(LockLostException.class).hasMessageNotContaining("committed");
        assertThat(isSold()).as("committed").isFalse();
    }

    @Test
    void lossInTheMethod_rollsBackItsTransaction() {
        assertRolledBack(() -> stock.inOwnTransaction(id, null, this::sellAndLose));
    }

    @Test
    void lossInTheFlush_rollsBack() {
        assertRolledBack(() -> stock.inOwnTransaction(id, null, this::sellAndLoseInFlush));
    }

    @Test
    void lossInATransactionThatTheMethodBegins_rollsBack() {
        assertRolledBack(
                () -> stock.locked(id, null, hold -> transaction.executeWithoutResult(status -> sellAndLose(hold))));
    }

    @Test
    void lossThatTheCallerIgnores_rollsBackItsTransaction() {
        assertRolledBack(() -> transaction.executeWithoutResult(
                status -> assertThatThrownBy(() -> stock.locked(id, null, this::sellAndLose))
                        .isInstanceOf(LockLostException.class)));
    }

    @Test
    void lossInTheFlushOfTheCallersTransaction_rollsBack() {
        assertRolledBack(() ->
                transaction.executeWithoutResult(status -> stock.inOwnTransaction(id, null, this::sellAndLoseInFlush)));
    }

    @Test
    void lossAfterTheCommit_leavesTheCallerItsResult() {
        assertThat(stock.inOwnTransaction(id, null, this::sellAndLoseAfterCommit))
                .isEqualTo("sold");
        assertThat(isSold()).isTrue();
    }

    @Test
    void lossAfterAnInnerCommit_saysThatItIsCommitted() {
        assertThatThrownBy(() -> stock.locked(id, null, hold -> {
                    transaction.executeWithoutResult(status -> sell());
                    lose(hold);
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("NOT rolled back");
        assertThat(isSold()).isTrue();
    }

    @Test
    void lossAfterTheCommitOfAnOverload_saysThatItIsCommitted() {
        assertThatThrownBy(() -> stock.locked(id, null, hold -> {
                    stock.locked(this::sell);
                    lose(hold);
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("NOT rolled back");
        assertThat(isSold()).isTrue();
    }

    @Test
    void lossAfterTheNewTransactionOfAnOverload_saysThatItIsCommitted() {
        assertThatThrownBy(() -> stock.inOwnTransaction(id, null, hold -> {
                    stock.inOwnTransaction(this::sell);
                    lose(hold);
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("NOT rolled back");
        assertThat(isSold()).isTrue();
    }

    @Test
    void lossInAMethodWithAFuture_rollsBackOnlyBeforeTheCommit() {
        assertThatThrownBy(() -> stock.later(id, null, this::sellAndLose).join())
                .hasCauseInstanceOf(LockLostException.class);
        assertThat(isSold()).isFalse();
        assertThat(stock.later(id, null, this::sellAndLoseAfterCommit).join()).isEqualTo("sold");
        assertThat(isSold()).isTrue();
    }

    @Test
    void lostLockOfAnEarlierCall_doesNotStopOtherTransactions() {
        assertRolledBack(() -> transaction.executeWithoutResult(status -> lose(stock.locked(id, null, hold -> {}))));
        transaction.executeWithoutResult(status -> sell());
        assertThat(isSold()).isTrue();
    }
}
