package io.coordkit.testkit.sql;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test method that must also pass in three difficult database set-ups. A set-up is a configuration of the
 * connection pool and the database. An example is a connection pool with auto-commit off. {@link SurroundingsContract}
 * runs each marked method in all three set-ups, and does not run unmarked methods. A marked method must have no
 * parameters.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface InSurroundings {}
