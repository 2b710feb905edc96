package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.etcd.jetcd.Client;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** Clients of the application that values such as {@code app:etcd} name. */
@Tag("extended")
class ApplicationClientsTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class));

    static Stream<Arguments> clients() {
        Stream<Arguments> all = Stream.of(
                Arguments.of("etcd", Client.class, (Supplier<Client>) () -> Client.builder()
                        .endpoints("http://" + Servers.shared().etcd().address())
                        .build()),
                Arguments.of("zookeeper", CuratorFramework.class, (Supplier<CuratorFramework>) () -> {
                    CuratorFramework client = CuratorFrameworkFactory.newClient(
                            Servers.shared().zooKeeper().address(), new RetryOneTime(100));
                    client.start();
                    return client;
                }),
                Arguments.of("redis", RedissonClient.class, (Supplier<RedissonClient>) () -> {
                    Config config = new Config();
                    config.useSingleServer().setAddress(Servers.shared().redis().uri());
                    return Redisson.create(config);
                }));
        // Redisson does not start with the Netty of Spring Boot 3.5.
        return SpringBootVersion.getVersion().startsWith("3.") ? all.limit(2) : all;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("clients")
    <T> void locks_useTheClientOfTheApplication(String word, Class<T> type, Supplier<T> client) {
        runner.withBean(type, client)
                .withPropertyValues("coordkit.locks.uri=app:" + word)
                .run(context -> {
                    LockClient locks = context.getBean(LockClient.class);
                    assertThat(locks.guarantees().backend()).isEqualTo(word);
                    try (Hold hold = locks.mutex("client:" + word).acquire(MAX_WAIT)) {
                        assertThat(hold.isHeld()).isTrue();
                    }
                });
    }

    @Test
    void twoPhaseCommit_writesToTheXaDataSourceOfTheApplication() {
        JdbcDataSource orders = database("xa");
        runner.withBean("ordersXa", XADataSource.class, () -> orders)
                .withPropertyValues(
                        "coordkit.two-phase.log=" + Servers.shared().h2().createDatabase("xalog"),
                        "coordkit.two-phase.databases.orders.jdbc-url=app:ordersXa")
                .run(context -> {
                    Outcome<Boolean> outcome = context.getBean(TwoPhase.class)
                            .begin("xa-1")
                            .awaitPhase2(MAX_WAIT)
                            .run(tx -> {
                                try (var statement = tx.connection("orders").createStatement()) {
                                    return statement.execute("INSERT INTO orders VALUES (1)");
                                }
                            });
                    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
                    assertThat(new JdbcTemplate(orders).queryForList("SELECT id FROM orders", Long.class))
                            .containsExactly(1L);
                });
    }

    @Test
    void lazyBean_isOpenedWithoutTheTenantOfItsFirstCaller() {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        DataSource routing = new DelegatingDataSource(database("lazy")) {
            @Override
            public Connection getConnection() throws SQLException {
                seen.add(String.valueOf(TENANT.get()));
                return super.getConnection();
            }
        };
        runner.withBean(DataSource.class, () -> routing)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withPropertyValues("coordkit.ids.order.type=segment", "coordkit.ids.order.store=app:database")
                .run(context -> {
                    assertThat(seen).isEmpty();
                    TENANT.set("caller");
                    try {
                        context.getBean(IdGenerator.class);
                    } finally {
                        TENANT.remove();
                    }
                    assertThat(seen).containsExactly("null");
                });
    }

    @Test
    void withLazyBeans_coordinatorsStartAnyway_becauseTheyRecoverTransactions() {
        runner.withBean(DataSource.class, () -> database("eager"))
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withPropertyValues("coordkit.tcc.log=app:database")
                .run(context ->
                        assertThat(context.getBeanFactory().getSingletonNames()).contains("coordkitTcc"));
    }

    private static JdbcDataSource database(String name) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(Servers.shared().h2().createDatabase(name));
        new JdbcTemplate(source).execute("CREATE TABLE orders (id BIGINT PRIMARY KEY)");
        return source;
    }

    @Test
    void rollbackOfTheCaller_leavesTheDecisionInTheLog_ifTheDataSourceFollowsTransactions() {
        JdbcDataSource database = database("aware");
        runner.withBean(DataSource.class, () -> new TransactionAwareDataSourceProxy(database))
                .withPropertyValues("coordkit.tcc.log=app:database")
                .run(context -> {
                    Tcc tcc = context.getBean(Tcc.class);
                    new TransactionTemplate(new DataSourceTransactionManager(database)).executeWithoutResult(status -> {
                        assertThat(committed(tcc, "kept")).isInstanceOf(Outcome.Committed.class);
                        status.setRollbackOnly();
                    });
                    assertThat(SqlTxnLog.using(database).facts("kept")).isPresent();
                });
    }

    private static Outcome<Map<String, String>> committed(Tcc tcc, String gid) {
        try {
            return tcc.begin(gid).run(tx -> Map.of());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
