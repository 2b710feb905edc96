package io.coordkit.spring;

import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchEndpoint;
import org.springframework.core.ParameterizedTypeReference;

/**
 * A factory for the {@link ParticipantType} that you need to call a {@link Participant}. The participant may be in this
 * application or in another one. This Spring bean chooses the same codecs as the participant: {@code String} is text,
 * {@code byte[]} stays as it is, a protobuf message is protobuf, and every other type is JSON. Applications do not
 * implement this interface. Thread-safe.
 */
public interface Participants {

    /**
     * Describes a participant whose try returns a result.
     *
     * @throws io.coordkit.ConfigurationException if a type needs JSON, and the application has no Jackson
     */
    <Q, R> ParticipantType<Q, R> type(String name, Class<Q> request, Class<R> result);

    /** Describes a participant whose try returns nothing. */
    <Q> ParticipantType<Q, Void> type(String name, Class<Q> request);

    /** Describes a participant with generic types, such as {@code List<Line>}. The result may be {@code Void}. */
    <Q, R> ParticipantType<Q, R> type(
            String name, ParameterizedTypeReference<Q> request, ParameterizedTypeReference<R> result);

    /**
     * Returns the endpoint of a participant of this application, for a coordinator or a gRPC service that you build
     * yourself. Its calls wait until all beans are created. Closing it has no effect.
     *
     * @throws io.coordkit.ConfigurationException if no bean is a participant of that name
     */
    BranchEndpoint endpoint(String name);
}
