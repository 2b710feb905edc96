package io.coordkit.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Marks a test method that can run at the same time as the other tests of its contract. A contract is a test class in
 * which each test checks a numbered rule. A marked test mostly waits, and does not disturb other tests. The rules run
 * in parallel only if JUnit is configured to run tests in parallel. Test classes still run one after the other, unless
 * they declare otherwise.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Execution(ExecutionMode.CONCURRENT)
public @interface Rule {}
