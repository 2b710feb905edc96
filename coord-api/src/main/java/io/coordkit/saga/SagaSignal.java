package io.coordkit.saga;

import io.coordkit.saga.internal.SagaNames;
import io.coordkit.txn.Codec;
import java.util.Objects;

/**
 * The name and the type of a signal, such as a payment that a webhook reports. A saga waits for it in a step of {@link
 * SagaStep#signal}, and {@link Sagas#signal} sends it. The sender needs only this object, and no definition of the saga.
 * Immutable.
 *
 * @param <V> the type of the signal's value
 */
public final class SagaSignal<V> {
    /** The greatest size of a value, as its codec writes it: 64 KiB. */
    public static final int MAX_BYTES = 64 * 1024;

    private final String name;
    private final Codec<V> codec;

    private SagaSignal(String name, Codec<V> codec) {
        this.name = SagaNames.name("The name of a signal", name);
        this.codec = Objects.requireNonNull(codec, "codec");
    }

    /**
     * Creates the description of a signal. Keep it in a constant that the saga and the sender share.
     *
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens and underscores. It is also the name of the step
     * @param codec converts the value to bytes. Equal values must give equal bytes, because a repeated signal is
     *     recognized by its value. So leave out what differs at each delivery, such as the time of arrival
     */
    public static <V> SagaSignal<V> named(String name, Codec<V> codec) {
        return new SagaSignal<>(name, codec);
    }

    /** The name of the signal, and of the step that waits for it. */
    public String name() {
        return name;
    }

    /** The codec of the value. */
    public Codec<V> codec() {
        return codec;
    }

    @Override
    public String toString() {
        return "SagaSignal[" + name + "]";
    }
}
