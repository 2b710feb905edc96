package io.coordkit.txn.saga;

import io.coordkit.saga.spi.SagaCall;
import java.sql.Connection;

/**
 * The context in which an action or a compensation of a {@link GuardedSagaParticipant} runs. It gives access to the
 * database connection and the saga's call. Use it only until the action or compensation returns. Not thread-safe.
 */
public final class ParticipantContext {
    private final SagaCall call;
    private final Connection connection;

    ParticipantContext(SagaCall call, Connection connection) {
        this.call = call;
        this.connection = connection;
    }

    /** The ID that the application has given to the saga. */
    public String sagaId() {
        return call.sagaId();
    }

    /** The saga's call, with the names of the saga and of the step. */
    public SagaCall call() {
        return call;
    }

    /** The connection of the local transaction. It refuses to commit or roll back. */
    public Connection connection() {
        return connection;
    }
}
