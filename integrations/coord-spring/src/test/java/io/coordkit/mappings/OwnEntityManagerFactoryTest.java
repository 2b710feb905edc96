package io.coordkit.mappings;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.hibernate.GeneratedId;
import io.coordkit.id.IdGenerator;
import io.coordkit.spring.CoordkitAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.Map;
import java.util.UUID;
import org.hibernate.SessionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.util.ClassUtils;

/** {@link GeneratedId} with an entity manager factory that the application defines. */
@Tag("extended")
class OwnEntityManagerFactoryTest {
    private final Coordkit kit = Coordkit.open(
            CoordkitConfig.fromMap(Map.of("coordkit.ids.parcel.type", "snowflake", "coordkit.ids.parcel.worker", "1")));

    @Entity(name = "parcel")
    static class Parcel {
        @Id
        @GeneratedId("parcel")
        @Nullable
        Long id;
    }

    @AfterEach
    void close() {
        kit.close();
    }

    private static ApplicationContextRunner spring() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        ClassUtils.resolveClassName("io.coordkit.spring.HibernateIdsAutoConfiguration", null)))
                .withBean(LocalContainerEntityManagerFactoryBean.class, () -> {
                    LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
                    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
                    factory.setManagedTypes(PersistenceManagedTypes.of(Parcel.class.getName()));
                    factory.setJpaPropertyMap(Map.of(
                            "jakarta.persistence.jdbc.url",
                            "jdbc:h2:mem:" + UUID.randomUUID(),
                            "hibernate.hbm2ddl.auto",
                            "create-only"));
                    return factory;
                });
    }

    private void assertParcelGetsAnId(EntityManagerFactory factory) {
        long before = kit.ids("parcel").next();
        Parcel parcel = new Parcel();
        factory.unwrap(SessionFactory.class).inTransaction(session -> session.persist(parcel));
        assertThat(parcel.id).isStrictlyBetween(before, kit.ids("parcel").next());
    }

    @Test
    void inATestSlice_anyBeanWithTheTagIsUsed() {
        spring().withBean("anyName", IdGenerator.class, () -> kit.ids("parcel"))
                .run(context -> assertParcelGetsAnId(context.getBean(EntityManagerFactory.class)));
    }

    @Test
    void aTagWithoutGenerator_stopsTheStart_onlyIfTheStarterIsActive() {
        spring().run(context -> assertThat(context).hasNotFailed());
        spring().withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("Set coordkit.ids.parcel.type"));
    }
}
