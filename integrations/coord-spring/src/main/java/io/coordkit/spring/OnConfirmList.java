package io.coordkit.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks the optional batch confirm method of a TCC {@link Participant}, which confirms many reservations in one
 * transaction. If several confirms are waiting at the same time, Coordkit calls this method once, instead of the
 * {@link OnConfirm} method for each. So both methods must have the same effect. If this one throws an exception, its
 * writes are rolled back, and the {@code OnConfirm} method runs for each reservation.
 *
 * <p>With JPA, the whole batch shares one session. In a loop over the single confirm, call {@code flush} and
 * {@code clear} after each reservation.
 *
 * <p>Its only parameter is a {@code List} of the requests. If you also need results or IDs, take an
 * {@code io.coordkit.txn.tcc.ConfirmList} instead. It returns nothing. See {@code docs/guides/transactions.md}.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Reflective
public @interface OnConfirmList {}
