package io.coordkit.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks the cancel method of a TCC {@link Participant}, which releases a reservation. It runs only after the try has
 * succeeded, and is retried until it succeeds. Its parameters are those of {@link OnConfirm}. It returns nothing.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Reflective
public @interface OnCancel {}
