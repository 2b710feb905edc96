package io.coordkit.saga;

import io.coordkit.saga.internal.SagaNames;
import io.coordkit.txn.Codec;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The name and the type of a saga's signal, which is an external event such as a payment that a webhook reports. A saga
 * waits for it in a step of {@link SagaStep#signal}, and {@link Sagas#signal} sends it. The sender needs only this
 * object, and no definition of the saga. Immutable.
 *
 * <p>A step that is already running does not wait for the transaction that sends a signal. The exception is a {@code
 * SERIALIZABLE} transaction on MySQL or MariaDB, where the signal locks the rows that it reads.
 *
 * @param <V> the type of the signal's value
 */
public final class SagaSignal<V> {
    /** The greatest size of a value, as its codec writes it: 64 KiB. */
    public static final int MAX_BYTES = 64 * 1024;

    private final String name;
    private final Codec<V> codec;

    private final @Nullable Function<? super V, ?> identity;

    private SagaSignal(String name, Codec<V> codec, @Nullable Function<? super V, ?> identity) {
        this.name = SagaNames.name("The name of a signal", name);
        this.codec = Objects.requireNonNull(codec, "codec");
        this.identity = identity;
    }

    /**
     * Creates the description of a signal whose values have an identity, such as the ID of a payment. Keep it in a
     * constant that the saga and the sender share.
     *
     * <p>A value with the same identity as the accepted one is a duplicate, whatever else differs. The saga keeps the
     * first value.
     *
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens and underscores. It is also the name of the step
     * @param codec converts the value to bytes
     * @param identity returns one property of a value, for example {@code Payment::id}. It must be neither null nor
     *     blank, and is compared with {@code equals}. It is also applied to stored values, so never rename this
     *     property
     */
    public static <V> SagaSignal<V> named(String name, Codec<V> codec, Function<? super V, ?> identity) {
        return new SagaSignal<>(name, codec, Objects.requireNonNull(identity, "identity"));
    }

    /**
     * Creates the description of a signal whose whole value is its identity, such as a text with the ID of a payment.
     * Only an equal value is a duplicate. So if two deliveries of one event can differ, use
     * {@link #named(String, Codec, Function)}.
     *
     * @param name as for the signal with an identity
     * @param codec converts the value to bytes. Equal values must give equal bytes
     */
    public static <V> SagaSignal<V> named(String name, Codec<V> codec) {
        return new SagaSignal<>(name, codec, null);
    }

    /** The name of the signal, and of the step that waits for it. */
    public String name() {
        return name;
    }

    /** The codec of the value. */
    public Codec<V> codec() {
        return codec;
    }

    /** The function that returns the identity of a value; empty if the whole value is its identity. */
    public Optional<Function<? super V, ?>> identity() {
        return Optional.ofNullable(identity);
    }

    @Override
    public String toString() {
        return "SagaSignal[" + name + "]";
    }
}
