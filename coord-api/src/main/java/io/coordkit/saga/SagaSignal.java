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
 * <h2>At and after the pivot</h2>
 *
 * <p>If the signal step was added with {@code pivot} or {@code then}, {@code cancel} and the deadline do not end its
 * wait. At its timeout, a pivot aborts the saga. After the pivot, the saga needs attention instead, and a late signal
 * still resumes it. Such a step needs no compensation. But nothing would undo an early signal if an earlier step
 * refused, so {@code signal} returns {@code TOO_EARLY} until the saga has reached the step, or passed its pivot.
 *
 * <h2>Invalid, late and duplicate signals</h2>
 *
 * <ul>
 *   <li>{@code signal} throws an {@code IllegalArgumentException} if the saga has no step for the signal, the value is
 *       too large, or its identity is null or blank. Roll your transaction back.
 *   <li>A timeout takes effect only when a running process notices it. If all processes were down, the saga may still
 *       accept a late signal.
 *   <li>Without an identity, the whole value is compared, so it must not contain a delivery timestamp.
 *   <li>{@code signal} throws an {@code IllegalStateException} if it cannot tell whether a signal is a duplicate,
 *       because a wrong answer could cause a wrong refund. That happens if an operator entered the first value with
 *       another identity, if its identity is unreadable, or if, without an identity, it has other properties. An
 *       operator must then compare the two values.
 * </ul>
 *
 * <h2>Deploys</h2>
 *
 * <p>If two versions of a saga wait for different signals, choose the signal by {@code status().version()}. A separate
 * service that only sends signals also deletes finished sagas, so give it the same {@code coordkit.sagas.retention}.
 *
 * <p>A sender that has the saga's definition rejects a value that does not match the step's class. Otherwise a JSON
 * value is checked only when the step reads it. The saga then needs attention if a property has an unreadable type, or
 * if a primitive property is missing beside an extra value of the same JSON type, which suggests a renaming. Resend the
 * signal, or add a {@code @JsonAlias} and retry. <b>Any other missing or renamed property is silently read as null, 0
 * or false.</b>
 *
 * <h2>Isolation levels</h2>
 *
 * <p>If you call {@code signal} or {@code cancel} in a transaction with an isolation level above
 * {@code READ COMMITTED}, the database may report a serialization failure. If so, retry the transaction. On MySQL and
 * MariaDB, both calls can start your transaction's snapshot, so take your row locks first.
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
