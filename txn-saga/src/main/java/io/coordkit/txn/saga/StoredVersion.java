package io.coordkit.txn.saga;

import io.coordkit.saga.SagaStep;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.txn.Codec;
import io.coordkit.txn.core.internal.participant.SettledResults;
import io.coordkit.txn.internal.ExactReader;
import io.coordkit.txn.internal.PayloadChecks;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and compares the bytes of a stored saga by the definition of its own version. After an upgrade, callers may
 * bring the steps and inputs of another version, whose codecs would read other values from the same bytes.
 *
 * @param registered the registered definitions, by their key
 */
record StoredVersion(SagaRow row, Map<String, RegisteredDefinition<?>> registered) {

    /** Returns the result of a step; empty if the row has none. Throws if the step could misread the result. */
    <R> Optional<R> result(SagaStep<?, R> step) {
        Optional<byte[]> bytes = StepResults.bytes(row, step);
        if (bytes.isPresent() && step.result().isPresent() && !mayRead(step, bytes.get())) {
            throw new IllegalStateException(started() + ", and the given step '" + step.name() + "' could misread its"
                    + " result. Add that version with saga(...) or as a Spring bean, and pass its step."
                    + " status().version() tells the version");
        }
        return StepResults.read(row, step);
    }

    /** Returns the check for a result of the current call; empty if that needs a definition which is not registered. */
    Optional<SettledResults> settledResults() {
        if (!new StuckCall(row).isAction()) {
            return Optional.of(SettledResults.NONE);
        }
        return Optional.ofNullable(registered.get(row.start.plan()))
                .map(own ->
                        new SettledResults(own.saga().steps().get(row.stepNo).result()));
    }

    /** Returns the codec of a step's result; empty if it has none, or if the saga's version is not registered. */
    Optional<Codec<?>> codecOf(int step) {
        return Optional.ofNullable(registered.get(row.start.plan()))
                .flatMap(own -> own.saga().steps().get(step).result());
    }

    /** Whether a codec reads equal values. An operator may have typed one with other spaces, or in another order. */
    static boolean isSameValue(Codec<?> codec, byte[] stored, byte[] other) {
        return Arrays.equals(stored, other) || holds(() -> isSame(codec, stored, codec.read(other.clone())));
    }

    /** False if the codec would add or drop a property. A codec without properties must write the same bytes again. */
    static boolean isFormatOf(Codec<?> codec, byte[] stored) {
        return holds(() ->
                codec instanceof ExactReader<?> exact ? exact.hasSameProperties(stored) : writesBack(codec, stored));
    }

    private <R> boolean mayRead(SagaStep<?, R> step, byte[] bytes) {
        Codec<R> given = step.result().orElseThrow();
        RegisteredDefinition<?> own = registered.get(row.start.plan());
        if (own != null) {
            return own.saga()
                    .steps()
                    .get(own.steps().indexOf(step.name()))
                    .result()
                    .filter(codec ->
                            codec.equals(given) || holds(() -> isSame(codec, bytes, given.read(bytes.clone()))))
                    .isPresent();
        }
        boolean isOfOtherVersion = registered.values().stream()
                .anyMatch(definition -> definition.saga().name().equals(row.name())
                        && definition.saga().steps().contains(step));
        // Without a definition, only the bytes can show another version. A participant writes them in its own way.
        return !isOfOtherVersion
                && (step.code() instanceof StepCode.Remote || holds(() -> mayHaveWritten(given, bytes)));
    }

    private static boolean mayHaveWritten(Codec<?> codec, byte[] bytes) throws IOException {
        if (codec instanceof ExactReader<?> exact) {
            var _ = exact.readExactly(bytes.clone());
            return exact.hasAllProperties(bytes);
        }
        return writesBack(codec, bytes);
    }

    /** A codec that writes other bytes each time, for example to encrypt them, may have written any bytes. */
    private static <R> boolean writesBack(Codec<R> codec, byte[] bytes) throws IOException {
        R value = PayloadChecks.readNew(codec, bytes.clone());
        byte[] again = codec.write(value);
        return Arrays.equals(again, bytes) || !Arrays.equals(again, codec.write(value));
    }

    /**
     * Throws an {@link IllegalArgumentException} unless a start repeats the start of the stored saga.
     *
     * @param wanted the row that the start would have stored for the input
     */
    void requireSameStart(SagaRow wanted, Object input) {
        boolean hasSameName = row.name().equals(wanted.name());
        boolean hasSameBytes = Arrays.equals(row.input, wanted.input);
        boolean hasSamePlan = row.start.plan().equals(wanted.start.plan());
        if (!hasSameName || (hasSamePlan && !hasSameBytes)) {
            throw new IllegalArgumentException(row + " was started with another "
                    + (hasSameName ? "input" : "definition") + ". Give each saga its own id");
        }
        RegisteredDefinition<?> own = registered.get(row.start.plan());
        boolean isSame = (own == null || hasSamePlan)
                ? hasSameBytes
                : holds(() -> isSameInput(own.saga().input(), input, wanted.input));
        if (!isSame) {
            throw new IllegalArgumentException(started()
                    + (own == null
                            ? ". Add that version with saga(...) or as a Spring bean, so that the inputs can be compared"
                            : ", for which this is another input")
                    + ". If this start is a repeat, get the saga by find(id). With a new id, it would run twice");
        }
    }

    /** Converts an input of another type to the stored version. The class of a list does not tell its type. */
    private boolean isSameInput(Codec<?> own, Object input, byte[] written) throws IOException {
        Class<?> type = input.getClass();
        if (own.read(row.input.clone()).getClass() == type && type.getTypeParameters().length == 0) {
            return isSame(own, row.input, input);
        }
        return holds(() -> isSame(own, row.input, input))
                || isSame(own, row.input, PayloadChecks.readNew(own, written));
    }

    /** Compares bytes unless they differ at each write, because {@code equals} may be missing or see only an ID. */
    @SuppressWarnings("unchecked") // The class is checked.
    private static <T> boolean isSame(Codec<T> own, byte[] stored, Object other) throws IOException {
        T value = own.read(stored.clone());
        boolean isEqual = value.equals(other);
        if (!isEqual && value.getClass() != other.getClass()) {
            return false;
        }
        byte[] bytes = own.write(value);
        byte[] others = own.write((T) other);
        return Arrays.equals(others, stored)
                || Arrays.equals(others, bytes)
                || (isEqual && !Arrays.equals(bytes, own.write(value)));
    }

    private interface Comparison {
        boolean run() throws IOException;
    }

    /** A codec may fail in any way on the bytes or the objects of another version. */
    private static boolean holds(Comparison comparison) {
        try {
            return comparison.run();
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    private String started() {
        return "Saga '" + row.id() + "' was started with version " + row.version() + " of '" + row.name() + "'";
    }
}
