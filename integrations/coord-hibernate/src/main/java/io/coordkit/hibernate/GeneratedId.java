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
 * Gives each new entity an id from Coordkit. Write it beside {@code @Id}, in place of {@code @GeneratedValue}. The id
 * has the type {@code Long} or {@code long}.
 *
 * <p>The starter for Spring Boot tells Hibernate where the generators are. Other applications use
 * {@link HibernateIds#settings}.
 */
@Documented
@AttributeBinderType(binder = OnlyOnIds.class)
@IdGeneratorType(EntityIdGenerator.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
public @interface GeneratedId {

    /** The tag of the ids, for example {@code order}. */
    String value();

    /**
     * Whether a new entity keeps an id that the application has set. The id 0 counts as not set. By default, such an
     * entity is refused.
     *
     * <p>If this is true, the id no longer tells Hibernate whether an entity is new. So {@code merge} inserts an entity
     * again whose row was deleted.
     */
    boolean keepAssigned() default false;
}
