package io.coordkit.saga;

import java.time.Duration;

/**
 * The idempotency guarantee of an external service, such as a payment provider. You send an idempotency key with each
 * call, so that the service can recognise a duplicate. Immutable.
 *
 * <p>Suppose that a charge times out, and the order is then aborted. Coordkit must undo the charge, but does not know
 * whether it took place. The guarantee tells Coordkit how to do this safely. In a saga, the charge is the action, and
 * the refund is its compensation. In a TCC transaction, they are the try and the cancel.
 *
 * <p>Every service must execute calls with the same key at most once, even if they arrive concurrently. That alone is
 * not enough, because a delayed charge could arrive after its refund. So the service must also give one of two
 * guarantees: {@link #repeatsAnswers} or {@link #remembersCancels}.
 *
 * <p>Coordkit retries a call only while the service remembers its key. After that, an operator must check the call. A
 * retry takes time to arrive, so subtract a margin from the key retention that the service promises.
 */
public final class KeyGuarantee {
    private static final Duration MIN_MEMORY = Duration.ofSeconds(1);

    private final boolean repeatsAnswers;
    private final Duration memory;

    private KeyGuarantee(boolean repeatsAnswers, Duration memory) {
        if (memory.compareTo(MIN_MEMORY) < 0) {
            throw new IllegalArgumentException("memory must be " + MIN_MEMORY + " or longer, was " + memory);
        }
        this.repeatsAnswers = repeatsAnswers;
        this.memory = memory;
    }

    /**
     * Declares that the service answers a duplicate action as it answered the first one, even if that was a refusal.
     * Suppose that a charge gets no answer, and the order is aborted. Coordkit then retries the charge with the same
     * key until the service answers. It runs the compensation only if the answer is a success.
     *
     * @param memory the minimum time for which the service remembers a key, counted from the first call with that key;
     *     1 second or longer
     */
    public static KeyGuarantee repeatsAnswers(Duration memory) {
        return new KeyGuarantee(true, memory);
    }

    /**
     * Declares that the service can undo an action by its key, even before the action has arrived. If the action
     * arrives later, the service refuses it. Suppose that a charge gets no answer, and the order is aborted. Coordkit
     * then runs the compensation without knowing the charge's result. It does so whenever the action may have begun.
     *
     * @param memory the minimum time for which the service remembers a key, counted from the first call with that key;
     *     1 second or longer
     */
    public static KeyGuarantee remembersCancels(Duration memory) {
        return new KeyGuarantee(false, memory);
    }

    /** True for {@link #repeatsAnswers}, false for {@link #remembersCancels}. */
    public boolean isAnswerRepeated() {
        return repeatsAnswers;
    }

    /** The minimum time for which the service remembers a key, counted from the first call with that key. */
    public Duration memory() {
        return memory;
    }

    @Override
    public String toString() {
        return (repeatsAnswers ? "repeatsAnswers(" : "remembersCancels(") + memory + ")";
    }
}
