package io.coordkit.testkit.sql;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test that {@link SurroundingsContract} runs in each of its set-ups. Only the marked rules of a contract run
 * there. The method must have no parameters.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface InSurroundings {}
