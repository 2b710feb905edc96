package io.coordkit.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks the confirm method of a TCC {@link Participant}, which makes a reservation final. It runs only after the try
 * has succeeded, and is retried until it succeeds. Its first parameter is the request. Two more are optional: the
 * result of the try, and either a {@link io.coordkit.txn.spi.BranchCall} or a {@code StepContext}. It returns nothing.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Reflective
public @interface OnConfirm {}
