package io.coordkit.txn.saga;

import io.coordkit.internal.logging.LogText;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Payload;
import io.coordkit.txn.PayloadReader;
import io.coordkit.txn.internal.PayloadChecks;
import io.coordkit.txn.internal.StoredValues.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The format of a saga's results: for each result the index of its step in one byte, its length, and its bytes. */
final class StepResults {
    /** Each step writes all results again, and databases limit the size of a statement. */
    private static final int MAX_BYTES = 4 * Payload.MAX_BYTES;

    private static final int HEADER = 1 + Integer.BYTES;

    private StepResults() {}

    static byte[] with(byte[] results, int step, byte[] result) {
        if (result.length > Payload.MAX_BYTES || results.length + result.length > MAX_BYTES) {
            throw new IllegalArgumentException("The result has " + result.length + " bytes. One result may take 1 MiB,"
                    + " and all results of a saga 4 MiB. Store the data elsewhere, and return its key");
        }
        return withSignal(results, step, result);
    }

    /** Has no limit, because the sender's limit is small, and an accepted signal must not be lost. */
    static byte[] withSignal(byte[] results, int step, byte[] result) {
        return ByteBuffer.allocate(results.length + HEADER + result.length)
                .put(results)
                .put((byte) step)
                .putInt(result.length)
                .put(result)
                .array();
    }

    /** Removes the result of a step, and those of later steps. */
    static byte[] before(byte[] results, int step) {
        int end = 0;
        while (end < results.length && results[end] != step) {
            end += HEADER + ByteBuffer.wrap(results).getInt(end + 1);
        }
        return Arrays.copyOf(results, end);
    }

    /** Returns the result of a step of the saga's own version; empty if the row has none. */
    static <R> Optional<R> read(SagaRow row, SagaStep<?, R> step) {
        return step.result()
                .flatMap(codec -> bytes(row, step)
                        .map(bytes -> decode(codec, bytes, "The result of step '" + step.name() + "'")));
    }

    /** Returns the stored bytes of the step with this name; empty if the row has none. */
    static Optional<byte[]> bytes(SagaRow row, SagaStep<?, ?> step) {
        return bytes(row, row.start.steps().indexOf(step.name()));
    }

    static boolean has(SagaRow row, int step) {
        return bytes(row, step).isPresent();
    }

    /** Returns the input, and the results and signals in the order of their steps. */
    static List<Value> values(SagaRow row) {
        List<Value> values = new ArrayList<>(List.of(new Value("input", Payload.of(row.input))));
        for (int step = 0; step < row.start.steps().size(); step++) {
            String name = row.start.steps().get(step).name();
            Optional<WaitSlot> signal = row.slot(step).filter(WaitSlot::isFilled);
            if (signal.isPresent()) {
                values.add(new Value("signal " + name, signal.get().value()));
            } else {
                bytes(row, step).ifPresent(result -> values.add(new Value("result of " + name, Payload.of(result))));
            }
        }
        return List.copyOf(values);
    }

    private static Optional<byte[]> bytes(SagaRow row, int wanted) {
        ByteBuffer results = ByteBuffer.wrap(row.results);
        while (results.hasRemaining()) {
            int index = results.get();
            int length = results.getInt();
            if (index == wanted) {
                byte[] bytes = new byte[length];
                results.get(bytes);
                return Optional.of(bytes);
            }
            results.position(results.position() + length);
        }
        return Optional.empty();
    }

    static <T> T decode(PayloadReader<T> codec, byte[] bytes, String what) {
        try {
            return codec.read(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(what + " cannot be read: " + LogText.brief(e), e);
        }
    }

    /** Returns the bytes of what an action has returned; null if its step has no result. */
    static <R> byte @Nullable [] encode(SagaStep<?, R> step, @Nullable R result) {
        if (step.result().isEmpty()) {
            return null;
        }
        if (result == null) {
            throw new IllegalArgumentException("The action returned null, but its step has a result");
        }
        return PayloadChecks.writeReadable(step.result().get(), result);
    }
}
