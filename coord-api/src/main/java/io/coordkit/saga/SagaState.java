package io.coordkit.saga;

import java.util.List;

/** The state of a saga. Compare it with the constants of this class. Later versions may add states. */
public final class SagaState {
    /** The saga is running its steps, and has not aborted. */
    public static final SagaState RUNNING = new SagaState("RUNNING", false);

    /** The saga has aborted, and its steps are being undone. */
    public static final SagaState COMPENSATING = new SagaState("COMPENSATING", false);

    /** All steps are done. */
    public static final SagaState COMPLETED = new SagaState("COMPLETED", true);

    /** The saga has aborted, and all its steps are undone. */
    public static final SagaState COMPENSATED = new SagaState("COMPENSATED", true);

    /** An operator has ended the saga. Some of its steps may be done, and are not compensated. */
    public static final SagaState ABANDONED = new SagaState("ABANDONED", true);

    private final String name;
    private final boolean isFinished;

    private SagaState(String name, boolean isFinished) {
        this.name = name;
        this.isFinished = isFinished;
    }

    /** Returns all states. */
    public static List<SagaState> values() {
        return List.of(RUNNING, COMPENSATING, COMPLETED, COMPENSATED, ABANDONED);
    }

    /** The name of the constant. */
    public String name() {
        return name;
    }

    /** Whether a saga stays in this state for good. */
    public boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return name;
    }
}
