package io.coordkit.txn.saga;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.saga.Saga;
import io.coordkit.txn.Payload;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/**
 * A saga definition that this process has registered, with what the engine derives from it.
 *
 * @param key a hash of name, version and steps, stored in the column {@code plan}. A process runs only sagas whose key
 *     it has registered. So it leaves a saga alone if its steps were changed without a new version
 * @param pools the pool of each step
 */
record RegisteredDefinition<I>(Saga<I> saga, String key, StepList steps, List<StepPool> pools) {

    static String keyOf(Saga<?> saga, StepList steps) {
        return hash(saga.name() + " " + saga.version() + " " + steps.text(StepNotes.NONE))
                .substring(0, 16);
    }

    /**
     * Inverts all bits of a key; inverting twice gives the original. A saga is stored under the inverted key while an
     * operator's action changes its calls, for example by giving a step a new idempotency key. That change is in the
     * {@link StepNotes}. Release 8 stores and claims such sagas under the same key.
     */
    static String invertedKey(String key) {
        return HexFormat.of().toHexDigits(~HexFormat.fromHexDigitsToLong(key));
    }

    static String hash(String text) {
        return Payload.of(text.getBytes(StandardCharsets.US_ASCII)).sha256();
    }

    /** Returns the row of a new saga, without an owner. */
    SagaRow newRow(String id, byte[] input) {
        return new SagaRow(
                new SagaRow.Start(
                        id,
                        UUID.randomUUID().toString().replace("-", ""),
                        saga.name(),
                        saga.version(),
                        key,
                        steps,
                        LogContext.currentTrace(),
                        0,
                        saga.deadline().map(Duration::toMillis).orElse(SagaRow.NEVER)),
                new SagaRow.Clock(0, System.nanoTime()),
                input);
    }
}
