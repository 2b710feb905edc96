package io.coordkit.saga;

import java.time.Duration;

/**
 * What an outside service guarantees about its idempotency keys, and for how long. This decides how a saga or a
 * participant of TCC transactions undoes a call whose outcome is unknown. For TCC, the action is the try, and the
 * compensation is the cancel. Immutable.
 *
 * <p>Every service must carry out the calls with one key at most once, even if they arrive at the same time. That is not
 * enough, because an action can arrive after its compensation. So the service must also give one of these guarantees.
 *
 * <p>Coordkit repeats a call only while the service remembers its key. After that, the call needs attention. A
 * repeat takes time to arrive, so subtract a margin from the time that the service promises.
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
     * The service gives each repeated action the answer of the first one, even if that was a refusal. After an abort
     * without an answer, Coordkit repeats the action until it gets one. It compensates only if the action has succeeded.
     *
     * @param memory how long after its first call the service remembers a key at least; 1 second or longer
     */
    public static KeyGuarantee repeatsAnswers(Duration memory) {
        return new KeyGuarantee(true, memory);
    }

    /**
     * The service can undo an action by its key, even before the action has arrived. It then refuses that key. Coordkit
     * compensates whenever the action may have begun, with or without a result.
     *
     * @param memory how long after its first call the service remembers a key at least; 1 second or longer
     */
    public static KeyGuarantee remembersCancels(Duration memory) {
        return new KeyGuarantee(false, memory);
    }

    /** True for {@link #repeatsAnswers}, false for {@link #remembersCancels}. */
    public boolean isAnswerRepeated() {
        return repeatsAnswers;
    }

    /** How long after its first call the service remembers a key at least. */
    public Duration memory() {
        return memory;
    }

    @Override
    public String toString() {
        return (repeatsAnswers ? "repeatsAnswers(" : "remembersCancels(") + memory + ")";
    }
}
