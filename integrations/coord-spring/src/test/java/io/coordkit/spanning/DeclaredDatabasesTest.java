package io.coordkit.spanning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Which beans take part in two-phase commit, and that the others stay as they are. */
@Tag("extended")
class DeclaredDatabasesTest {
    private static final String DEBIT = "UPDATE account SET balance = balance - 10";
    private static final String LOG = "coordkit.two-phase.log=app:north";
    private static final String SOUTH = "coordkit.two-phase.databases.south.jdbc-url=app:south";

    private final Databases databases = Databases.onH2();

    @EnableAutoConfiguration
    static class Plain {}

    private ConfigurableApplicationContext run(Class<?> more, String... properties) {
        return Bank.builder(databases, Bank.Pools.class, more, Plain.class)
                .properties(properties)
                .run();
    }

    private static JdbcTemplate sql(ConfigurableApplicationContext beans, String name) {
        return new JdbcTemplate(beans.getBean(name, DataSource.class));
    }

    private static void fail(TransactionTemplate transaction, Runnable writes) {
        assertThatThrownBy(() -> transaction.executeWithoutResult(_ -> {
                    writes.run();
                    SpringScenarios.refuse();
                }))
                .hasMessage("planned");
    }

    private static void inBody(ConfigurableApplicationContext beans, Runnable writes) throws InterruptedException {
        beans.getBean(TwoPhase.class)
                .begin(UUID.randomUUID().toString())
                .timeout(Duration.ofMinutes(1))
                .run(_ -> {
                    writes.run();
                    return 1;
                })
                .orElseThrow();
    }

    @Test
    void anUndeclaredPrimary_keepsItsManager_andTheDeclaredOnesGetASecond() throws Exception {
        try (var beans = run(Plain.class, LOG, SOUTH)) {
            TransactionTemplate ofBoot = beans.getBean(TransactionTemplate.class);
            assertThat(beans.getBean("north")).isInstanceOf(HikariDataSource.class);
            assertThat(beans.getBean(PlatformTransactionManager.class))
                    .isInstanceOf(DataSourceTransactionManager.class);

            fail(ofBoot, () -> sql(beans, "north").update(DEBIT));
            inBody(beans, () -> fail(ofBoot, () -> sql(beans, "north").update(DEBIT)));
            fail(
                    new TransactionTemplate(
                            beans.getBean("twoPhaseTransactionManager", PlatformTransactionManager.class)),
                    () -> sql(beans, "south").update(DEBIT));
        }

        assertThat(databases.balances()).containsExactly(100, 100);
    }

    @Test
    void aPlainBeanOnADeclaredDatabase_onlyReadsInABody_exceptWithRequiresNew() throws Exception {
        try (var beans = run(Plain.class, LOG, "coordkit.two-phase.databases.north.jdbc-url=" + databases.north())) {
            JdbcTemplate north = sql(beans, "north");
            TransactionTemplate transaction = new TransactionTemplate(beans.getBean(PlatformTransactionManager.class));
            Runnable debit = () -> transaction.executeWithoutResult(_ -> north.update(DEBIT));

            inBody(beans, () -> assertThat(SpringScenarios.balance(north)).isEqualTo(100));
            assertThatThrownBy(() -> inBody(beans, () -> north.update(DEBIT))).hasMessageContaining("to app:");
            assertThatThrownBy(() -> inBody(beans, debit)).hasMessageContaining("to app:");
            assertThat(databases.balances()).containsExactly(100, 100);

            transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            inBody(beans, debit);
            assertThat(databases.balances()).containsExactly(90, 100);
        }
    }

    @Test
    void theManager_keepsItsNameAndTimeout_andTransactionsHaveThePoolsSession() {
        try (var beans = Bank.builder(databases, Bank.Pools.class, Plain.class)
                .properties(Bank.DECLARED)
                .properties(
                        "spring.transaction.default-timeout=77s",
                        "south.connection-init-sql=SET @tenant = 'acme'",
                        "south.transaction-isolation=TRANSACTION_SERIALIZABLE",
                        "south.data-source-properties.QUERY_TIMEOUT=77000")
                .run()) {
            JdbcTemplate south = sql(beans, "south");

            assertThat(beans.getBean("transactionManager", AbstractPlatformTransactionManager.class)
                            .getDefaultTimeout())
                    .isEqualTo(77);
            beans.getBean(TransactionTemplate.class).executeWithoutResult(_ -> {
                assertThat(south.queryForObject("SELECT @tenant", String.class)).isEqualTo("acme");
                assertThat(south.execute(Connection::getTransactionIsolation))
                        .isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
                assertThat(south.queryForObject(
                                "SELECT setting_value FROM information_schema.settings WHERE setting_name = 'QUERY_TIMEOUT'",
                                String.class))
                        .isEqualTo("77000");
            });
        }
    }

    static class Router {
        @Bean
        PlatformTransactionManager routed(@Qualifier("north") DataSource north, @Qualifier("south") DataSource south) {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return "south";
                }
            };
            router.setTargetDataSources(Map.of("north", north, "south", south));
            router.afterPropertiesSet();
            return new DataSourceTransactionManager(router);
        }
    }

    /** One JPA unit for the database of the thread's tenant. */
    static class Tenants {
        String tenant = "north";

        @Bean
        LocalContainerEntityManagerFactoryBean unit(
                @Qualifier("north") DataSource north, @Qualifier("south") DataSource south, Environment settings) {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return tenant;
                }
            };
            router.setTargetDataSources(Map.of("north", north, "south", south));
            router.afterPropertiesSet();
            var unit = Bank.unit("tenants", router, settings);
            if (settings.containsProperty("provider")) {
                unit.getJpaPropertyMap().put("hibernate.multi_tenant_connection_provider", new OneProvider(north));
            }
            return unit;
        }
    }

    @SuppressWarnings("serial")
    static class OneProvider extends AbstractDataSourceBasedMultiTenantConnectionProviderImpl<String> {
        private final DataSource source;

        OneProvider(DataSource source) {
            this.source = source;
        }

        @Override
        protected DataSource selectAnyDataSource() {
            return source;
        }

        @Override
        protected DataSource selectDataSource(String tenant) {
            return source;
        }
    }

    @Test
    void aSessionOnARouter_flushesWhereItHasLoaded() {
        try (var beans = run(Tenants.class, Bank.DECLARED)) {
            Tenants tenants = beans.getBean(Tenants.class);
            var entities =
                    SharedEntityManagerCreator.createSharedEntityManager(beans.getBean(EntityManagerFactory.class));

            beans.getBean(TransactionTemplate.class).executeWithoutResult(_ -> {
                tenants.tenant = "south";
                entities.find(Account.class, 1).balance++;
                tenants.tenant = "north";
            });
        }

        assertThat(databases.balances()).containsExactly(100, 101);
    }

    @Test
    void aConnectionProviderOfHibernate_failsTheStart() {
        assertThatThrownBy(() -> run(Tenants.class, LOG, SOUTH, Bank.DECLARED[1], "provider=true"))
                .hasStackTraceContaining("MultiTenantConnectionProvider. Its tenants'");
    }

    @Test
    void aRouterWithDeclaredAndOtherTargets_failsTheStart() {
        assertThatThrownBy(() -> run(Router.class, LOG, SOUTH)).hasStackTraceContaining("only some of its targets");
    }

    @Test
    void aDeclaredBeanThatCannotBeWrapped_failsTheStart() {
        try (HikariDataSource early = new HikariDataSource()) {
            early.setJdbcUrl(databases.south());
            var application = Bank.builder(databases, Bank.Pools.class, Plain.class)
                    .initializers(context -> context.getBeanFactory().registerSingleton("early", early))
                    .properties(LOG, "coordkit.two-phase.databases.south.jdbc-url=app:early");

            assertThatThrownBy(application::run).hasStackTraceContaining("could not wrap it");
        }
    }

    static class HidingWrapper {
        @Bean
        PlatformTransactionManager hidden(@Qualifier("south") DataSource south) {
            return new DataSourceTransactionManager(new AbstractDataSource() {
                @Override
                public Connection getConnection() throws SQLException {
                    return south.getConnection();
                }

                @Override
                public Connection getConnection(String user, String password) throws SQLException {
                    return getConnection();
                }
            });
        }
    }

    @Test
    void aWrapperThatHidesADeclaredBean_failsTheStart() {
        assertThatThrownBy(() -> run(HidingWrapper.class, LOG, SOUTH)).hasStackTraceContaining("which hides it");
    }

    @Test
    void theWorkOfAnXaParticipant_takesNoCallback() {
        JdbcDataSource driver = new JdbcDataSource();
        driver.setURL(databases.south());
        TxnOrigin origin = new TxnOrigin("home", "dead/1", 1, Instant.now().plusSeconds(60));
        try (XaParticipant<byte[]> participant = XaParticipant.<byte[]>on(
                        XaDatabase.of("south", driver),
                        (_, _, _) -> TransactionSynchronizationManager.registerSynchronization(
                                new TransactionSynchronization() {}),
                        bytes -> bytes)
                .asks("home", _ -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                .open()) {
            var reply = participant.call(
                    new BranchCall("order", "1", "south", Operation.TRY, 1, origin, Payload.of(new byte[1]), ""));

            assertThatThrownBy(reply.toCompletableFuture()::join)
                    .hasStackTraceContaining("another process may commit it");
        }
    }

    static class OtherPool {
        @Bean
        DataSource simple(@Value("${south.jdbc-url}") String url) {
            return new DriverManagerDataSource(url);
        }
    }

    @Test
    void aBeanThatGivesNoXaConnections_failsTheStart() {
        assertThatThrownBy(() -> run(OtherPool.class, LOG, "coordkit.two-phase.databases.south.jdbc-url=app:simple"))
                .hasStackTraceContaining("needs a HikariDataSource with a URL, or an XADataSource");
    }

    /** Makes a transfer while it is created, and another while it is destroyed. */
    record Early(
            TransactionTemplate transaction,
            @Qualifier("north") DataSource north,
            @Qualifier("south") DataSource south) implements InitializingBean, DisposableBean {
        @Override
        public void afterPropertiesSet() {
            transaction.executeWithoutResult(_ -> {
                new JdbcTemplate(north).update(DEBIT);
                new JdbcTemplate(south).update("UPDATE account SET balance = balance + 10");
            });
        }

        @Override
        public void destroy() {
            afterPropertiesSet();
        }
    }

    @Test
    void transactions_workDuringTheStartAndTheShutdown() {
        run(Early.class, Bank.DECLARED).close();

        assertThat(databases.balances()).containsExactly(80, 120);
    }

    @Test
    void withAClosedCoordinator_aTransactionUsesOnePool() {
        try (var beans = run(Plain.class, Bank.DECLARED)) {
            TransactionTemplate transaction = beans.getBean(TransactionTemplate.class);
            beans.getBean(TwoPhase.class).close();

            fail(transaction, () -> sql(beans, "south").update(DEBIT));
            transaction.executeWithoutResult(_ -> sql(beans, "north").update(DEBIT));
            assertThatThrownBy(() -> transaction.executeWithoutResult(_ -> {
                        sql(beans, "north").update(DEBIT);
                        sql(beans, "south").update(DEBIT);
                    }))
                    .hasStackTraceContaining("needs a running coordinator");
        }

        assertThat(databases.balances()).containsExactly(90, 100);
    }
}
