package io.coordkit.saga;

import java.sql.Connection;

/**
 * Gives the code of a step the saga's ID and the results of earlier steps. Use it only on the step's thread, and not
 * after the step has returned.
 */
public interface SagaContext {

    /** The ID with which the saga was started. */
    String sagaId();

    /**
     * Returns the stored result of an earlier step.
     *
     * @throws IllegalArgumentException if that step has no result, or does not come before this one
     */
    <R> R result(SagaStep<?, R> earlier);

    /** The context of a local step. */
    interface Local extends SagaContext {

        /**
         * The connection to the database of the sagas. Its transaction also stores the saga's progress, so the
         * connection refuses to commit or roll back.
         */
        Connection connection();
    }

    /** The context of a call to an external service. Its values are the same at each retry, in every process. */
    interface Outside extends SagaContext {

        /**
         * The idempotency key of this call: a UUID of 36 characters in lower case. Send it to the service, so that the
         * service recognises a duplicate call.
         *
         * <p>Each action and each compensation of each saga has its own key, even if a saga's ID is used again later.
         * The key changes in one case: an operator has resolved the call as having no effect, and the saga then calls
         * again.
         */
        String key();

        /** The {@link #key} of this step's action. A compensation sends it to tell the service which action to undo. */
        String actionKey();
    }
}
