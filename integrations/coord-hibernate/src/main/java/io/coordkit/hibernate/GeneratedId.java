package io.coordkit.hibernate;

import io.coordkit.hibernate.internal.EntityIdGenerator;
import io.coordkit.hibernate.internal.OnlyOnIds;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.hibernate.annotations.AttributeBinderType;
import org.hibernate.annotations.IdGeneratorType;

/**
 * A Hibernate ID generator annotation, which assigns each new entity a distributed ID from Coordkit. Put it beside
 * {@code @Id}, in place of {@code @GeneratedValue}. The ID has the type {@code Long} or {@code long}.
 *
 * <p>A new segment sequence starts above the IDs that the entity's table has at startup.
 *
 * <p>The Spring Boot starter tells Hibernate where the generators are. Other applications use
 * {@link HibernateIds#settings}.
 */
@Documented
@AttributeBinderType(binder = OnlyOnIds.class)
@IdGeneratorType(EntityIdGenerator.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
public @interface GeneratedId {

    /** The sequence name of the IDs, for example {@code order}. */
    String value();

    /**
     * Whether a new entity keeps an ID that the application has set. The ID 0 counts as not set. By default, such an
     * entity is rejected.
     *
     * <p>If this is true, the ID no longer tells Hibernate whether an entity is new. So {@code merge} inserts an entity
     * again whose row was deleted.
     */
    boolean keepAssigned() default false;
}
