package io.coordkit.txn.saga;

import io.coordkit.saga.SagaSignal;
import io.coordkit.txn.Codec;
import io.coordkit.txn.PayloadReader;
import io.coordkit.txn.internal.ExactReader;
import io.coordkit.txn.internal.PayloadChecks;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * The checked value of a signal, which can tell whether it repeats a stored value. A sender refunds a payment that is
 * different. So a value that may only be written differently must never count as different. Immutable.
 */
final class SignalValue<V> {
    private final SagaSignal<V> signal;
    final byte[] bytes;

    /** How a value relates to a stored one. */
    enum Match {
        SAME,
        DIFFERENT,
        UNKNOWN
    }

    /** Throws an {@link IllegalArgumentException} if the value cannot be stored or recognized again. */
    SignalValue(SagaSignal<V> signal, V value) {
        this.signal = signal;
        this.bytes = requireSize(PayloadChecks.writeReadable(signal.codec(), Objects.requireNonNull(value, "value")))
                .clone();
        if (signal.identity().isPresent() && compareIdentities(bytes) != Match.SAME) {
            throw new IllegalArgumentException("The value of the signal '" + signal.name() + "' has no usable identity."
                    + " The identity must be neither null nor blank, and have an equals method, as a String has");
        }
    }

    static byte[] requireSize(byte[] value) {
        if (value.length > SagaSignal.MAX_BYTES) {
            throw new IllegalArgumentException("The value of a signal may take 64 KiB, but has " + value.length
                    + " bytes. Store the data elsewhere, and send its key");
        }
        return value;
    }

    /** @param own the codec of the saga's own version; that of the sender if this process lacks that version */
    Match compare(Codec<?> own, byte[] stored) {
        Match byIdentity = compareIdentities(stored);
        if (byIdentity != Match.UNKNOWN) {
            return byIdentity;
        }
        if (StoredVersion.isSameValue(own, stored, bytes)) {
            return Match.SAME;
        }
        if (signal.identity().isPresent() || !StoredVersion.isFormatOf(own, stored)) {
            return Match.UNKNOWN;
        }
        try {
            return own instanceof ExactReader<?> exact && exact.isEquivalent(stored.clone(), bytes.clone())
                    ? Match.SAME
                    : Match.DIFFERENT;
        } catch (IOException | RuntimeException e) {
            return Match.UNKNOWN;
        }
    }

    private Match compareIdentities(byte[] stored) {
        Optional<Object> first = identityOf(stored);
        Optional<Object> second = identityOf(bytes);
        if (first.isEmpty() || second.isEmpty()) {
            return Match.UNKNOWN;
        }
        if (Objects.deepEquals(first.get(), second.get())) {
            return Match.SAME;
        }
        // A codec reads a number as 0 if the stored value has another name for it.
        return first.get() instanceof Number number && number.doubleValue() == 0 ? Match.UNKNOWN : Match.DIFFERENT;
    }

    /** Another version may have renamed any property except the identity. */
    private V read(byte[] value) throws IOException {
        PayloadReader<V> reader = signal.codec();
        return reader instanceof ExactReader<V> exact ? exact.readForComparison(value) : reader.read(value);
    }

    /** Both values come from their bytes, so that they have lost the same details, such as a time zone. */
    private Optional<Object> identityOf(byte[] value) {
        Function<? super V, ?> identity = signal.identity().orElse(null);
        try {
            return identity == null
                    ? Optional.empty()
                    : Optional.<Object>ofNullable(identity.apply(read(value.clone())))
                            .filter(id -> !(id instanceof String text && text.isBlank()));
        } catch (IOException | RuntimeException e) { // the value may have another format
            return Optional.empty();
        }
    }
}
