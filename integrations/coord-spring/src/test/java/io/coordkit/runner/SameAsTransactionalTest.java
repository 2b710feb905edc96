package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import io.coordkit.StepHook;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.PersistenceContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.support.ProxyDataSourceBuilder;
import org.hibernate.annotations.TenantId;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.data.annotation.CreatedBy;
import org.springframework.data.domain.AuditorAware;
import org.springframework.data.jpa.domain.support.AuditingEntityListener;
import org.springframework.data.jpa.repository.config.EnableJpaAuditing;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** One service method writes the same row in each {@link Place} as under plain {@code @Transactional}, or nothing. */
@CoordkitServers
@Tag("extended")
class SameAsTransactionalTest {
    private final String url = withInvoices();

    @MappedSuperclass
    @EntityListeners(AuditingEntityListener.class)
    static class Audited {
        @Id
        String id = "";

        @CreatedBy
        @Nullable
        String clerk;
    }

    @Entity(name = "invoice")
    static class Invoice extends Audited {}

    @Entity(name = "invoice")
    static class TenantInvoice extends Audited {
        @TenantId
        @Nullable
        String tenant;
    }

    @EnableJpaAuditing
    @EnableTransactionManagement
    static class Billing {
        @PersistenceContext
        @Nullable
        EntityManager entities;

        @Transactional
        public void bill(Audited invoice, String id) {
            invoice.id = id;
            Objects.requireNonNull(entities).persist(invoice);
        }

        @Bean
        static AuditorAware<String> auditor() {
            return () -> Optional.of("clerk of " + Tenancy.TENANT.get());
        }

        @Bean
        static StepHook hook() {
            return (call, work) -> Tenancy.as(((String) call.input()).split("-", -1)[0], work::run);
        }
    }

    private static final class TenantOfThread implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return Tenancy.TENANT.get();
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return true;
        }
    }

    @Test
    void tenantColumn_behindAnSqlLogger() {
        try (Shop shop = shop(pool -> ProxyDataSourceBuilder.create(pool).build(), (factory, context) -> {
            factory.setManagedTypes(PersistenceManagedTypes.of(TenantInvoice.class.getName()));
            factory.getJpaPropertyMap().put("hibernate.tenant_identifier_resolver", new TenantOfThread());
        })) {
            assertEqual(shop, "north", TenantInvoice::new, "invoice, north, clerk of north");
            assertEqual(shop, "south", TenantInvoice::new, "invoice, south, clerk of south");
        }
    }

    @Test
    void schemaOrDatabaseForEachTenant() {
        DataSource south = new DriverManagerDataSource(withInvoices());
        try (Shop shop = shop(
                pool -> Tenancy.router(Tenancy.preparing("SET search_path = %s").apply(pool), south),
                (factory, context) -> {})) {
            assertEqual(shop, "north", Invoice::new, "north.invoice, clerk of north");
            for (Place place : Place.values()) { // an inbox may be in the tenant's database, if its table is there
                assertRefused(
                        shop,
                        place,
                        "south",
                        place == Place.ONCE ? "coordkit_inbox" : "each tenant's database",
                        id -> bill(shop, new Invoice(), id));
            }
            assertThat(new JdbcTemplate(south).queryForList("SELECT id FROM invoice"))
                    .isEmpty();
        }
    }

    @Test
    void routerInFrontOfCoordkitsPool_mayReadAndWriteElsewhere_butNotWriteHere() {
        DataSource south = new DriverManagerDataSource(withInvoices());
        try (Shop shop = shop(pool -> pool, (factory, context) -> {
            DataSource router = Tenancy.router(Objects.requireNonNull(factory.getDataSource()), south);
            context.getBeanFactory().registerSingleton("router", router);
            factory.setDataSource(router);
        })) {
            JdbcTemplate routed = new JdbcTemplate(shop.context().getBean("router", DataSource.class));
            TransactionTemplate reading = shop.template(PROPAGATION_REQUIRED);
            reading.setReadOnly(true);
            Consumer<String> write = id -> {
                assertThat(routed.queryForList("SELECT id FROM invoice WHERE id = ? FOR UPDATE", id))
                        .isEmpty();
                reading.executeWithoutResult(status -> shop.entities().find(Invoice.class, id));
                routed.update("/* bill */ INSERT INTO invoice (id) VALUES (?)", id);
            };
            for (Place place : Place.values()) {
                assertThat(call(shop, place, "south-" + UUID.randomUUID(), write))
                        .isNull();
                assertRefused(shop, place, "north", "another DataSource", write);
                assertRefused(
                        shop,
                        place,
                        "north",
                        "another DataSource",
                        id -> assertThatThrownBy(() -> routed.execute(
                                "WITH one AS (SELECT 1) INSERT INTO invoice (id) VALUES ('" + id + "')")));
                assertRefused(
                        shop,
                        place,
                        "north",
                        "another DataSource|other transaction managers",
                        id -> bill(shop, new Invoice(), id));
                assertThat(call(shop, place, "north-" + UUID.randomUUID(), id -> routed.execute("SELECT 1")))
                        .isNull();
            }
            assertThat(new JdbcTemplate(south).queryForList("SELECT id FROM invoice"))
                    .hasSameSizeAs(Place.values());
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
            Patiently.await(
                    "only spare connections and listeners",
                    Shop.MAX_WAIT,
                    () -> shop.pool.getHikariPoolMXBean().getActiveConnections() < 8);
        }
    }

    private static void assertEqual(Shop shop, String tenant, Supplier<Audited> invoice, String expected) {
        assertThat(Tenancy.as(tenant, () -> bill(shop, invoice.get(), tenant))).isNull();
        assertThat(rows(shop, tenant)).as("plain @Transactional").containsExactly(expected);
        for (Place place : Place.values()) {
            String id = tenant + "-" + UUID.randomUUID();
            assertThat(call(shop, place, id, same -> bill(shop, invoice.get(), id)))
                    .as("%s", place)
                    .isNull();
            assertThat(rows(shop, id)).as("%s", place).containsExactly(expected);
            assertThat(place.hasRow(shop, id)).isTrue();
        }
    }

    private static void assertRefused(Shop shop, Place place, String tenant, String reason, Consumer<String> code) {
        String id = tenant + "-" + UUID.randomUUID();
        assertThat(String.valueOf(call(shop, place, id, code))).as("%s", place).containsPattern(reason);
        assertThat(rows(shop, id)).as("%s", place).isEmpty();
        assertThat(place.hasRow(shop, id)).isFalse();
    }

    /** Steps get their tenant only from the hook. */
    private static @Nullable Throwable call(Shop shop, Place place, String id, Consumer<String> code) {
        shop.scripts.put(id, connection -> code.accept(id));
        return Tenancy.as(place.isOwnCall() ? id.split("-", -1)[0] : "public", () -> place.call(shop, id));
    }

    private static void bill(Shop shop, Audited invoice, String id) {
        shop.context().getBean(Billing.class).bill(invoice, id);
    }

    private static List<String> rows(Shop shop, String id) {
        return shop.outside.query(
                "SELECT concat_ws(', ', tableoid::regclass, tenant, clerk) FROM invoice WHERE id = ?",
                (row, number) -> row.getString(1),
                id);
    }

    private static String withInvoices() {
        String created = Server.POSTGRESQL.create();
        new JdbcTemplate(new DriverManagerDataSource(created))
                .execute("CREATE TABLE invoice (id TEXT, tenant TEXT, clerk TEXT);"
                        + " CREATE SCHEMA north CREATE TABLE invoice () INHERITS (public.invoice)");
        return created;
    }

    private Shop shop(
            UnaryOperator<DataSource> wrapper,
            BiConsumer<LocalContainerEntityManagerFactoryBean, GenericApplicationContext> entities) {
        return new Shop(Stack.JPA, Server.POSTGRESQL, url, "", Map.of(), wrapper, context -> {
            context.register(Billing.class);
            context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
                @Override
                public Object postProcessBeforeInitialization(Object bean, String name) {
                    if (bean instanceof LocalContainerEntityManagerFactoryBean factory) {
                        factory.setManagedTypes(PersistenceManagedTypes.of(Invoice.class.getName()));
                        entities.accept(factory, context);
                    }
                    return bean;
                }
            });
        });
    }
}
