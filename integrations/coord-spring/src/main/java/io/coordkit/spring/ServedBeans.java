package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.SpringSetting;
import io.coordkit.internal.assembly.PartKey;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceDescription;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.outbox.Destination;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.spring.internal.ApplicationWork;
import io.coordkit.spring.internal.CallTraces;
import io.coordkit.spring.internal.HookBean;
import io.coordkit.spring.internal.MockedBeans;
import io.coordkit.spring.internal.participant.ServedParticipants;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.TransportProvider.Served;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Finds what the application offers to other services, through {@link HttpRoute} or {@code GrpcServices}. */
record ServedBeans(BeanFactory beans, Binder properties) {
    private static final String DESTINATIONS = SpringSetting.TABLE.key(SpringSetting.HTTP_DESTINATIONS);

    Served all() {
        ServedParticipants own = beans.getBeanProvider(ServedParticipants.class).getIfAvailable();
        Map<String, InquiryEndpoint> logs = new TreeMap<>();
        PartSettings settings =
                new PartSettings(ServiceDescription.of(SettingSource.read(beans.getBean(Environment.class))));
        for (PartKey<? extends TxnService> part : List.of(PartKey.TCC, PartKey.TWO_PHASE)) {
            beans.getBeanProvider(part.type())
                    .ifUnique(coordinator -> logs.merge(
                            settings.home(part.name()), MockedBeans.inquiries(coordinator), NamedLogs::either));
        }
        return new Served(own == null ? Map.of() : own.byName(), sagaParticipants(), destinations(), logs);
    }

    /** Returns the beans of type {@link GuardedSagaParticipant}, by the names of their participants. */
    private Map<String, SagaEndpoint> sagaParticipants() {
        return ClassUtils.isPresent("io.coordkit.txn.saga.GuardedSagaParticipant", ServedBeans.class.getClassLoader())
                ? Guarded.of(beans)
                : Map.of();
    }

    /** Returns only the beans that the application has listed. The others are for its own outbox. */
    Map<String, Destination> destinations() {
        CallTraces traces = new CallTraces(CallTraces.DELIVERY, beans);

        Map<String, Destination> served = new TreeMap<>();
        for (String name :
                properties.bind(DESTINATIONS, Bindable.listOf(String.class)).orElseGet(List::of)) {
            if (!beans.containsBean(name) || !(beans.getBean(name) instanceof Destination destination)) {
                throw new ConfigurationException(DESTINATIONS + " contains '" + name
                        + "', but no bean of type Destination has that name. Correct the property");
            }
            ApplicationWork work = beans.getBean(ApplicationWork.class);
            HookRunner hook = HookBean.runner(beans);
            ApplicationFramework.onClassPath()
                    .requireSynchronous("Destination '" + name + "'", destination, Destination.class);
            served.put(
                    name,
                    message -> traces.call(name, () -> {
                        work.admitThisThread();
                        return hook.run(message, () -> {
                            destination.deliver(message);
                            return true;
                        });
                    }));
        }
        return served;
    }

    /** Is only loaded if {@code txn-saga} is on the class path. */
    private static final class Guarded {
        static Map<String, SagaEndpoint> of(BeanFactory beans) {
            Map<String, SagaEndpoint> served = new TreeMap<>();
            for (GuardedSagaParticipant participant : beans.getBeanProvider(GuardedSagaParticipant.class)) {
                boolean isMock = participant.name() == null;
                if (!isMock && served.put(participant.name(), participant) != null) {
                    throw new ConfigurationException("Two beans of type GuardedSagaParticipant are the participant '"
                            + participant.name() + "'. Give each ParticipantType a name of its own");
                }
            }
            return served;
        }
    }
}
