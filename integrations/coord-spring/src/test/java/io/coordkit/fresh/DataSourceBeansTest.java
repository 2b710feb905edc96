package io.coordkit.fresh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.pool.DruidPooledConnection;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.lock.LockClient;
import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.testkit.Patiently;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.util.ReflectionUtils;

/** The proxy of a data source is a guest in the application. */
class DataSourceBeansTest {
    private static final String READ = "SELECT n FROM stock";

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final JdbcTemplate elsewhere = new JdbcTemplate(new DriverManagerDataSource(url));
    private final AnnotationConfigApplicationContext beans = new AnnotationConfigApplicationContext();
    private final List<String> calls = new ArrayList<>();
    private final HikariDataSource pool = new HikariDataSource();

    /** Records the calls of its connections. */
    class Recording extends DriverManagerDataSource {
        Recording() {
            super(url);
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection real = super.getConnection();
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                        calls.add(method.getName());
                        return ReflectionUtils.invokeMethod(method, real, arguments);
                    });
        }
    }

    final class Sealed extends Recording {}

    class WithFinalMethod extends Recording {
        private String label = "";

        public final String label() {
            return label;
        }

        public void setLabel(String label) {
            this.label = label;
        }
    }

    static class Routing extends AbstractRoutingDataSource {
        Routing(DataSource target) {
            setTargetDataSources(Map.of("only", target));
        }

        @Override
        protected Object determineCurrentLookupKey() {
            return "only";
        }
    }

    @BeforeEach
    void createTable() {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
        elsewhere.execute("CREATE TABLE stock AS SELECT 1 AS n");
    }

    @AfterEach
    void stop() {
        beans.close();
        pool.close();
        elsewhere.execute("SHUTDOWN");
    }

    private void start() {
        TestPropertyValues.of("coordkit.locks.uri=memory:" + UUID.randomUUID()).applyTo(beans);
        beans.register(CoordkitAutoConfiguration.class);
        beans.refresh();
    }

    private DataSource source(String bean) {
        return beans.getBean(bean, DataSource.class);
    }

    private void repeatable(Runnable work) {
        Store.run(
                beans.getBean(PlatformTransactionManager.class),
                settings -> settings.setIsolationLevel(Isolation.REPEATABLE_READ.value()),
                work);
    }

    private void assertRenews(DataSource source) {
        JdbcTemplate jdbc = new JdbcTemplate(source);
        Lock lock = beans.getBean(LockClient.class).mutex("stock").asReentrantLock();
        repeatable(() -> {
            int old = Objects.requireNonNull(jdbc.queryForObject(READ, Integer.class));
            elsewhere.update("UPDATE stock SET n = n + 1");
            lock.lock();
            try {
                assertThat(jdbc.queryForObject(READ, Integer.class)).isEqualTo(old + 1);
            } finally {
                lock.unlock();
            }
        });
    }

    @Test
    void withoutLocks_theBeanStaysAsItIs() {
        beans.registerBean(HikariDataSource.class, () -> pool);
        beans.register(CoordkitAutoConfiguration.class);
        beans.refresh();

        assertThat(beans.getBean(DataSource.class)).isSameAs(pool);
    }

    @Test
    void hikari_keepsItsClass_andRecognisesItsConnections_andCloses() throws SQLException {
        beans.registerBean(HikariDataSource.class, () -> pool);
        start();
        HikariDataSource bean = beans.getBean(HikariDataSource.class);

        assertThat(bean).isNotSameAs(pool);
        assertThat(bean.getMaximumPoolSize()).isEqualTo(2);
        assertThat(JoiningSource.poolOf(bean))
                .as("what Coordkit's components use")
                .isSameAs(pool);
        Connection connection = bean.getConnection();
        try (PreparedStatement query = connection.prepareStatement(READ)) {
            assertThat(query.getConnection()).isSameAs(connection);
            assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
        }
        JdbcConnection real = connection.unwrap(JdbcConnection.class);
        bean.evictConnection(connection);
        Patiently.await("the eviction", Duration.ofMinutes(1), () -> isClosed(real));
        beans.close();
        assertThat(pool.isClosed()).isTrue();
    }

    private static boolean isClosed(Connection connection) {
        try {
            return connection.isClosed();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void druid_keepsItsOwnTypeOfConnection_andIsWatched() throws SQLException {
        beans.registerBean("druid", DruidDataSource.class, () -> {
            DruidDataSource druid = new DruidDataSource();
            druid.setUrl(url);
            druid.setTestWhileIdle(false);
            return druid;
        });
        start();
        beans.getBeanFactory().registerSingleton("manager", new JdbcTransactionManager(source("druid")));
        DruidDataSource druid = beans.getBean(DruidDataSource.class);

        try (DruidPooledConnection connection = druid.getConnection()) {
            assertThat(connection.getConnectionHolder()).isNotNull();
            assertThat(druid.getActiveCount()).isOne();
        }
        assertRenews(druid);
        assertThat(druid.getActiveCount()).isZero();
    }

    @Test
    void finalClassAndFinalMethod_keepWorking_andAreWatchedThroughTheirManager() {
        beans.registerBean("sealed", Sealed.class, Sealed::new);
        beans.registerBean(WithFinalMethod.class, WithFinalMethod::new);
        beans.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source("sealed")));
        start();

        beans.getBean(WithFinalMethod.class).setLabel("set");
        assertThat(beans.getBean(WithFinalMethod.class).label()).isEqualTo("set");
        assertRenews(beans.getBean(Sealed.class));
    }

    @Test
    void poolThatIsAlsoUsedDirectly_sharesItsTransactionsWithTheBean() {
        beans.registerBean("pool", HikariDataSource.class, () -> pool);
        beans.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source("pool")));
        start();

        repeatable(() -> assertThat(DataSourceUtils.getConnection(pool))
                .isSameAs(DataSourceUtils.getConnection(source("pool"))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"router", "lazy", "aware", "router without bean", "lazy without bean", "aware without bean"})
    void stackedSources_renewOnce(String kind) {
        boolean hasBean = !kind.contains("without");
        if (hasBean) {
            beans.registerBean("inner", Recording.class, Recording::new);
        }
        beans.registerBean("outer", DataSource.class, () -> {
            DataSource inner = hasBean ? source("inner") : new Recording();
            return kind.startsWith("router")
                    ? new Routing(inner)
                    : kind.startsWith("lazy")
                            ? new LazyConnectionDataSourceProxy(inner)
                            : new TransactionAwareDataSourceProxy(inner);
        });
        beans.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source("outer")));
        start();

        assertRenews(source("outer"));

        assertThat(calls)
                .as("two reads and one commit")
                .filteredOn("createStatement"::equals)
                .hasSize(3);
    }

    /** All handles of this source share one transaction, as those of a pool for JTA do. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void handlesOfOneTransaction_areNeverCommitted_andWithJtaShareTheirSnapshot(boolean hasJta) throws SQLException {
        SingleConnectionDataSource shared = new SingleConnectionDataSource(url, true);
        shared.setAutoCommit(false);
        shared.getConnection().setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        JtaTransactionManager jta =
                new JtaTransactionManager(com.arjuna.ats.jta.TransactionManager.transactionManager());
        beans.registerBean("shared", SingleConnectionDataSource.class, () -> shared);
        if (hasJta) {
            beans.registerBean(JtaTransactionManager.class, () -> jta);
        }
        start();
        jta.afterPropertiesSet();
        Lock lock = beans.getBean(LockClient.class).mutex("stock").asReentrantLock();

        Store.run(jta, settings -> {}, () -> {
            try (Connection first = source("shared").getConnection();
                    Connection second = source("shared").getConnection()) {
                first.createStatement().execute("UPDATE stock SET n = 7");
                (hasJta ? first : second).createStatement().execute(READ);
                lock.lock();
                try {
                    assertThatThrownBy(() -> second.createStatement().execute(READ))
                            .hasMessageContaining("READ_COMMITTED");
                } finally {
                    lock.unlock();
                }
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
        });

        assertThat(elsewhere.queryForObject(READ, Integer.class)).isOne();
        shared.destroy();
    }

    @Test
    void withoutALock_theDriverGetsNoCallThatReachesTheServer() {
        beans.registerBean("source", Recording.class, Recording::new);
        start();
        Consumer<DataSource> program = source -> Store.run(new JdbcTransactionManager(source), settings -> {}, () -> {
            for (int i = 0; i < 50; i++) {
                new JdbcTemplate(source).queryForList(READ);
                new JdbcTemplate(source).update("UPDATE stock SET n = ?", i);
            }
        });
        List<String> local = List.of("getAutoCommit", "getMetaData");

        program.accept(new Recording());
        List<String> plain =
                calls.stream().filter(call -> !local.contains(call)).toList();
        calls.clear();
        program.accept(source("source"));

        assertThat(calls).filteredOn(call -> !local.contains(call)).isEqualTo(plain);
    }
}
