package io.coordkit.saga;

import io.coordkit.observe.CoordEvent;
import java.time.Duration;
import java.util.List;

/**
 * An event in the life of a saga. Each event is reported at most once, and only in the process that caused it. Later
 * versions may add kinds of events.
 */
public interface SagaEvent extends CoordEvent {

    /** The saga, as it is at this event. */
    SagaStatus saga();

    /** A saga was stored. If that happened in the caller's transaction, it may still be rolled back. */
    interface Started extends SagaEvent {}

    /** An action or a compensation has answered or failed. It is reported on the thread that made the call. */
    interface StepCalled extends SagaEvent {
        /** The name of the step. */
        String step();

        /** True for a compensation, false for an action. */
        boolean isCompensation();

        /** The number of this attempt, from 1. */
        int attempt();

        /** How the call ended: {@code done}, {@code refused} or {@code failed}. */
        String outcome();

        /** How long the call took. */
        Duration took();
    }

    /**
     * The abort of a saga was stored. {@link SagaStatus#abortCause} tells why. A cancellation in the caller's transaction
     * is reported only if Coordkit sees the commit, as in Spring. It is then reported even after a rollback to a savepoint.
     */
    interface Aborted extends SagaEvent {}

    /** The end of a saga was stored. {@link SagaStatus#state} tells how it has ended. */
    interface Finished extends SagaEvent {
        /** The time from the saga's start to its end. */
        Duration sinceStart();
    }

    /** A saga cannot continue, and waits for an operator. */
    interface NeedsAttention extends SagaEvent {
        /** One line about the cause. */
        String error();
    }

    /** This process has taken over a saga from another process, which died or could not store the saga's progress. */
    interface TakenOver extends SagaEvent {}

    /**
     * The open sagas were counted. This event concerns no single saga, so it is no {@link SagaEvent}. Each process
     * counts once in ten poll intervals, and less often while very many sagas are open. The numbers cover all
     * processes, so do not add them up.
     */
    interface Counted extends CoordEvent {
        /** The numbers of open sagas for each name and version, as {@link SagaAdmin#versions} returns them. */
        List<SagaAdmin.Version> versions();
    }
}
