package io.coordkit.txn.core.internal.participant;

import io.coordkit.txn.Codec;
import io.coordkit.txn.internal.PayloadChecks;
import io.coordkit.txn.internal.StoredValues.Expected;
import io.coordkit.txn.internal.StrictReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the result that an operator gives for a call that took effect. Codecs read leniently, so that versions of an
 * application understand each other. A misspelt property would then become a refund of 0 cents.
 *
 * @param codec empty if the call has no result
 */
public record SettledResults(Optional<? extends Codec<?>> codec) {
    /** For a call that has no result, such as a compensation. */
    public static final SettledResults NONE = new SettledResults(Optional.empty());

    public Expected expected() {
        return new Expected(codec.map(SettledResults::format).orElse(""));
    }

    private static String format(Codec<?> codec) {
        return codec instanceof StrictReader strict ? strict.format() : "the bytes that the application's codec writes";
    }

    /**
     * Says why the result cannot be used, and what is expected. The text never quotes the result.
     *
     * @param result null if the operator has given none
     */
    public Optional<String> refusal(byte @Nullable [] result) {
        return refusal("The result", result);
    }

    /** As {@link #refusal(byte[])}, with another name for the value. */
    public Optional<String> refusal(String subject, byte @Nullable [] result) {
        if (codec.isEmpty()) {
            return Optional.empty(); // no code reads a needless result
        }
        Optional<String> fault = result == null
                ? Optional.of("The call needs a result, but none was given")
                : fault(codec.get(), result).map(why -> subject + " is refused. " + why);
        return fault.map(why -> why + ". Expected: " + expected().format());
    }

    /** Throws the {@link #refusal(byte[])} as an {@link IllegalArgumentException}. */
    public void require(byte @Nullable [] result) {
        Optional<String> refusal = refusal(result);
        if (refusal.isPresent()) {
            throw new IllegalArgumentException(refusal.get());
        }
    }

    private static <T> Optional<String> fault(Codec<T> codec, byte[] bytes) {
        try {
            if (codec instanceof StrictReader strict) {
                strict.requireStrict(bytes.clone());
                return Optional.empty();
            }
            T value = Objects.requireNonNull(PayloadChecks.readNew(codec, bytes.clone()));
            return isWrittenBack(codec, value, bytes)
                    ? Optional.empty()
                    : Optional.of("The codec would write the value differently, so a part is wrong or missing");
        } catch (IOException | RuntimeException e) { // the message of another codec may quote the data
            return Optional.of(
                    codec instanceof StrictReader && e instanceof IOException
                            ? String.valueOf(e.getMessage())
                            : "The codec cannot read it (" + e.getClass().getSimpleName() + ")");
        }
    }

    /** The format is unknown, so this compares the bytes, apart from their order and from white space. */
    private static <T> boolean isWrittenBack(Codec<T> codec, T value, byte[] given) {
        try {
            byte[] written = codec.write(value);
            // A codec that encrypts writes other bytes each time.
            return Arrays.equals(sorted(written), sorted(given)) || !Arrays.equals(written, codec.write(value));
        } catch (RuntimeException e) { // the caller of a remote participant never has to write its results
            return true;
        }
    }

    private static int[] sorted(byte[] bytes) {
        return IntStream.range(0, bytes.length)
                .map(index -> bytes[index])
                .filter(each -> " \t\r\n".indexOf(each) < 0)
                .sorted()
                .toArray();
    }
}
