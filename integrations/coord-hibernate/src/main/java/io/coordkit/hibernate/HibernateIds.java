package io.coordkit.hibernate;

import io.coordkit.hibernate.internal.EntityIdGenerator;
import io.coordkit.id.IdGenerator;
import java.util.Map;
import java.util.function.Function;

/** Creates the Hibernate settings that give {@link GeneratedId} access to the ID generators of the application. */
public final class HibernateIds {
    private HibernateIds() {}

    /**
     * Returns settings to add to those of an {@code EntityManagerFactory} or a {@code SessionFactory}.
     *
     * @param generators returns the generator for a sequence name, for example {@code kit::ids}. Hibernate calls it at
     *     startup, and never closes the generators
     */
    public static Map<String, Object> settings(Function<String, IdGenerator> generators) {
        return Map.of(EntityIdGenerator.SETTING, new EntityIdGenerator.Source(generators));
    }
}
