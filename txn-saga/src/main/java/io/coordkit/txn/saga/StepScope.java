package io.coordkit.txn.saga;

import io.coordkit.saga.SagaContext;
import io.coordkit.saga.SagaStep;
import java.sql.Connection;
import java.util.HexFormat;
import java.util.UUID;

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
                .orElseThrow(() ->
                        new IllegalArgumentException("Step '" + row.current().name() + "' asks for the result of '"
                                + earlier.name() + "', which is no earlier step with a result"));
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

    /** The scope of an outside call. */
    static final class WithKey extends StepScope implements SagaContext.Outside {
        private final boolean isCompensation;

        WithKey(StoredVersion stored, boolean isCompensation) {
            super(stored);
            this.isCompensation = isCompensation;
        }

        @Override
        public String key() {
            return isCompensation ? key("COMPENSATE") : actionKey();
        }

        @Override
        public String actionKey() {
            return key("ACT");
        }

        /** Services remember these keys, so the way to compute them never changes. The UUID has version 8 (RFC 9562). */
        private String key(String operation) {
            String hash = SagaPlan.hash(row.start.run() + " " + row.current().name() + " " + operation);
            long high = HexFormat.fromHexDigitsToLong(hash, 0, 16);
            long low = HexFormat.fromHexDigitsToLong(hash, 16, 32);
            return new UUID((high & ~0xf000L) | 0x8000L, (low & (-1L >>> 2)) | Long.MIN_VALUE).toString();
        }
    }
}
