package io.coordkit.saga;

import java.sql.Connection;

/** What the code of a step works with. Use it only on the step's thread, and not after the step has returned. */
public interface SagaContext {

    /** The id with which the saga was started. */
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

    /** The context of a call to an outside service. Its values are the same at each repeat, in every process. */
    interface Outside extends SagaContext {

        /**
         * The idempotency key of this call: a UUID of 36 characters in lower case. It differs by saga and step, and
         * between action and compensation. A later saga with the same id has other keys. So has the repeat of a call
         * that an operator has settled as having no effect.
         */
        String key();

        /** The {@link #key} of this step's action. By this key, a compensation names the action that it undoes. */
        String actionKey();
    }
}
