package io.coordkit;

/**
 * Runs around each step and each delivery, to set the tenant, the user or the MDC. Such code may run in another process,
 * hours after its caller has ended. So the hook takes these values from the request. Pass the hook to {@link
 * CoordkitSetup#hook}, or make it a bean.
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
 * <p>The hook begins before the step's connection is borrowed and its session opens. It ends after the commit. It runs
 * again for each repeat, so it should have no other effects. It may lead a data source to another schema, but not to
 * another database. Coordkit restores the MDC afterwards, and the hook removes all else that it has set. See {@code
 * docs/guides/tenants.md}. Must be thread-safe.
 */
@FunctionalInterface
public interface StepHook {
    /**
     * Prepares this thread, runs the work, and cleans up. If the hook does not run the work, the call fails and is
     * repeated. A hook cannot refuse a call, or change its outcome.
     *
     * @param work run it once, on this thread, before you return; otherwise it throws an {@link IllegalStateException}.
     *     It does not throw the step's exception, which Coordkit handles after the hook
     * @throws Exception before the work, this fails the call. After the work, it is only logged
     */
    void around(Call call, Runnable work) throws Exception;

    /** One call of a step or a destination. Only Coordkit implements this interface. */
    interface Call {
        /** The name of the participant, the saga or the destination. */
        String name();

        /** The id of the transaction, the saga or the message. */
        String id();

        /**
         * The participant's request, the saga's input, or the {@link io.coordkit.outbox.Message}. The step gets its own
         * copy.
         */
        Object input();
    }
}
