package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartKey;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.outbox.internal.ApplicationInbox;
import io.coordkit.spring.internal.CallTraces;
import io.coordkit.spring.internal.MockedBeans;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * The Spring Boot auto-configuration of the transactional outbox. It creates the {@link Outbox} if the outbox has
 * properties, and delivers to the beans of type {@link Destination}.
 */
@AutoConfiguration(after = CoordkitAutoConfiguration.class)
@ConditionalOnCoordkit
public final class OutboxAutoConfiguration {
    private static final String PREFIX = "coordkit.outbox";
    private static final String OUTBOX = "coordkitOutbox";
    private static final String HOST = "coordkitOutboxHost";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnPart(PREFIX)
    @ConditionalOnMissingBean(Outbox.class)
    static class FromProperties {
        @Bean(name = OUTBOX, destroyMethod = "")
        Outbox outbox(CoordkitParts parts, @Qualifier(HOST) BackgroundWorkLifecycle host) {
            return parts.hosted(PartKey.OUTBOX, OUTBOX, host);
        }

        @Bean(HOST)
        BackgroundWorkLifecycle host(CoordkitParts parts, ConfigurableListableBeanFactory beans) {
            CallTraces traces = new CallTraces(CallTraces.DELIVERY, beans);
            return new BackgroundWorkLifecycle(beans, traces, parts.database(PREFIX, OUTBOX)) {
                // As with @Transactional, a routing data source sees the caller's tenant.
                @Override
                public boolean borrowsAsCaller() {
                    return isOfStarter();
                }

                @Override
                void registerBeans() {
                    Outbox outbox = beans.getBean(OUTBOX, Outbox.class);
                    beans.getBeansOfType(Destination.class).forEach((name, destination) -> {
                        if (!name.startsWith("scopedTarget.") && !parts.isSet(PREFIX + ".destinations." + name)) {
                            deliverTo(outbox, name, destination);
                        }
                    });
                }

                @Override
                void wake() {
                    beans.getBean(OUTBOX, Outbox.class).wake();
                }
            };
        }
    }

    private static void deliverTo(Outbox outbox, String name, Destination destination) {
        try {
            outbox.deliverTo(name, destination);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new ConfigurationException(
                    "Each bean of type Destination gets the messages for its name, but bean '" + name + "' cannot. "
                            + e.getMessage() + ". Rename the bean, or remove your own call of deliverTo",
                    e);
        }
    }

    /** Is lazy, so that an application without an inbox may have any name. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    @ConditionalOnSingleCandidate(Outbox.class)
    Inbox coordkitInbox(Outbox outbox, Environment environment) {
        try {
            String name = environment.getProperty("spring.application.name", "application");
            Inbox inbox = outbox instanceof ApplicationInbox own ? own.inboxOfApplication(name) : outbox.inbox(name);
            return MockedBeans.orPlaceholder(inbox, Inbox.class, "Outbox");
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    "The receiver of the bean Inbox is spring.application.name, but " + e.getMessage()
                            + ". Define your own bean with outbox.inbox(receiver)",
                    e);
        }
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnSingleCandidate(Outbox.class)
    OutboxAdmin coordkitOutboxAdmin(Outbox outbox) {
        return MockedBeans.orPlaceholder(outbox.admin(), OutboxAdmin.class, "Outbox");
    }
}
