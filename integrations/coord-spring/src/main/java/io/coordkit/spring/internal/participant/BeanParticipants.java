package io.coordkit.spring.internal.participant;

import io.coordkit.ConfigurationException;
import io.coordkit.spring.Participants;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchEndpoint;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;

/** The application's {@link Participants}. Thread-safe. */
public record BeanParticipants(ServedParticipants served) implements Participants {

    @Override
    public <Q, R> ParticipantType<Q, R> type(String name, Class<Q> request, Class<R> result) {
        return DefaultCodecs.type(name, ResolvableType.forClass(request), ResolvableType.forClass(result));
    }

    @Override
    public <Q> ParticipantType<Q, Void> type(String name, Class<Q> request) {
        return type(name, request, Void.class);
    }

    @Override
    public <Q, R> ParticipantType<Q, R> type(
            String name, ParameterizedTypeReference<Q> request, ParameterizedTypeReference<R> result) {
        return DefaultCodecs.type(name, ResolvableType.forType(request), ResolvableType.forType(result));
    }

    @Override
    public BranchEndpoint endpoint(String name) {
        BranchEndpoint endpoint = served.byName().get(name);
        if (endpoint == null) {
            throw new ConfigurationException(
                    "No bean has @Participant with the name '" + name + "'. The participants of this application are "
                            + served.byName().keySet());
        }
        return endpoint;
    }
}
