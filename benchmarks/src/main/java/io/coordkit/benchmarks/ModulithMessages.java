package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.benchmarks.Traffic.Payment;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.kafka.support.ProducerListener;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.RoutingTarget;
import org.springframework.transaction.annotation.Transactional;

/**
 * Sends messages as events through Spring Modulith's JDBC registry, as Spring Boot configures it. The registry deletes
 * completed events, as the other programs do. Thread-safe.
 */
final class ModulithMessages implements AutoCloseable {
    private static final Map<String, Object> SETTINGS = Map.of(
            "spring.modulith.events.jdbc.schema-initialization.enabled", "true",
            "spring.modulith.events.completion-mode", "DELETE");

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final Traffic traffic;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    /** Not final, because Spring extends it. */
    static class Payments {
        private final DataSource source;
        private final Traffic traffic;
        private final ApplicationEventPublisher events;

        Payments(DataSource source, Traffic traffic, ApplicationEventPublisher events) {
            this.source = source;
            this.traffic = traffic;
            this.events = events;
        }

        @Transactional
        public void send(Payment payment) throws SQLException {
            traffic.send(DataSourceUtils.getConnection(source), payment, same -> events.publishEvent(payment));
        }
    }

    /** Not final, because Spring extends it. */
    static class Receiver {
        private final DataSource source;
        private final Traffic traffic;

        Receiver(DataSource source, Traffic traffic) {
            this.source = source;
            this.traffic = traffic;
        }

        @ApplicationModuleListener
        public void receive(Payment payment) throws SQLException {
            traffic.receive(DataSourceUtils.getConnection(source), payment);
        }
    }

    static ModulithMessages toListener(Bank bank, Traffic traffic) {
        ModulithMessages modulith =
                new ModulithMessages(bank, traffic, Map.of("spring.modulith.events.externalization.enabled", "false"));
        modulith.context.registerBean(Receiver.class, () -> new Receiver(bank.pool(), traffic));
        modulith.context.refresh();
        return modulith;
    }

    /** Externalizes each event, with the account as its key. */
    static ModulithMessages toKafka(Bank bank, Traffic traffic, String brokers, String topic) {
        ModulithMessages modulith =
                new ModulithMessages(bank, traffic, Map.of("spring.kafka.bootstrap-servers", brokers));
        modulith.context.registerBean(
                EventExternalizationConfiguration.class,
                () -> EventExternalizationConfiguration.externalizing()
                        .selectByType(Payment.class)
                        .route(
                                Payment.class,
                                payment -> RoutingTarget.forTarget(topic).andKey(Integer.toString(payment.account())))
                        .build());
        modulith.context.registerBean(Acknowledgements.class, () -> new Acknowledgements(traffic));
        modulith.context.refresh();
        return modulith;
    }

    private record Acknowledgements(Traffic traffic) implements ProducerListener<Object, Object> {
        @Override
        public void onSuccess(ProducerRecord<Object, Object> record, RecordMetadata position) {
            traffic.delivered();
        }
    }

    private ModulithMessages(Bank bank, Traffic traffic, Map<String, Object> ofDestination) {
        this.traffic = traffic;
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("benchmark", SETTINGS));
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("destination", ofDestination));
        context.getBeanFactory().registerSingleton("dataSource", bank.pool());
        context.registerBean(Payments.class, () -> new Payments(bank.pool(), traffic, context));
        context.register(Application.class);
    }

    Workers workers() {
        return traffic.repeating(context.getBean(Payments.class)::send);
    }

    @Override
    public void close() {
        context.close();
    }
}
