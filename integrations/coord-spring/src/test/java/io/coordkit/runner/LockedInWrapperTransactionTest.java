package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import com.baomidou.dynamic.datasource.aop.DynamicDataSourceAnnotationAdvisor;
import com.baomidou.dynamic.datasource.aop.DynamicLocalTransactionInterceptor;
import com.baomidou.dynamic.datasource.toolkit.DynamicDataSourceContextHolder;
import io.coordkit.lock.LockClient;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.spring.Locked;
import io.coordkit.spring.Warnings;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A lock cannot be kept until the end of a caller's {@code @DSTransactional}. */
@Tag("one-boot")
@Tag("extended")
class LockedInWrapperTransactionTest {
    public static class Stock {
        @Locked("stock")
        public void locked(Runnable work) {
            work.run();
        }

        @DSTransactional
        public void transactional(Runnable work) {
            work.run();
        }

        @Locked("stock")
        @DSTransactional
        public void both(Runnable work) {
            work.run();
        }
    }

    private final DynamicRoutingDataSource router = new DynamicRoutingDataSource(List.of());
    private final JdbcTemplate jdbc = new JdbcTemplate(router);
    private final TransactionTemplate spring = new TransactionTemplate(new JdbcTransactionManager(router));
    private final AnnotationConfigApplicationContext context =
            SmallApplication.with(Stock.class, "coordkit.locks.uri=memory:" + UUID.randomUUID());

    private void sell() {
        jdbc.update("INSERT INTO sale VALUES (?)", 1);
    }

    private void count() {
        jdbc.queryForList("SELECT id FROM sale WHERE 'for update' <> ''");
    }

    private Stock start() {
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        router.addDataSource("master", new DriverManagerDataSource(url));
        router.addDataSource("second", new DriverManagerDataSource(url));
        jdbc.execute("CREATE TABLE sale (id INT)");
        context.registerBean(DataSource.class, () -> router);
        context.registerBean(
                DefaultAdvisorAutoProxyCreator.class,
                bean -> bean.getPropertyValues().add("proxyTargetClass", true).add("order", 0));
        context.registerBean(
                Advisor.class,
                () -> new DynamicDataSourceAnnotationAdvisor(
                        new DynamicLocalTransactionInterceptor(true), DSTransactional.class));
        context.refresh();
        return context.getBean(Stock.class);
    }

    @AfterEach
    void close() {
        context.close();
    }

    @Test
    void write_isRefusedOnlyIfTheLockWouldEndBeforeItsCommit() throws InterruptedException {
        Stock stock = start();

        assertThatThrownBy(() -> stock.transactional(() -> stock.locked(this::sell)))
                .hasMessageContainingAll("Stock.locked", "released before the commit");
        stock.both(() -> stock.locked(this::sell));
        stock.transactional(() -> {
            stock.locked(() -> {});
            sell();
        });

        assertThat(jdbc.queryForList("SELECT id FROM sale")).hasSize(2);
        assertThat(context.getBean(LockClient.class).mutex("stock").tryAcquire())
                .isPresent();
    }

    @Test
    void read_worksAndWarnsOnce_andTheCallerMayWriteAroundIt() {
        Stock stock = start();
        try (Warnings warnings = new Warnings("io.coordkit.spring.internal.transaction.LockedInDsTransaction")) {
            stock.transactional(() -> {
                stock.locked(this::count);
                sell();
                stock.locked(() -> spring.executeWithoutResult(status -> count()));
                sell();
            });

            assertThat(jdbc.queryForList("SELECT id FROM sale")).hasSize(2);
            assertThat(warnings.texts()).singleElement().asString().contains("Stock.locked", "only reads");
        }
    }

    @Test
    void writeOrLockingReadAfterARead_isRefused_onEachRouteAndInSpringsTransactions() {
        Stock stock = start();
        Runnable routed = () -> {
            DynamicDataSourceContextHolder.push("second");
            try {
                sell();
            } finally {
                DynamicDataSourceContextHolder.poll();
            }
        };
        List<Runnable> wrong = List.of(
                this::sell,
                routed,
                () -> jdbc.queryForList("SELECT id FROM sale FOR UPDATE"),
                () -> spring.executeWithoutResult(status -> sell()));

        for (Runnable next : wrong) {
            assertThatThrownBy(() -> stock.transactional(() -> {
                        sell();
                        stock.locked(() -> {
                            count();
                            next.run();
                        });
                    }))
                    .hasMessageContaining("cannot write or lock rows");
        }

        assertThat(jdbc.queryForList("SELECT id FROM sale")).isEmpty();
    }
}
