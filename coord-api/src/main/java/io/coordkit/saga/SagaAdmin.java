package io.coordkit.saga;

import java.util.List;
import java.util.Optional;

/**
 * The admin API for sagas, with which operators list, retry, cancel and end sagas, resolve their calls manually, and
 * send their signals. To resolve (settle) a call means to tell Coordkit whether the call took effect. This interface
 * also works in a process that has not registered the sagas' definitions. Give only operators access. Thread-safe.
 *
 * <p>A saga may continue while an operator looks at it. So each method that changes a saga uses optimistic locking: it
 * takes the {@link SagaDetails#revision} that the operator saw. If the saga has changed since or is no longer stored,
 * the method does nothing and returns false. Otherwise it stores the operator's name ({@code who}) and reason
 * ({@code why}) with the saga. Each has 1 to 300 characters.
 *
 * <p>All methods throw a {@link io.coordkit.BackendUnreachableException} if the database fails.
 *
 * <h2>Why a saga needs attention</h2>
 *
 * <p>Usually a call has failed {@code max-attempts} times, has crashed five processes, keeps getting "busy", or has
 * tried to leave its transaction. Remove the cause, and retry. The rarer causes need more care:
 *
 * <ul>
 *   <li><b>A result cannot be stored.</b> Repair its class or codec, and retry. A remote or external step has already
 *       taken effect, so you can also cancel the saga, or resolve the step with a valid result.
 *   <li><b>A step has refused after the pivot.</b> Remove the reason, and retry. If an external service keeps rejecting
 *       the idempotency key, or may have forgotten it, look the key up there, and resolve the call.
 *   <li><b>A stored procedure has committed inside a step.</b> Remove that commit. Complete or undo the step's writes,
 *       and resolve it. Always complete a remote compensation.
 *   <li><b>The participant has no guard row for an action that took effect.</b> Copy its rows of
 *       {@code coordkit_saga_guard} to its current database, and retry. Or undo the action manually, and mark the
 *       compensation as done. Never do both.
 *   <li><b>The saga must compensate a remote action that you did manually.</b> Undo it manually, and mark the
 *       compensation as done.
 *   <li><b>A call succeeded after you had resolved it.</b> Undo its effect; if you had marked the call as done, only if
 *       the effect now exists twice. Then dismiss the late call. Coordkit notices such a call only if its response
 *       arrives.
 *   <li><b>A signal has timed out after the pivot, or is unreadable.</b> Send it again. A retry waits with a new
 *       timeout. Discard a value only if the event never happened.
 * </ul>
 */
public interface SagaAdmin extends AutoCloseable {

    /**
     * Returns one page of sagas, the earliest start first.
     *
     * @throws IllegalArgumentException if the value of {@link SagaQuery#after(String)} is malformed
     */
    Page list(SagaQuery query);

    /** Returns the details of one saga; empty if it is not stored. */
    Optional<SagaDetails> show(String id);

    /**
     * Counts the open sagas of each name and version. The list is sorted by name, and then by version. Versions without
     * open sagas are left out.
     */
    List<Version> versions();

    /**
     * Retries the saga's current action or compensation now. Use this after you have removed the cause of its failures.
     * The saga no longer needs attention, and its attempts count from zero again.
     *
     * <p>Check {@link SagaDetails#isRetrySafe} first. For example, an external service may have forgotten the call's
     * idempotency key, or a local step may have committed a part of its writes. In these two cases, a retry declares
     * that the earlier call had no effect, so the work could be done twice. Find out what has happened, and resolve the
     * call manually instead.
     *
     * <p>If the saga needs attention because a signal has timed out, a retry starts the whole timeout again. A retry
     * never shortens a sleep or the wait for a signal.
     *
     * @throws IllegalStateException if the saga has finished. Also if a call has succeeded after an operator had
     *     resolved it; resolve that late call first
     */
    boolean retry(String id, String revision, String who, String why);

    /**
     * Stops retrying the saga's current call, so that an operator can check whether it took effect, and then resolve it
     * manually. The saga waits for the operator, even after its deadline. A local step that is running is rolled back.
     * A call to another service that has already begun may still take effect.
     *
     * @throws IllegalStateException if the saga has finished, or has no call to stop because it sleeps or waits for a
     *     signal
     */
    boolean stop(String id, String revision, String who, String why);

    /**
     * Tells Coordkit whether the {@link SagaDetails#stoppedCall} took effect, so that the saga can continue. For
     * example, a charge got no answer, and you have looked it up at the payment provider. Read the revision before you
     * look, so that any change in the meantime is noticed.
     *
     * <p>An aborted saga stays aborted. The original call may still be on its way. If it succeeds after you have
     * resolved it, the saga needs attention again.
     *
     * @param tookEffect true marks the call as done, so that it does not run again. Pass true if the call or you have
     *     done its work. That includes a compensation whose refund you have made manually. False runs the call again,
     *     with a new key, so pass it only if none of the call's work exists. In an aborted saga, an action never runs
     *     again: true compensates it, and false does not
     * @throws IllegalArgumentException if {@code tookEffect} is true for an action that has a result in the registered
     *     definition. Use the method with a {@code result} then
     * @throws IllegalStateException if the saga does not need attention, or {@link SagaDetails.Call#canSettle} is false
     */
    boolean settle(String id, String revision, boolean tookEffect, String who, String why);

    /**
     * Tells Coordkit that the stopped action took effect, and supplies its result. For example, a charge got no answer,
     * and you have found its receipt at the payment provider.
     *
     * <p>The result must match the step's format exactly, so a misspelt JSON property is rejected; see
     * {@code docs/reference/values.md}. This check needs the saga's definition. If this process has not registered it,
     * a process that runs the saga makes the check later. If the result is rejected then, the saga needs attention
     * again at the same step.
     *
     * @param result the result in the format that the step's codec writes; at most 1 MiB
     * @throws IllegalArgumentException if the result is too large or rejected, or the call is a compensation
     * @throws IllegalStateException if the saga does not need attention, or {@link SagaDetails.Call#canSettle} is false
     */
    boolean settle(String id, String revision, byte[] result, String who, String why);

    /**
     * Sends the signal that the saga {@link SagaDetails#waitsFor}, for example after a webhook was lost. If the signal
     * has already arrived with a value that the step cannot read, the new value replaces it. To discard the unreadable
     * value without a replacement, call {@code settle} with {@code tookEffect} set to false.
     *
     * <p>The value must match the signal's format exactly; see {@code docs/reference/values.md}. This check needs the
     * saga's definition. If this process has not registered it, a process that runs the saga makes the check later. If
     * the value is rejected then, the saga needs attention.
     *
     * @param value the value in the format that the signal's codec writes. The application may still send the same
     *     signal later. With the same identity, that counts as a duplicate. Otherwise the application gets an
     *     exception, because Coordkit cannot tell whether both mean the same event
     * @throws IllegalArgumentException if the value is rejected, or larger than {@link SagaSignal#MAX_BYTES}
     * @throws IllegalStateException unless the saga waits for a signal
     */
    boolean signal(String id, String revision, byte[] value, String who, String why);

    /**
     * Aborts the saga, so that its steps are compensated.
     *
     * @throws IllegalStateException unless the saga {@link SagaDetails#isCancellable}
     */
    boolean cancel(String id, String revision, String who, String why);

    /**
     * Ends the saga without compensating anything. Steps that are done stay done, and a call to another service that
     * has begun may still take effect. Signals that the saga has accepted are not compensated. New signals get
     * {@link SignalOutcome#TOO_LATE}. The operator must repair the data.
     *
     * @throws IllegalStateException if the saga has finished
     */
    boolean abandon(String id, String revision, String who, String why);

    /**
     * Closes the resources of an admin that was opened on its own, for example by a tool. Does nothing for the admin
     * from {@link Sagas#admin}.
     */
    @Override
    void close();

    /** One page of the sagas that {@link SagaAdmin#list} has found. */
    interface Page {
        /** The sagas of this page. */
        List<SagaDetails> sagas();

        /** The argument of {@link SagaQuery#after} for the next page; empty after the last page. */
        String next();
    }

    /** The open sagas of one version of a definition. */
    interface Version {
        /** The name of the definition. */
        String name();

        /** The version of the definition. */
        int version();

        /** The number of sagas that have not finished. */
        long open();

        /** The number of open sagas of this version that wait for an operator. */
        long needingAttention();

        /**
         * The number of open sagas of this version that no running process can continue. A process can continue a saga
         * only if it has registered a definition with the same name, version and steps.
         */
        long withoutProcess();
    }
}
