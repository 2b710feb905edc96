package io.coordkit.spring.internal.participant;

import io.coordkit.ConfigurationException;
import io.coordkit.spring.Participant;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * The endpoints of all beans with {@link Participant}. They exist before these beans do. So the coordinator can have
 * them, although a participant's bean may need the coordinator. Thread-safe.
 */
public final class ServedParticipants {
    /** Names are parts of properties and of URLs. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final Map<String, Declared> declared = new TreeMap<>();

    /** Creates no bean. */
    public ServedParticipants(ListableBeanFactory beans) {
        for (String bean : beans.getBeanNamesForAnnotation(Participant.class)) {
            if (!bean.startsWith("scopedTarget.")) { // its proxy is a bean too
                add(bean, Objects.requireNonNull(beans.findAnnotationOnBean(bean, Participant.class)));
            }
        }
    }

    private void add(String bean, Participant annotation) {
        String name = annotation.name();
        if (!NAME.matcher(name).matches()) {
            throw new ConfigurationException("@Participant of bean '" + bean + "' has the name '" + name
                    + "'. Use 1 to 64 ASCII letters, digits, hyphens and underscores");
        }
        Declared other = declared.put(name, new Declared(bean, annotation, new CompletableFuture<>()));
        if (other != null) {
            throw new ConfigurationException("The beans '" + other.bean() + "' and '" + bean
                    + "' are both the participant '" + name + "'. Give each @Participant a name of its own");
        }
    }

    /** The endpoints by the names of their participants. Closing an endpoint has no effect. */
    public Map<String, BranchEndpoint> byName() {
        return Collections.unmodifiableMap(declared);
    }

    Collection<Declared> all() {
        return declared.values();
    }

    /** One participant. Its calls wait for {@code opened}, which {@link ParticipantOpener} completes. */
    record Declared(String bean, Participant annotation, CompletableFuture<BranchEndpoint> opened)
            implements BranchEndpoint {

        @Override
        public CompletionStage<BranchReply> call(BranchCall call) {
            return whenOpen(endpoint -> endpoint.call(call));
        }

        @Override
        public CompletionStage<TryReply> tryForResult(BranchCall call) {
            return whenOpen(endpoint -> endpoint.tryForResult(call));
        }

        /** Returns the participant's own stage if possible, because cancelling that stage drops a waiting call. */
        private <T> CompletionStage<T> whenOpen(Function<BranchEndpoint, CompletionStage<T>> call) {
            return opened.isDone() && !opened.isCompletedExceptionally()
                    ? call.apply(opened.join())
                    : opened.thenCompose(call);
        }

        @Override
        public boolean mayBlock() {
            return false;
        }
    }
}
