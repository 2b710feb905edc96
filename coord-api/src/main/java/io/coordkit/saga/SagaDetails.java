package io.coordkit.saga;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The details of one saga, for operators. They do not include the saga's input or the results of its steps. Times come
 * from the database's clock. Immutable.
 */
public interface SagaDetails extends SagaStatus {

    /**
     * Identifies the state that these details show. Pass it to the methods of {@link SagaAdmin}, which do nothing if
     * the saga has changed in the meantime.
     *
     * <p>The revision changes when the saga gets another state, moves to another step or accepts a signal. It also
     * changes each time that the saga begins or ceases to need attention. Further attempts of a step do not change it.
     */
    String revision();

    /** When the saga was started. */
    Instant started();

    /** The time from the start until these details were read. */
    Duration age();

    /** When the saga finished; empty if it is open. */
    Optional<Instant> finished();

    /** The deadline; empty if there is none. */
    Optional<Instant> deadline();

    /** Since when the saga needs attention; empty if it needs none. */
    Optional<Instant> attentionSince();

    /**
     * Whether the saga can still be cancelled. This is so if it has neither aborted nor finished, and has not reached a
     * step that cannot be undone.
     */
    boolean isCancellable();

    /**
     * Whether an operator can simply call {@link SagaAdmin#retry}. False if a retry cannot help, or could do the work
     * twice. For example, a payment provider may have forgotten the idempotency key of a charge. The operator must then
     * find out whether the call took effect, and resolve it.
     */
    boolean isRetrySafe();

    /**
     * The call at which the saga has stopped; empty unless the saga needs attention. An operator can resolve this call,
     * which means to tell Coordkit whether it took effect.
     */
    default Optional<Call> stoppedCall() {
        return Optional.empty();
    }

    /**
     * What the current step waits for; empty if it waits for nothing, or if its signal has come. The value is also
     * present if the saga needs attention because its signal is overdue or has an unreadable value.
     */
    default Optional<Wait> waitsFor() {
        return Optional.empty();
    }

    /** All steps, in order. */
    List<Step> steps();

    /** How often the current action or compensation has failed in a row. */
    int attempts();

    /** The last failure of the current action or compensation, or why the saga needs attention. May be empty. */
    String lastError();

    /** When the saga continues; empty if it is running now, needs attention or has finished. */
    Optional<Instant> nextAttempt();

    /** The process that is running the saga now; empty if there is none. */
    String owner();

    /** The ID of the trace in which the saga was started; empty if there was none. */
    String traceId();

    /** The last 20 changes by operators, oldest first. */
    List<Change> changes();

    /**
     * A call that an operator must check. Usually this is the action or the compensation of the current step. It can
     * also be a late call: one that succeeded after an operator had already resolved it. {@link SagaDetails#lastError}
     * then says which call that was.
     */
    interface Call {
        /**
         * Whether this call is the compensation of the current step. It can be false even if the saga has aborted. For
         * example, a charge got no answer before the abort. The operator must then resolve the charge itself, so that
         * the saga knows whether to refund it.
         */
        boolean isCompensation();

        /**
         * The idempotency key, by which an operator can look the call up at the external service. Empty if the current
         * step calls no external service, or if this call succeeded after it had been resolved.
         */
        String key();

        /**
         * Whether {@link SagaAdmin} can settle this call with the given value of {@code tookEffect}. These cases are
         * restricted:
         *
         * <ul>
         *   <li>A call has succeeded after an operator had resolved it. Undo any unwanted effect manually. Only false
         *       is accepted.
         *   <li>A call goes to a remote participant. Usually only true is accepted, because only the participant can
         *       ensure that a call never takes effect. False is also accepted if the participant has reported that its
         *       action may be partly done.
         *   <li>A signal has a value that the step cannot read. Only false is accepted, and discards the value.
         *   <li>The step only sleeps or waits for a signal. It has no call, so neither value is accepted.
         * </ul>
         */
        boolean canSettle(boolean tookEffect);
    }

    /** The wait of a signal step or of a sleep. {@link SagaStatus#step} is the name of the signal or the sleep. */
    interface Wait {
        /** True for a signal, which {@link SagaAdmin#signal} can send now. False for a sleep. */
        boolean isForSignal();

        /**
         * The time of the timeout, or the end of the sleep. The saga's deadline may come first. Empty if the signal has
         * come, but with a value that the step cannot read.
         */
        Optional<Instant> until();
    }

    /** One step of a saga. */
    interface Step {
        /** The step's name. */
        String name();

        /**
         * The kind of step, as described in {@link SagaStep}: {@code local}, {@code remote}, {@code outside},
         * {@code signal} or {@code sleep}.
         */
        String kind();

        /** The name of the method of {@link Saga} that added the step: {@code step}, {@code pivot} or {@code then}. */
        String role();

        /** The name of a remote step's participant; empty for other steps. */
        String participant();

        /**
         * The progress of this step. Usually it is {@code pending}, {@code running}, {@code done}, {@code compensating}
         * or {@code compensated}. The other values are:
         *
         * <ul>
         *   <li>{@code no effect}: the saga aborted before the step was done, and nothing of the step remains.
         *   <li>{@code unknown}: an operator abandoned the saga during this step.
         *   <li>{@code waiting}: the step sleeps, or waits for its signal.
         *   <li>{@code signalled}: the saga has accepted the step's signal, but has not yet used or compensated it.
         * </ul>
         */
        String state();
    }

    /** What an operator has done. */
    interface Change {
        /** When the change was made. */
        Instant time();

        /**
         * What the operator did: {@code retry}, {@code stop}, {@code took-effect}, {@code no-effect}, {@code signal},
         * {@code cancel} or {@code abandon}. Coordkit itself records {@code late-success} if a call succeeds after an
         * operator has resolved it.
         */
        String action();

        /** The operator. */
        String who();

        /** The operator's reason. */
        String why();
    }
}
