package io.coordkit.saga;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What an operator sees of a saga. It has neither input nor results. Times are by the database's clock. Immutable. */
public interface SagaDetails extends SagaStatus {

    /**
     * Identifies the state that these details show, for the changes of {@link SagaAdmin}. It changes with the state, the
     * step, each accepted signal and the need for attention. Each stop for attention has another one. Further attempts of a step do not change
     * it.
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

    /** Whether the saga goes forward, and has not reached a step that cannot be undone. */
    boolean isCancellable();

    /** False if a retry could repeat an effect or cannot help, so that an operator must check and settle the call. */
    boolean isRetrySafe();

    /** The call that an operator can settle; empty unless the saga needs attention. */
    default Optional<Call> stoppedCall() {
        return Optional.empty();
    }

    /**
     * What the current step waits for; empty if it waits for nothing, or if its signal has come. A saga that needs
     * attention can also wait: its signal is overdue, or has an unreadable value.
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

    /** The id of the trace in which the saga was started; empty if there was none. */
    String traceId();

    /** The last 20 changes by operators, oldest first. */
    List<Change> changes();

    /** A call of the current step. Or a call that has succeeded after its settling, which {@link #lastError} names. */
    interface Call {
        /** True for the current step's compensation. An aborted saga may still need the outcome of the action. */
        boolean isCompensation();

        /** The idempotency key, if the call belongs to the current step and goes to an outside service; or empty. */
        String key();

        /**
         * Whether this outcome is accepted. A late call can only be settled as having no effect. For a remote call,
         * that outcome is left to the participant's guard, unless the guard is in doubt about an action.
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

        /** {@code local}, {@code remote}, {@code outside}, {@code signal} or {@code sleep}. */
        String kind();

        /** {@code step}, {@code pivot} or {@code then}, as the method of {@link Saga} that added the step. */
        String role();

        /** The name of a remote step's participant; empty for other steps. */
        String participant();

        /**
         * {@code pending}, {@code running}, {@code done}, {@code compensating} or {@code compensated}. It is
         * {@code no effect} if the saga aborted before the step was done, and nothing of the step remains. It is
         * {@code unknown} if the saga was abandoned in this step. A signal step or a sleep can be {@code waiting}. A
         * signal step is {@code signalled} if the saga has accepted the signal, and has neither used nor compensated it.
         */
        String state();
    }

    /** What an operator has done. */
    interface Change {
        /** When the change was made. */
        Instant time();

        /**
         * {@code retry}, {@code stop}, {@code took-effect}, {@code no-effect}, {@code signal}, {@code cancel} or {@code abandon}.
         * Coordkit adds {@code late-success} if a settled call succeeds.
         */
        String action();

        /** The operator. */
        String who();

        /** The operator's reason. */
        String why();
    }
}
