package io.coordkit.txn.saga;

import io.coordkit.saga.SagaContext;
import io.coordkit.saga.SagaStep;
import java.sql.Connection;

/** What the code of one step sees of its saga. Immutable. */
class StepScope implements SagaContext {
    final SagaRow row;
    private final StoredVersion stored;

    StepScope(StoredVersion stored) {
        this.row = stored.row();
        this.stored = stored;
    }

    @Override
    public String sagaId() {
        return row.id();
    }

    @Override
    public <R> R result(SagaStep<?, R> earlier) {
        return stored.result(earlier)
                .filter(result -> row.start.steps().indexOf(earlier.name()) < row.stepNo)
                .orElseThrow(() -> new IllegalArgumentException("Step '"
                        + row.current().name() + "' asks for the result of '"
                        + earlier.name() + "', which is no earlier step with a result"
                        + (row.stepNo > row.done ? ". Its signal may have come before that step was done" : "")));
    }

    /** The scope of a local step. */
    static final class InTransaction extends StepScope implements SagaContext.Local {
        private final Connection connection;

        InTransaction(StoredVersion stored, Connection connection) {
            super(stored);
            this.connection = connection;
        }

        @Override
        public Connection connection() {
            return connection;
        }
    }

    /** The scope of an external call. */
    static final class WithKey extends StepScope implements SagaContext.Outside {
        private final boolean isCompensation;

        WithKey(StoredVersion stored, boolean isCompensation) {
            super(stored);
            this.isCompensation = isCompensation;
        }

        @Override
        public String key() {
            return CallKeys.external(row, isCompensation);
        }

        @Override
        public String actionKey() {
            return CallKeys.external(row, false);
        }
    }
}
