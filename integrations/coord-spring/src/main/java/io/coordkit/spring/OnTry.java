package io.coordkit.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks the try method of a TCC {@link Participant}, which checks a request, and reserves what it needs. Its parameters
 * are the request and, optionally, a {@link io.coordkit.txn.spi.BranchCall} or a {@code StepContext}. It returns
 * nothing, or a result that is not null.
 *
 * <p>To refuse, throw a {@link io.coordkit.txn.RefusedException}. After any other exception, the try is retried until
 * the deadline of its transaction. Every exception, checked or unchecked, causes a rollback.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Reflective
public @interface OnTry {}
