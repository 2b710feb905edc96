package io.coordkit.spring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/** Matches if the application has properties for a component of Coordkit, and has not switched Coordkit off. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ConditionalOnCoordkit
@Conditional(OnPartCondition.class)
@interface ConditionalOnPart {
    /** The beginning of the properties, such as {@code coordkit.locks}. */
    String value();
}
