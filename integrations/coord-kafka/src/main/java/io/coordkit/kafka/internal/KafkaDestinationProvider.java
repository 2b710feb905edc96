package io.coordkit.kafka.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Utf8File;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.outbox.spi.DestinationProvider;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;

/** Opens destinations by the URIs that {@link io.coordkit.kafka.KafkaMessages} describes. */
public final class KafkaDestinationProvider extends PartContext.Aware implements DestinationProvider {
    private static final Pattern ADDRESS =
            Pattern.compile("(?://(?<brokers>[^/]+)/)?(?<topic>[\\w.-]+)(?:\\?config=(?<file>[^&\\x00]+))?");
    private static final Pattern BROKER = Pattern.compile("(?:[\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}");

    /** Called by {@link java.util.ServiceLoader}. */
    public KafkaDestinationProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("kafka");
    }

    @Override
    public Remote open(URI uri, Settings settings, Duration callTimeout) {
        Matcher address = parse(uri);
        return new TopicDestination.FromUri(() -> producerSettings(address), address.group("topic"));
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
    private Map<String, Object> producerSettings(Matcher address) {
        String topic = address.group("topic");
        String brokers = address.group("brokers");
        Map<String, Object> config = new HashMap<>();
        if (brokers == null) {
            config.putAll(ProducerSettings.copyForOutbox(context().service().kafkaProducer, "-" + topic));
        }
        if (address.group("file") != null) {
            load(Path.of(address.group("file"))).forEach((key, value) -> config.put(key.toString(), value));
        }
        if (brokers != null) {
            config.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, brokers);
        } else if (!config.containsKey(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG)) {
            throw new ConfigurationException(
                    "The destination kafka:" + topic + " has no brokers. Write kafka://host:9092/" + topic
                            + ". With Spring Boot, the application needs one bean of type ProducerFactory."
                            + " If it has several, mark one as @Primary");
        }
        return config;
    }

    private static Properties load(Path file) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Utf8File.read(file)));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigurationException(
                    file + " has a malformed Unicode escape. Write each backslash in a value twice", e);
        }
        properties.forEach((key, value) -> Utf8File.requireDecoded(key.toString(), value.toString(), file.toString()));
        return properties;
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
