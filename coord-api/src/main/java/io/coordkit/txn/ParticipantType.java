package io.coordkit.txn;

import io.coordkit.txn.internal.TxnNames;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The contract between a caller and a participant: the participant's name, and the codecs of its request and its
 * result. Keep it in a constant that both sides share. Only the bytes are stored and sent, never the name of a class.
 * Immutable.
 *
 * <pre>{@code
 * static final ParticipantType<Charge, String> PAYMENTS =
 *         ParticipantType.of("payments", Codec.of(Charge::toByteArray, Charge::parseFrom), Codec.text());
 * }</pre>
 *
 * @param <Q> the type of the request
 * @param <R> the type of the try's result; {@code Void} if there is none
 */
public final class ParticipantType<Q, R> {
    private final String name;
    private final Codec<Q> request;
    private final @Nullable Codec<R> result;

    private ParticipantType(String name, Codec<Q> request, @Nullable Codec<R> result) {
        this.name = TxnNames.participant(name);
        this.request = request;
        this.result = result;
    }

    /**
     * Describes a participant whose try returns a result. Request and result can each have up to 1 MiB.
     *
     * @param name the name under which the coordinator knows the participant: 1 to 64 printable ASCII characters
     * @throws IllegalArgumentException if the name is malformed
     */
    public static <Q, R> ParticipantType<Q, R> of(String name, Codec<Q> request, Codec<R> result) {
        return new ParticipantType<>(name, request, result);
    }

    /** Describes a participant without a result. Otherwise the same as {@link #of(String, Codec, Codec)}. */
    public static <Q> ParticipantType<Q, Void> of(String name, Codec<Q> request) {
        return new ParticipantType<>(name, request, null);
    }

    /** The name under which the coordinator knows the participant. */
    public String name() {
        return name;
    }

    /** The codec of the request. */
    public Codec<Q> request() {
        return request;
    }

    /** The codec of the result; empty if the try returns none. */
    public Optional<Codec<R>> result() {
        return Optional.ofNullable(result);
    }

    @Override
    public String toString() {
        return "ParticipantType[" + name + "]";
    }
}
