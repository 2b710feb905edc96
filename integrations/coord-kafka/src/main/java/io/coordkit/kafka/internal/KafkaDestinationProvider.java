package io.coordkit.kafka.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.ConfigText;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.spi.DestinationProvider;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Opens destinations by the URIs that {@link io.coordkit.kafka.KafkaMessages} describes. */
public final class KafkaDestinationProvider implements DestinationProvider {
    private static final Pattern ADDRESS =
            Pattern.compile("(?://(?<brokers>[^/]+)/)?(?<topic>[\\w.-]+)(?:\\?config=(?<file>[^&\\x00]+))?");
    private static final Pattern BROKER = Pattern.compile("(?:[\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}");

    /** With Kafka's defaults, a missing topic shows only after a minute, and the largest message does not fit. */
    private static final Map<String, Object> DEFAULTS = Map.of(
            ProducerConfig.MAX_BLOCK_MS_CONFIG, 5_000, ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 2 * Message.MAX_BYTES);

    /** Called by {@link java.util.ServiceLoader}. */
    public KafkaDestinationProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("kafka");
    }

    @Override
    public Remote open(URI uri, Settings settings, Duration callTimeout) {
        Matcher address = parse(uri);
        String topic = address.group("topic");
        Map<String, Object> config = producerSettings(address, settings);
        OwnProducer producer = new OwnProducer(config);
        TopicDestination destination = new TopicDestination(topic, config, producer::get, producer::close);
        try {
            var unused = new ProducerConfig(config);
        } catch (ConfigException e) {
            throw new ConfigurationException(
                    "The producer for the topic '" + topic + "' has a wrong setting: " + e.getMessage(), e);
        }
        return destination;
    }

    private static Matcher parse(URI uri) {
        Matcher address = ADDRESS.matcher(uri.getSchemeSpecificPart());
        if (uri.getFragment() == null && address.matches()) {
            String brokers = address.group("brokers");
            if (brokers == null || Stream.of(brokers.split(",", -1)).allMatch(BROKER.asMatchPredicate())) {
                return address;
            }
        }
        // Without the URI, into which a password may have been written.
        throw new ConfigurationException("A Kafka URI in coordkit.outbox.destinations is malformed. Write"
                + " kafka://host:9092,host2:9092/topic, or kafka:topic with Spring Boot. For a login or other settings"
                + " of the producer, append ?config= and a properties file");
    }

    /** A URI with brokers gets nothing from the framework, whose login may be for another cluster. */
    private static Map<String, Object> producerSettings(Matcher address, Settings settings) {
        String topic = address.group("topic");
        String brokers = address.group("brokers");
        Map<String, Object> config = new HashMap<>(DEFAULTS);
        if (brokers == null) {
            config.putAll(settings.context().service().kafkaProducer);
            // Producers with the same id would clash in JMX.
            config.computeIfPresent(ProducerConfig.CLIENT_ID_CONFIG, (key, id) -> id + "-outbox-" + topic);
        }
        if (address.group("file") != null) {
            Path file = Path.of(address.group("file"));
            config.putAll(ConfigText.properties(file, ConfigText.read(file)));
        }
        if (brokers != null) {
            config.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, brokers);
        } else if (!config.containsKey(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG)) {
            throw new ConfigurationException(
                    "The destination kafka:" + topic + " has no brokers. Write kafka://host:9092/" + topic
                            + ". With Spring Boot, the application needs one bean of type ProducerFactory."
                            + " If it has several, mark one as @Primary");
        }
        config.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
        config.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        return config;
    }

    @Override
    public Optional<Remote> using(Object client, Settings settings, Duration callTimeout) {
        if (client instanceof Producer) {
            throw new ConfigurationException(
                    "A Producer in coordkit.outbox.destinations has no topic, and does not show"
                            + " its settings. Pass the result of KafkaMessages.destination instead");
        }
        return Optional.empty();
    }
}
