package io.coordkit.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.stereotype.Component;

/**
 * Marks a class as a Spring bean and a participant in TCC (Try-Confirm-Cancel) transactions. The class has three steps:
 * one method each with {@link OnTry}, {@link OnConfirm} and {@link OnCancel}. A method with {@link OnConfirmList} is
 * optional. The steps must be thread-safe.
 *
 * <p><b>Promised:</b> each step runs on a thread of the participant, in a new transaction of the application's
 * transaction manager. That transaction also records the call in Coordkit's guard table. So the step's writes to that
 * database are idempotent: they take effect at most once. After a deadlock or an optimistic locking failure, the whole
 * step is retried.
 *
 * <p><b>Not promised:</b> writes on other threads or to other databases may be duplicated. See
 * {@code docs/guides/spring-participants.md}, and the rules in {@code docs/reference/your-code.md}.
 *
 * <h2>Isolation, savepoints, locks and refusals</h2>
 *
 * <ul>
 *   <li><b>Isolation.</b> A step has the isolation level of the connection pool. If a step's method has
 *       {@code @Transactional(isolation = ...)}, the application fails at startup. On a method that the step calls,
 *       {@code isolation} has no effect.
 *   <li><b>Savepoints.</b> If a step rolls back to a savepoint, only the database rolls back. The JPA entities in
 *       memory keep their changes.
 *   <li><b>Locks.</b> A step with {@code @Locked} holds a database connection while it waits for the lock. If the code
 *       that calls {@code run} holds the same lock, the caller and the step deadlock.
 *   <li><b>Refusals.</b> Coordkit does not store a try's refusal. If the response "sold out" is lost and the
 *       coordinator retries, your method runs again, and may now succeed.
 * </ul>
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Component
public @interface Participant {

    /**
     * The name under which coordinators know the participant: 1 to 64 ASCII letters, digits, hyphens and underscores.
     * Reservations are stored under this name, so change it only when none is open.
     */
    String name();

    /** The name of the transaction manager's bean. By default, the only or primary one. */
    String transactionManager() default "";

    /**
     * The bean name of the data source that contains the guard table, in which Coordkit records the participant's
     * calls. By default, it is the data source of the transaction manager.
     */
    String dataSource() default "";
}
