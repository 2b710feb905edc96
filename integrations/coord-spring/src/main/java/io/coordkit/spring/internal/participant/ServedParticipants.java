package io.coordkit.spring.internal.participant;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.StartingEndpoints;
import io.coordkit.spring.Participant;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.spi.BranchEndpoint;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;

/**
 * The endpoints of all beans that are participants. They exist before these beans do. So the coordinator can have
 * them, although a participant's bean may need the coordinator. Thread-safe.
 */
public final class ServedParticipants {
    /** Names are parts of properties and of URLs. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final Map<String, Declared> declared = new TreeMap<>();

    /**
     * Creates no bean.
     *
     * @param withSteps whether beans that are declared as {@link ParticipantSteps} are participants too
     */
    public ServedParticipants(ConfigurableListableBeanFactory beans, boolean withSteps) {
        for (String bean : beans.getBeanNamesForAnnotation(Participant.class)) {
            if (!bean.startsWith("scopedTarget.")) { // its proxy is a bean too
                Participant annotation = Objects.requireNonNull(beans.findAnnotationOnBean(bean, Participant.class));
                add(bean, annotation.name(), annotation);
            }
        }
        for (String bean : beans.getBeanNamesForType(ParticipantSteps.class, false, false)) {
            // A bean of a subtype, such as TccSteps, is for a participant that the application builds itself.
            if (withSteps && declaredType(beans, bean).toClass() == ParticipantSteps.class) {
                add(bean, bean, null);
            }
        }
    }

    static ResolvableType declaredType(ConfigurableListableBeanFactory beans, String bean) {
        return beans.containsBeanDefinition(bean)
                ? beans.getMergedBeanDefinition(bean).getResolvableType()
                : ResolvableType.NONE;
    }

    private void add(String bean, String name, @Nullable Participant annotation) {
        if (!NAME.matcher(name).matches()) {
            throw new ConfigurationException("The participant of bean '" + bean + "' has the name '" + name
                    + "'. Use 1 to 64 ASCII letters, digits, hyphens and underscores");
        }
        Declared other = declared.put(name, new Declared(bean, name, annotation, new CompletableFuture<>()));
        if (other != null) {
            throw new ConfigurationException("The beans '" + other.bean() + "' and '" + bean
                    + "' are both the participant '" + name + "'. Give each participant a name of its own");
        }
    }

    /** The endpoints by the names of their participants. Closing an endpoint has no effect. */
    public Map<String, BranchEndpoint> byName() {
        Map<String, BranchEndpoint> endpoints = new TreeMap<>();
        declared.forEach((name, each) -> endpoints.put(name, new StartingEndpoints.Branch(each.opened())));
        return endpoints;
    }

    Collection<Declared> all() {
        return declared.values();
    }

    /**
     * One participant. Its calls wait for {@code opened}, which {@link ParticipantOpener} completes.
     *
     * @param annotation null for a bean of the type {@link ParticipantSteps}
     */
    record Declared(
            String bean, String name, @Nullable Participant annotation, CompletableFuture<BranchEndpoint> opened) {}
}
