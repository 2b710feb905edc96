/**
 * The Spring integration that the Spring Boot starters share. Applications use the annotation
 * {@link io.coordkit.spring.Locked}.
 *
 * <h2>Your code in a transaction of Coordkit</h2>
 *
 * <p>Steps, local work, {@code inbox.once} and {@code outbox.inTransaction} run in a new transaction of your manager.
 * All but steps can instead join a writing transaction that your thread already has.
 * {@code docs/reference/your-code.md} has the main rules. These are the rarer cases:
 *
 * <ul>
 *   <li>The writes of a {@code BEFORE_COMMIT} listener commit too. If it throws, even a {@code RefusedException}, that
 *       is an ordinary failure. A listener that runs after the commit runs at most once, and not if the process dies.
 *   <li>If your code runs a TCC transaction that aborts, nothing commits. To record the abort, call {@code run} before
 *       your code's transaction begins.
 *   <li>You may read through another {@code DataSource} bean, but must not call a stored procedure that writes. If your
 *       code changes a Hibernate entity that it has loaded there, nothing commits, because nothing would store it.
 *   <li>Joining the caller's read-write transaction on another database is rejected. Do not change that transaction's
 *       entities either, because Coordkit cannot detect it.
 *   <li>{@code @Async} on a step or a destination fails at startup.
 *   <li>Without a transaction manager for the pool, only JDBC access through that pool joins, and
 *       {@code @TransactionalEventListener} methods do not run.
 *   <li>With {@code JtaTransactionManager}, a {@code @Transactional} method that a step calls must be {@code readOnly},
 *       because others would commit separately. TCC, messages, sagas, {@code inbox.once} and
 *       {@code outbox.inTransaction} join that manager's writing transactions if Coordkit has the enlisting pool.
 *   <li>Inside {@code @DSTransactional}, {@code inbox.once} and {@code outbox.inTransaction} join that transaction. Let
 *       their exceptions propagate, so that it rolls back.
 * </ul>
 *
 * <h2>Retries with {@code @Retryable}</h2>
 *
 * <p>If the failed attempt has not written, the retry works as usual. A failed statement is no write, nor is an
 * unbatched one that matches no row; Hibernate's auto-flush is one. The first retry after a write logs a warning, and
 * reruns all your code. From then on, Coordkit flushes the session and sets a savepoint before that method, at most 100
 * times per transaction, which costs two round trips per call. A retry returns to the savepoint, so each attempt must
 * make all of its writes again. If the last attempt throws, its writes stay in the transaction.
 *
 * <p>A savepoint restores only the database. So Coordkit still reruns all your code, which may then never commit, if
 * the flush fails, or if the failed attempt:
 *
 * <ul>
 *   <li>changed, persisted or removed an entity, threw through a {@code @Transactional} method, or lost a deadlock on
 *       MySQL or MariaDB
 *   <li>wrote, and also loaded or locked an entity, used another kind of session such as that of MyBatis, registered a
 *       {@code TransactionSynchronization} (as an event does), or had unsent rows in a JDBC batch
 *   <li>wrote, and an aspect or a retry listener wrote or set a savepoint before the next attempt
 * </ul>
 *
 * <p>In these cases, the starter misses the retry or its writes, so both attempts can commit:
 *
 * <ul>
 *   <li>A retry loop or a {@code RetryTemplate} inside your method.
 *   <li>An event of a failed attempt that has not written.
 *   <li>In a method without a savepoint, an unflushed change to an entity that was loaded before the call.
 *   <li>A write inside a database function that a {@code SELECT} calls.
 *   <li>A JPA bulk or native update, if the manager keeps its own connection.
 *   <li>A retry in a branch of two-phase commit, with {@code Jta.dataSource}, or in a transaction of your own.
 * </ul>
 *
 * <h2>Entities of the caller</h2>
 *
 * <p>With open-in-view, the starter updates the request's copies of entities after local work:
 *
 * <ul>
 *   <li>After a commit, a copy that the work has updated, saved or merged is reloaded. Its embedded values and
 *       collections can be new objects. If {@code @SQLRestriction} now hides the row, the copy gets the written values.
 *   <li>A field that the work has changed without saving keeps its change, unless the row now has another value. Then
 *       the row wins, with a warning, because such a change often only mirrors an SQL statement, and storing it would
 *       undo other requests' writes.
 *   <li>A copy that the request had changed before {@code run} is not reloaded, and Coordkit warns. <b>Saving it can
 *       undo the local work.</b> A copy with unsaved changes keeps its old {@code @Version}, unless a changed field has
 *       exactly the row's value.
 *   <li>After an abort, an unknown outcome or a retry, the work's changes to the copy are discarded. After a deletion,
 *       a timeout or a failed reload, the copy is detached.
 * </ul>
 *
 * <p>The comparison of copy and row has limits:
 *
 * <ul>
 *   <li>Coordkit cannot tell who has changed the row. If another request has changed the same column, the unsaved
 *       change is lost too.
 *   <li>If the request has saved the entity, Coordkit compares the row with the saved values. It allows for a rounded
 *       {@code BigDecimal} or time, for {@code CHAR} padding, and with {@code @DynamicInsert} for any value in place of
 *       an inserted {@code null}. If the database changes a value in another way, as triggers and {@code FLOAT} columns
 *       do, call {@code refresh} before {@code run}.
 *   <li>Two changes that cancel out look like none. If the local work sells one item while another request returns one,
 *       the row has the loaded count again. The copy keeps its lower count, and the request's next flush stores it.
 *   <li>The elements of collections are not compared. If the local work inserts an element with SQL, do not add it to
 *       the copy's collection: the next flush would insert it again.
 * </ul>
 *
 * <p>After SQL or a bulk update, call {@code refresh} or {@code clear}. Inside {@code @Transactional} at
 * {@code REPEATABLE READ}, the request still reads its snapshot from before {@code run}. {@code inbox.once} and
 * {@code outbox.inTransaction} throw instead of retrying a deadlock if the request has loaded entities, because the
 * rollback detaches them.
 *
 * <h2>If the JPA manager keeps its own connection</h2>
 *
 * <p>Normally, Coordkit lends its connection to {@code JpaTransactionManager}, and checks every statement. The manager
 * borrows its own for {@code inbox.once} and {@code outbox.inTransaction} under open-in-view; if you customise how
 * sessions are opened, as with a tenant resolver, an {@code entityManagerInitializer}, JPA properties on the manager or
 * a subclass; and without Hibernate or a {@code LocalContainerEntityManagerFactoryBean}. Your writes still commit with
 * the record of the call, but they cannot use a reserved connection, and these limits apply:
 *
 * <ul>
 *   <li>Coordkit cannot reject a native query that commits, such as {@code TRUNCATE} on MySQL. If the step fails after
 *       that query, it is half done, and an operator must check it.
 *   <li>On MySQL and MariaDB, a deadlock or a native query that commits ends the transaction while your code continues.
 *       So let deadlock exceptions propagate, and avoid such queries. Coordkit notices the ended transaction only after
 *       your code has returned, if at all. If it does, local work or {@code outbox.inTransaction} fails without a
 *       retry.
 *   <li>A JPA statement times out after one minute. The only way to allow more is a {@code socketTimeout} in the pool's
 *       URL.
 *   <li>While a local step runs, it keeps the row of its saga locked. So {@code cancel} of that saga waits until the
 *       step ends. Do not call {@code cancel} while your transaction locks rows that the step needs, or your
 *       transaction and the step deadlock.
 * </ul>
 *
 * <h2>Your own beans</h2>
 *
 * <p>Components that you build on a {@code DataSource} bean join Spring's transactions, and use your {@code StepHook}
 * bean.
 *
 * <ul>
 *   <li>A {@code Sagas} or {@code Outbox} bean that you define does not discover your {@code Saga} and
 *       {@code Destination} beans. Register them yourself. Their steps and deliveries then begin at once, even while
 *       Spring is still starting.
 *   <li>A coordinator or gRPC service that you build does not discover {@code @Participant} beans. Inject
 *       {@code Participants}, and give your coordinator or service the endpoint of each participant, such as
 *       {@code participants.endpoint("stock")}.
 *   <li>If you build a coordinator, name its transaction log with {@code home("shop")}, and also set
 *       {@code coordkit.tcc.home=shop} or {@code coordkit.two-phase.home=shop}. Your {@code @Participant} beans find
 *       the log by that name, to ask whether a transaction has committed.
 *   <li>Spring stops the client of a {@code LettuceConnectionFactory} when the context is paused or closed. A
 *       {@code LockClient} that you have built on that client then fails. To avoid this, let the starter create the
 *       lock client, with {@code coordkit.locks.uri=app:redis}.
 * </ul>
 *
 * <h2>Startup and shutdown</h2>
 *
 * <ul>
 *   <li><b>At startup,</b> Coordkit begins to run steps and deliveries when all beans exist, before Spring calls your
 *       {@code ApplicationRunner}s. Coordinators and participants start even with lazy initialization, because they
 *       must complete unfinished transactions.
 *   <li><b>If you compile ahead of time with {@code process-aot},</b> set Coordkit's properties at build time too,
 *       because they decide which beans exist.
 *   <li><b>While the Spring context is paused,</b> as between tests, no steps or deliveries run. Locks, IDs and
 *       coordinators continue to work.
 *   <li><b>At shutdown,</b> Coordkit stops its steps and deliveries after the web server and the executors have
 *       stopped, and before any bean is destroyed. In {@code @PreDestroy}, you can still send a message, start a saga
 *       or run a transaction. But the follow-up work, such as delivering that message, is left to another process, or
 *       to this one after a restart.
 * </ul>
 *
 * <h2>Health and the actuator endpoint</h2>
 *
 * <p>If you disable Spring Boot's {@code db} indicator ({@code management.health.db.enabled=false} or
 * {@code management.health.defaults.enabled=false}), Coordkit assumes that you want to stay {@code UP} during an SQL
 * database outage. IDs and transaction logs then report that outage only in the details, unless you include
 * {@code coordkit} in a health group, such as readiness. Locks still report it as {@code DOWN}.
 *
 * <p>The JSON of the endpoint {@code coordkit} has these properties. If a store is down, an error message replaces its
 * list.
 *
 * <ul>
 *   <li>{@code locks} and {@code ids}: the names of locks and sequences
 *   <li>{@code unfinishedTransactions}: {@code gid}, {@code state}, {@code decided}, {@code needsAttention} and
 *       {@code note} of each
 *   <li>{@code sagas} and {@code messages}: the list {@code unfinished}, the total {@code needingAttention}, and
 *       {@code causes}. Each {@code cause} has its {@code count}, and the {@code example}, {@code since} and
 *       {@code lastError} of its oldest item.
 * </ul>
 */
@NullMarked
package io.coordkit.spring;

import org.jspecify.annotations.NullMarked;
