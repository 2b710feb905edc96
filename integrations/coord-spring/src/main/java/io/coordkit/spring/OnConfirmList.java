package io.coordkit.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a further method of a {@link Participant}, which uses many reservations in one transaction. It runs in place of
 * {@link OnConfirm} for confirms that wait at the same time, and must have the same effect. If it throws, each of these
 * confirms runs alone.
 *
 * <p>Its only parameter is a {@code List} of the requests. If you also need results or ids, take an
 * {@code io.coordkit.txn.tcc.ConfirmList} instead. It returns nothing. See {@code docs/guides/transactions.md}.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Reflective
public @interface OnConfirmList {}
