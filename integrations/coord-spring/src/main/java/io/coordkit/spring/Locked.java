package io.coordkit.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A Spring annotation that runs a method under a distributed lock.
 *
 * <pre>
 * {@literal @}Locked("sku:#{#sku}")
 * {@literal @}Transactional
 * public void sell(String sku) { ... }
 *
 * {@literal @}Locked("sku:#{#skus}")
 * {@literal @}Transactional
 * public void checkout(List&lt;String&gt; skus) { ... }
 *
 * {@literal @}Scheduled(cron = "0 0 3 * * *")
 * {@literal @}Locked("nightly-report")
 * public void report() { ... }
 * </pre>
 *
 * <p>The lock is acquired after the access checks of Spring Security. It encloses the transaction, caches and retries
 * of the method. So it is released only after the commit. If the caller already has a transaction, the lock is released
 * when that transaction has ended.
 *
 * <p>If the lock is lost while the method runs, the thread is interrupted, and the caller gets a
 * {@link io.coordkit.lock.LockLostException}. Transactions are rolled back if the loss is known before their commit.
 * Once the method's own transaction commits, the caller gets the result. The lock can also be lost during a commit.
 * Only a {@linkplain io.coordkit.sql.SqlFence fence} protects the data then. If the thread is interrupted while it
 * waits for the lock, it stays interrupted, and the caller gets a {@link io.coordkit.lock.LockTimeoutException}.
 *
 * <p>A method that returns a {@code CompletableFuture}, a {@code CompletionStage}, a {@code Mono} or a {@code Flux}
 * holds the lock until its work has ended. So does a {@code suspend} function. The caller's thread does not wait for
 * the lock. So such a method starts on a thread of the lock client, without the caller's transaction. See
 * {@code docs/guides/spring-locks.md}.
 *
 * <p>If a method has a parameter of type {@link io.coordkit.lock.Hold}, callers pass {@code null}, and the method gets
 * the hold of the lock, for example for its fencing token. A thread that already holds the lock through this annotation
 * re-enters it.
 *
 * <p>The lock is only acquired for calls through the Spring proxy, as with {@code @Transactional}. Self-invocation (a
 * call on {@code this}) bypasses the proxy. Private, final and static methods cannot be locked, nor can the methods
 * that initialize or destroy a bean. The application fails at startup if one of them has this annotation. A lazy bean
 * fails when it is created.
 *
 * <p>This annotation can be a meta-annotation on your own method annotations, which may use {@code @AliasFor}. Its
 * string attributes may contain property placeholders, as in <code>${report.time}</code>. A method can have only one
 * such annotation.
 *
 * <h2>Asynchronous methods</h2>
 *
 * <ul>
 *   <li>If the lock stays busy, the future, the publisher or the coroutine fails. If the caller cancels while it waits
 *       for the lock, the method does not run.
 *   <li>A locked method may call an inner method that needs the same lock. If the outer method returns a future, the
 *       inner one re-enters the lock only if it is called before the outer one returns. With a publisher, the inner
 *       method must be part of the same subscription. With a coroutine, it must be a {@code suspend} function that the
 *       coroutine calls. A method that re-enters the lock starts on its caller's thread.
 *   <li>Access checks on the method run before the thread changes. For futures, beans of type {@code TaskDecorator}
 *       propagate context to the method. For example, {@code DelegatingSecurityContextRunnable::new} propagates the
 *       security context. The contexts of Reactor and of a coroutine reach the method unchanged.
 *   <li>With {@code @Async}, the executor's thread waits for the lock and runs the method. The lock is held until the
 *       returned future has completed. Only such a method may return a plain {@code Future}.
 *   <li>A {@code suspend} function starts on the dispatcher of its caller. If it can be skipped, it must return
 *       {@code Unit}, {@code Boolean} or a nullable type.
 * </ul>
 *
 * <p>A future is locked at each call; if the caller cancels or the lock is lost, its work continues, so stop it with
 * {@code Hold.onLost}. A publisher or {@code Flow} is locked at each subscription, and is cancelled in both cases;
 * blocking code inside it can outlast the lock. A {@code suspend} function is cancelled too, and keeps the lock until
 * it ends. Kotlin needs {@code kotlinx-coroutines-reactor}. After a loss, the caller gets the {@code LockLostException}
 * only when the work has completed or been cancelled. With the declared return type {@code Object}, the lock is
 * released when the method returns.
 *
 * <p>The thread that completes the result waits up to 1 s for the release, so callbacks such as {@code thenApply} find
 * the lock free, and see that thread's thread-local values. It does not wait if
 * it is an event loop (any library's subclass of {@code Thread}), or while an earlier release is overdue. The callbacks
 * then usually run on a Coordkit thread. If the thread has an open transaction, it does not wait either, and a transaction
 * that may write keeps the lock until it ends.
 *
 * <p>With JDBC or JPA, {@code @Transactional} commits as soon as the method returns its future. If the caller has begun
 * a reactive transaction, the lock can be released before its commit, so lock the method that begins it.
 *
 * <h2>Commits without a check of the lock</h2>
 *
 * <p>In these cases, a transaction may commit although the caller gets a {@code LockLostException}:
 *
 * <ul>
 *   <li>The commit happens after the method has returned its future or publisher.
 *   <li>The transaction is reactive, or runs in a {@code suspend} function.
 *
 * </ul>
 *
 * <h2>With {@code @Scheduled}</h2>
 *
 * <p>These rules apply to calls by Spring's scheduler, but not to direct calls of the method:
 *
 * <ul>
 *   <li>The method runs once for each cron time, among all instances. For that, it takes a second lock, named
 *       {@code cron:LOCK:BEAN.METHOD:TIME}. That lock stays taken until a minute after the next cron time, and for at
 *       most a day. If it is taken, the call ends as if its own lock were busy. A run that fails is not repeated.
 *   <li>A call that is late beyond the next cron time counts for that one.
 *   <li>If the method also has a schedule without {@code cron}, a call that comes more than 100 ms before a cron time
 *       counts for that schedule, and takes no second lock.
 *   <li>With {@code mode = READ}, the method runs on every instance.
 *   <li>If the store rejects the lease of the second lock, as Redlock does above its {@code max-ttl}, the watchdog
 *       renews that lock. It then ends with the application. The first rejection is logged as a warning.
 *   <li>While the store is unreachable, the call retries, and keeps its thread. All jobs of the application context
 *       share one minute of retries for one outage. After that minute, and during the shutdown, calls do not retry.
 *       The outage is over when each job that failed has got an answer, or has not failed for ten minutes.
 * </ul>
 *
 * <h2>With a collection in the name</h2>
 *
 * <ul>
 *   <li>The method gets all locks or none. They are acquired in the order of their names, as by a
 *       {@link io.coordkit.lock.MultiLock}. Each has its own fencing token, so the method takes a
 *       {@link io.coordkit.lock.MultiHold} parameter in place of a {@code Hold}.
 *   <li>The call fails if two expressions return a collection. It also fails if an element is {@code null}, is itself a
 *       collection or a map, or does not override {@code toString}.
 *   <li>Duplicate elements are locked once. With an empty collection, the method runs without a lock, and
 *       {@code isHeld()} of its {@code MultiHold} returns {@code false}.
 *   <li>{@code maxWait} is the timeout for acquiring all locks together. The {@code atMost} lease counts from when the
 *       method has all locks. If the store does not acknowledge that within 750 ms, the method runs with the rest of
 *       the earlier leases, and Coordkit logs a warning. {@code atLeast} is rejected.
 *   <li>If one of the locks is lost, all count as lost.
 *   <li>Nested {@code @Locked} calls re-enter the locks that they share. As with a multi-lock, an inner call that
 *       acquires further locks can deadlock with another caller. The deadlock lasts until {@code maxWait} expires.
 * </ul>
 *
 * <h2>With {@code mode}</h2>
 *
 * <ul>
 *   <li>A {@code WRITE} method may call a {@code READ} method. The inner call re-enters the write lock.
 *   <li>A read lock cannot be upgraded: a {@code WRITE} method that is called from a {@code READ} method throws an
 *       {@code IllegalMonitorStateException} at once. The same happens if one transaction calls first a {@code READ}
 *       and then a {@code WRITE} method, because the read lock is held until that transaction ends. In both cases, put
 *       {@code mode = WRITE} on the outer method.
 *   <li>With {@code READ} or {@code WRITE}, {@code atMost} sets a lease, and {@code atLeast} is rejected at startup.
 *   <li>On a store without read-write locks, a {@code READ} or {@code WRITE} method throws a
 *       {@code ConfigurationException}.
 * </ul>
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Locked {

    /**
     * The name of the lock. Parts in <code>#{...}</code> are SpEL expressions, in which <code>#name</code> is a
     * parameter of the method, and <code>&#64;name</code> is a bean.
     *
     * <p>A call fails if an expression returns an object that does not override {@code toString}. The name would then
     * contain the object's hash code, so two objects for the same order could get different locks.
     *
     * <p>If an expression returns a collection, as in <code>sku:#{#skus}</code> or
     * <code>sku:#{#order.lines.![sku]}</code>, the method takes one lock for each element, and for a map one for each
     * key. The element takes the place of the expression, and so names the same lock as in a method that locks only
     * this element. For one lock on a composite key, write <code>#{#key.toString()}</code>. A call fails if the
     * elements would become one name in another way: through {@code +}, or inside an {@code Optional} or an
     * {@code Iterable} that is no collection.
     */
    String value();

    /**
     * Whether an array in the name gives one lock for each element, as a collection does. Without this, an array is
     * rejected. With it, a call fails if no expression returns an array, a collection or a map.
     */
    boolean each() default false;

    /**
     * Whether to take a mutex, or one side of a {@linkplain io.coordkit.lock.ReadWriteMutex read-write lock}. These are
     * different locks even if their names are equal, so use {@link Mode#WRITE} for the methods that must exclude
     * readers. The application fails at startup if its methods use both kinds under one name. Not every store has
     * read-write locks, and they cannot have {@link #atLeast}.
     *
     * <p>A writer may call a reader, which re-enters the write lock. If a reader calls a writer, that call throws an
     * {@link IllegalMonitorStateException}. So does a writer that follows a reader in one transaction of their caller,
     * because the read lock lasts until that transaction ends.
     */
    Mode mode() default Mode.MUTEX;

    /**
     * How long to wait for the lock, such as {@code 5s}. Zero means that the method does not wait. The default is 10
     * seconds, and zero for {@code @Scheduled} methods.
     */
    String maxWait() default "";

    /** What happens if the lock stays busy. By default, {@code @Scheduled} methods are skipped, and others fail. */
    IfBusy ifBusy() default IfBusy.DEFAULT;

    /**
     * The shortest time for which the lock stays taken, such as {@code 10s}, even if the method and the application end
     * earlier. Use this for a {@code fixedRate} or {@code fixedDelay} job, which each instance starts at its own times.
     * A {@code cron} job does not need it. Also set {@link #atMost}.
     */
    String atLeast() default "0s";

    /**
     * The longest time for which the lock is held, such as {@code 1h}; 100 ms to 1 day. The lock is lost after this
     * time, and is not renewed before. If the application dies, the lock stays taken until then. By default, there is
     * no limit: the lock is renewed until the method ends.
     */
    String atMost() default "";

    /** The kind of lock that a method takes. */
    enum Mode {
        /** The exclusive lock of {@link io.coordkit.lock.LockClient#mutex}. */
        MUTEX,
        /** The read lock, which readers share. It excludes only {@link #WRITE}. */
        READ,
        /** The write lock, which excludes {@link #READ} and other writers. */
        WRITE
    }

    /** What happens if a lock stays busy. */
    enum IfBusy {
        /** {@link #SKIP} for {@code @Scheduled} methods, and {@link #FAIL} for others. */
        DEFAULT,
        /** The caller gets a {@link io.coordkit.lock.LockTimeoutException}. */
        FAIL,
        /**
         * The method does not run. The caller gets {@code null}, {@code false} or an empty {@code Optional}. A future
         * completes with {@code null}, and a {@code Mono} or {@code Flux} is empty.
         */
        SKIP
    }
}
