package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import io.coordkit.testkit.server.CoordkitServers;
import jakarta.persistence.Basic;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Entities that are behind another data source than Coordkit's transaction may be read, but no change is dropped. */
@CoordkitServers
@Tag("extended")
class OwnPoolOfTheLogTest {
    private static final String REJECTED = "the change would not be stored";

    @Entity(name = "price")
    static class Price {
        @Id
        String id = "book";

        @Basic
        byte[] picture = {1};

        @ManyToOne(fetch = FetchType.LAZY)
        @Nullable
        Price former;

        @ElementCollection(fetch = FetchType.EAGER)
        List<Discount> discounts = new ArrayList<>(List.of(new Discount()));
    }

    @Embeddable
    static class Discount {
        int share = 1;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void logWithItsOwnPool_letsLocalWorkRead_andAbortsItAfterAChange(boolean asCaller) {
        String url = Server.POSTGRESQL.create();
        Map<String, String> settings =
                Map.of("coordkit.tcc.log", "app:ofLog", "coordkit.tcc.own-writes-as-caller", "" + asCaller);
        try (Shop shop = new Shop(
                Stack.JPA,
                Server.POSTGRESQL,
                url,
                "",
                settings,
                pool -> pool,
                context -> context.registerBean("ofLog", DataSource.class, () -> new DriverManagerDataSource(url)))) {
            String account = shop.account();
            TransactionTemplate repository = shop.template(PROPAGATION_REQUIRED);
            repository.setReadOnly(true);

            assertThat(call(shop, Place.OWN_WRITES, () -> shop.entities().find(Account.class, account)))
                    .isNull();
            assertThat(call(
                            shop,
                            Place.OWN_WRITES,
                            () -> Objects.requireNonNull(repository.execute(
                                            status -> shop.entities().find(Account.class, account)))
                                    .effects++))
                    .hasMessageContainingAll("Account.effects", REJECTED, "app:database");
            new Cell(shop, Place.OWN_WRITES).assertFails(REJECTED, connection -> {});
            new Cell(shop, Place.ONCE).assertCommits(1, connection -> {});
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        }
    }

    @Test
    void entitiesOfAnotherDatabase_canBeReadInEachPlace_butNotChanged() {
        LocalContainerEntityManagerFactoryBean catalog = new LocalContainerEntityManagerFactoryBean();
        catalog.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));
        catalog.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        catalog.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create"));
        catalog.setManagedTypes(PersistenceManagedTypes.of(Price.class.getName(), Discount.class.getName()));
        Server server = Server.POSTGRESQL;
        try (Shop shop = new Shop(
                Stack.JDBC,
                server,
                server.create(),
                "",
                Map.of(),
                pool -> pool,
                context -> context.registerBean(LocalContainerEntityManagerFactoryBean.class, () -> catalog))) {
            var factory = Objects.requireNonNull(catalog.getObject());
            EntityManager prices = SharedEntityManagerCreator.createSharedEntityManager(factory);
            new TransactionTemplate(new JpaTransactionManager(factory)).executeWithoutResult(status -> {
                Price old = new Price();
                old.id = "old";
                Price book = new Price();
                book.former = old;
                List.of(old, book).forEach(prices::persist);
            });
            List<Consumer<Price>> changes = List.of(
                    price -> price.picture[0]++,
                    price -> price.former = null,
                    price -> price.discounts.clear(),
                    price -> price.discounts = new ArrayList<>(),
                    price -> price.discounts.getFirst().share++);

            for (Place place : Place.values()) {
                assertThat(call(shop, place, () -> prices.find(Price.class, "book")))
                        .isNull();
                assertThat(call(shop, place, () -> prices.find(Price.class, "book").former = null))
                        .hasStackTraceContaining(REJECTED);
            }
            for (Consumer<Price> change : changes) {
                assertThat(call(shop, Place.ONCE, () -> {
                            try (EntityManager session = factory.createEntityManager()) {
                                change.accept(session.find(Price.class, "book"));
                            }
                        }))
                        .hasMessageContaining(REJECTED);
            }
            assertThat(call(shop, Place.ONCE, () -> {
                        try (EntityManager session = factory.createEntityManager()) {
                            session.getTransaction().begin();
                            session.find(Price.class, "book").picture[0]++;
                            session.getTransaction().commit();
                        }
                    }))
                    .as("a change that the code stores itself")
                    .isNull();
        }
    }

    /** Returns the failure, and checks that Coordkit's row is committed only without one. */
    private static @Nullable Throwable call(Shop shop, Place place, Runnable code) {
        String id = UUID.randomUUID().toString();
        shop.scripts.put(id, connection -> code.run());
        Throwable failure = catchThrowable(() -> place.call(shop, id));
        assertThat(place.hasRow(shop, id)).as("Coordkit's row").isEqualTo(failure == null);
        return failure;
    }
}
