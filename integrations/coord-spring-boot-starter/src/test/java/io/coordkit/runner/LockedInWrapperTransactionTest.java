package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import com.baomidou.dynamic.datasource.aop.DynamicDataSourceAnnotationAdvisor;
import com.baomidou.dynamic.datasource.aop.DynamicLocalTransactionInterceptor;
import io.coordkit.lock.LockClient;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.spring.Locked;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A lock cannot be kept until the end of a caller's {@code @DSTransactional}. */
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

    @Test
    void statement_isRefusedOnlyIfTheLockWouldEndBeforeItsCommit() throws InterruptedException {
        DynamicRoutingDataSource router = new DynamicRoutingDataSource(List.of());
        router.addDataSource(
                "master", new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));
        JdbcTemplate jdbc = new JdbcTemplate(router);
        jdbc.execute("CREATE TABLE sale (id INT)");
        try (var context = SmallApplication.with(Stock.class, "coordkit.locks.uri=memory:" + UUID.randomUUID())) {
            context.registerBean(DataSource.class, () -> router);
            context.registerBean(
                    DefaultAdvisorAutoProxyCreator.class,
                    bean -> bean.getPropertyValues()
                            .add("proxyTargetClass", true)
                            .add("order", 0));
            context.registerBean(
                    Advisor.class,
                    () -> new DynamicDataSourceAnnotationAdvisor(
                            new DynamicLocalTransactionInterceptor(true), DSTransactional.class));
            context.refresh();
            Stock stock = context.getBean(Stock.class);
            Runnable sell = () -> jdbc.update("INSERT INTO sale VALUES (1)");

            assertThatThrownBy(() -> stock.transactional(() -> stock.locked(sell)))
                    .hasMessageContainingAll("Stock.locked", "released before the commit");
            stock.both(() -> stock.locked(sell));
            stock.transactional(() -> {
                stock.locked(() -> {});
                sell.run();
            });

            assertThat(jdbc.queryForList("SELECT id FROM sale")).hasSize(2);
            assertThat(context.getBean(LockClient.class).mutex("stock").tryAcquire())
                    .isPresent();
        }
    }
}
