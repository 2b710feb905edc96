package io.coordkit.saga;

import java.util.Optional;

/** A snapshot of the stored state of one saga. Immutable. */
public interface SagaStatus {

    /** The ID with which the saga was started. */
    String id();

    /** The name of the saga's definition. */
    String name();

    /** The version of the definition with which the saga was started. */
    int version();

    /** The saga's state. */
    SagaState state();

    /** The step whose action or compensation runs now or next; empty if the saga has finished. */
    Optional<String> step();

    /** Whether the saga cannot continue, and waits for an operator. See {@link SagaAdmin#retry}. */
    boolean needsAttention();

    /**
     * Why the saga has aborted: {@code refused}, {@code deadline}, {@code cancelled}, or {@code timeout} if a signal has
     * not come in time. An empty string if it has not aborted.
     */
    String abortCause();

    /** The reason of the refusal or the cancellation, for people. An empty string if the saga has not aborted. */
    String reason();

    /** The business code of the refusal that aborted the saga, such as {@code out-of-stock}; or an empty string. */
    String businessCode();
}
