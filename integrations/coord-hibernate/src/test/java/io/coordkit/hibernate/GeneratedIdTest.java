package io.coordkit.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The annotation with Hibernate alone. */
class GeneratedIdTest {
    private final Coordkit kit = Coordkit.open(
            CoordkitConfig.fromMap(Map.of("coordkit.ids.parcel.type", "snowflake", "coordkit.ids.parcel.worker", "1")));

    @MappedSuperclass
    static class Numbered<T> {
        @Id
        @GeneratedId("parcel")
        @Nullable
        T id;
    }

    @Entity(name = "parcel")
    static class Parcel extends Numbered<Long> {}

    @Entity(name = "small")
    static class Small {
        @Id
        @GeneratedId("parcel")
        int id;
    }

    @AfterEach
    void close() {
        kit.close();
    }

    private static Map<String, Object> withDatabase(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("jakarta.persistence.jdbc.url", "jdbc:h2:mem:" + UUID.randomUUID());
        all.put("hibernate.hbm2ddl.auto", "create-only");
        return all;
    }

    static SessionFactory hibernate(Map<String, Object> settings, Class<?>... entities) {
        Configuration configuration = new Configuration();
        List.of(entities).forEach(configuration::addAnnotatedClass);
        configuration.getProperties().putAll(withDatabase(settings));
        return configuration.buildSessionFactory();
    }

    private void assertParcelGetsAnId(EntityManagerFactory factory) {
        long before = kit.ids("parcel").next();
        Parcel parcel = new Parcel();
        factory.unwrap(SessionFactory.class).inTransaction(session -> session.persist(parcel));
        assertThat(parcel.id).isStrictlyBetween(before, kit.ids("parcel").next());
    }

    @Test
    void withoutSpring_theSettingsBringTheGenerators() {
        try (SessionFactory sessions = hibernate(HibernateIds.settings(kit::ids), Parcel.class)) {
            assertParcelGetsAnId(sessions);
        }
    }

    @Test
    void mistakes_stopTheStart() {
        assertThatThrownBy(() -> hibernate(Map.of(), Parcel.class))
                .hasStackTraceContaining("Numbered.id has no generators. Add HibernateIds.settings");
        assertThatThrownBy(() -> hibernate(HibernateIds.settings(Map.<String, IdGenerator>of()::get), Parcel.class))
                .hasStackTraceContaining("no generator for the tag 'parcel'");
        assertThatThrownBy(() -> hibernate(HibernateIds.settings(kit::ids), Small.class))
                .hasStackTraceContaining("Small.id needs the type Long or long");
    }
}
