package io.coordkit.copies;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.spring.internal.entities.ViewSessions;
import io.coordkit.txn.Tcc;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A lazy relation of a request's entity is loaded by the request's session, on a second connection. */
@Tag("extended")
class LazyLoadsTest {
    private static final int REQUESTS = 20;

    private final CountDownLatch loaded = new CountDownLatch(REQUESTS);
    private final Order order = new Order();

    static class Application extends CallerEntitiesTest.Application {
        @Bean
        @Override
        HikariDataSource database() {
            HikariDataSource pool = super.database();
            pool.setConnectionTimeout(20_000);
            return pool;
        }
    }

    private String request(EntityManagerFactory factory, Tcc tcc) throws InterruptedException {
        try (EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            Order copy = view.find(Order.class, order.id);
            ViewSessions.returnIdleConnections(
                    TransactionSynchronizationManager.getResourceMap().values());
            loaded.countDown();
            loaded.await();
            return tcc.begin(UUID.randomUUID().toString())
                    .timeout(Duration.ofMinutes(1))
                    .run(tx -> "order", (connection, value) -> {
                        LockSupport.parkNanos(Duration.ofMillis(300).toNanos()); // the others begin meanwhile
                        assertThat(Hibernate.isInitialized(copy.lines)).isFalse();
                        assertThat(copy.lines).hasSize(1);
                    })
                    .orElseThrow();
        }
    }

    @Test
    void manyRequestsThatLoadInOwnWrites_doNotBlockThePool() throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(REQUESTS);
        try (var application = SmallApplication.with(Application.class, "coordkit.tcc.log=app:database")) {
            application.refresh();
            EntityManagerFactory factory = application.getBean(EntityManagerFactory.class);
            order.add("cup");
            new TransactionTemplate(application.getBean(JpaTransactionManager.class))
                    .executeWithoutResult(status -> SharedEntityManagerCreator.createSharedEntityManager(factory)
                            .persist(order));
            Callable<String> request = () -> request(factory, application.getBean(Tcc.class));

            assertThat(threads.invokeAll(Collections.nCopies(REQUESTS, request)))
                    .allSatisfy(each -> assertThat(each).succeedsWithin(Duration.ZERO));
        } finally {
            threads.shutdownNow();
        }
    }
}
