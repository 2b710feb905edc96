package io.coordkit;

/**
 * An interceptor that runs around each step and each message delivery, to propagate the tenant, the user or the logging
 * context (MDC). A step may run in another process, hours after its caller has ended, so it cannot see the caller's
 * thread-local values. Put these values into the request, and let the hook set them from there. Pass the hook to
 * {@link CoordkitSetup#hook}, or make it a Spring bean.
 *
 * <pre>{@code
 * StepHook tenants = (call, work) -> {
 *     if (call.input() instanceof Order order) {
 *         TENANT.set(order.tenant());
 *     }
 *     work.run();
 *     TENANT.remove();
 * };
 * }</pre>
 *
 * <p>The hook begins before Coordkit borrows the step's connection, and before a Hibernate session opens. It ends after
 * the commit. So the hook may make your data source choose another schema, but never another database.
 *
 * <p>With a hook, a cancel costs one more short transaction, and so does a compensation at a saga's participant. That
 * transaction reads the stored request. If there is nothing to undo, the hook is not called.
 *
 * <p>The hook runs again when a step is retried, so it should have no other side effects. Coordkit restores the MDC
 * afterwards. The hook itself must remove all other values that it has set. See {@code docs/guides/tenants.md}. Must be
 * thread-safe.
 *
 * <h2>Code that runs without the tenant</h2>
 *
 * <ul>
 *   <li>The callbacks of a future that an {@code AsyncDestination} returns. The hook surrounds only the destination's
 *       {@code send}.
 *   <li>Local work that runs on a Coordkit thread instead of the caller's. An H2 database on disk causes this unless
 *       you wrap the pool, so test Hibernate's tenants with in-memory H2.
 *   <li>Coordkit's own statements. If your {@code DataSource} chooses the tenant's database by an
 *       {@code InheritableThreadLocal}, these statements go to the tenant that was set when you opened the
 *       {@code Coordkit} instance. So open one instance for each tenant, while that tenant is set.
 * </ul>
 *
 * <h2>In Quarkus</h2>
 *
 * <p>Quarkus asks your {@code TenantResolver} only while a request context is active, and a step has none. So make the
 * hook an {@code @ApplicationScoped} bean, and put {@code @ActivateRequestContext} on its method. There, set the tenant
 * in the {@code @RequestScoped} bean that your resolver reads.
 *
 * <p>If each tenant has a schema, Quarkus switches a connection's schema only when Hibernate uses it. So a connection
 * from the pool still has the schema of its last tenant:
 *
 * <ul>
 *   <li>Call {@code setSchema} before you use plain JDBC, even on {@code step.connection()} and in local work.
 *   <li>Set {@code coordkit.schema} to the schema for Coordkit's tables, such as {@code public}. Otherwise Coordkit may
 *       borrow a connection with a tenant's schema at startup, and create its tables there.
 * </ul>
 */
@FunctionalInterface
public interface StepHook {
    /**
     * Prepares this thread, runs the work, and cleans up. If the hook does not run the work, the call fails and is
     * retried. A hook cannot refuse a call, or change its outcome.
     *
     * @param work runs the step or the delivery. Call it exactly once, on this thread, before this method returns. Any
     *     other use throws an {@link IllegalStateException}. If the step fails, {@code work.run()} still returns
     *     normally, and Coordkit handles the failure after the hook
     * @throws Exception if the hook fails. If the work has not run yet, the call fails and is retried. If the work has
     *     run, the exception is only logged
     */
    void around(Call call, Runnable work) throws Exception;

    /** One call of a step or a destination. Only Coordkit implements this interface. */
    interface Call {
        /** The name of the participant, the saga or the destination. */
        String name();

        /** The ID of the transaction, the saga or the message. */
        String id();

        /**
         * The participant's request, the saga's input, or the {@link io.coordkit.outbox.Message}. The step gets a
         * separate copy, so it does not see changes that the hook makes to this object.
         */
        Object input();
    }
}
