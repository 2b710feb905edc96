package io.coordkit.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.kafka.internal.KafkaDestinationProvider;
import io.coordkit.kafka.internal.KafkaRecords;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings are checked at the start, without a broker. */
class KafkaSettingsTest {
    private static void open(String uri) throws URISyntaxException {
        new KafkaDestinationProvider()
                .open(new URI(uri), Settings.NONE, Duration.ofSeconds(30))
                .close();
    }

    @ParameterizedTest
    @CsvSource({"acks, 0, Set acks=all", "acks, 1, Set acks=all", "transactional.id, shop, without transactions"})
    void producerThatCanLoseAcknowledgedRecords_isRefused(String key, String value, String remedy) {
        Map<String, String> settings = Map.of("bootstrap.servers", "127.0.0.1:9092", key, value);
        assertThatThrownBy(() -> KafkaMessages.destination(new MockProducer<>(), settings, "orders"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'orders'", key, remedy);
    }

    /** Like the serializers for JSON and Avro. */
    abstract static class OfAnyObject<T> implements Serializer<T> {
        @Override
        public byte[] serialize(String topic, T data) {
            return new byte[0];
        }
    }

    /** Keeps another producer in a field, as the wrappers of Spring and of tracing libraries do. */
    private static final class Wrapper extends MockProducer<String, byte[]> {
        private final Producer<String, byte[]> delegate;

        Wrapper(Producer<String, byte[]> delegate) {
            this.delegate = delegate;
        }

        @Override
        public void close() {
            delegate.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"key.serializer", "value.serializer"})
    void serializerThatWouldEncodeAgain_isRefusedOnlyIfTheProducerUsesIt(String key) {
        for (Object serializer : List.of(OfAnyObject.class, OfAnyObject.class.getName())) {
            Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:9092", key, serializer);
            Map<String, Object> unconnected = Map.of("bootstrap.servers", "127.0.0.1:" + FreePort.find());
            try (var wrong = new KafkaProducer<>(
                            unconnected, new OfAnyObject<String>() {}, new OfAnyObject<byte[]>() {});
                    var right = new KafkaProducer<>(unconnected, new StringSerializer(), new ByteArraySerializer())) {
                for (Producer<String, byte[]> producer : List.of(wrong, new Wrapper(new Wrapper(wrong)))) {
                    assertThatThrownBy(() -> KafkaMessages.destination(producer, settings, "orders"))
                            .isInstanceOf(ConfigurationException.class)
                            .hasMessageContainingAll(key, "second time");
                }
                KafkaMessages.destination(new Wrapper(right), settings, "orders");
            }
            KafkaMessages.destination(new MockProducer<>(), settings, "orders"); // its serializers cannot be seen
            KafkaMessages.destination(settings, KafkaRecords.toTopic("orders"));
        }
        // Spring Boot's default, which an argument of the producer's constructor overrides.
        KafkaMessages.destination(
                new MockProducer<>(),
                Map.of("bootstrap.servers", "127.0.0.1:9092", key, StringSerializer.class),
                "orders");
    }

    @Test
    void emptySettings_areRefused() {
        assertThatThrownBy(() -> KafkaMessages.destination(new MockProducer<>(), Map.of(), "orders"))
                .hasMessageContaining("Pass all settings");
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, '\uFEFF', linger.ms",
        "UTF-16LE, '\uFEFF', is not UTF-8",
        "UTF-16BE, '', is not UTF-8",
        "ISO-8859-1, client.id=ü;, is not UTF-8",
        "ISO-8859-1, '# ü\n', linger.ms"
    })
    void firstLineOfAFile_countsAfterAByteOrderMark_andOtherEncodingsAreRejected(
            Charset charset, String start, String reason, @TempDir Path folder) throws IOException {
        Path file =
                Files.writeString(folder.resolve("my producer"), start + "linger.ms = soon\r\nacks = -1 \r\n", charset);
        assertThatThrownBy(() -> open(
                        "kafka://127.0.0.1:9092/orders?config=" + file.toUri().getRawPath()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "kafka://a:9092, is malformed",
        "kafka://a/orders, is malformed",
        "kafka://shop:hush@a:9092/orders, is malformed",
        "kafka://a:9092/orders?password=hush, is malformed",
        "kafka://a:9092/.., 1 to 249",
        "kafka://a:9092/orders?config=missing.properties, does not exist",
        "kafka:orders, has no brokers"
    })
    void wrongUri_isRefusedWithoutItsPassword(String uri, String reason) {
        assertThatThrownBy(() -> open(uri))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hush");
    }

    @Test
    void anyWellFormedUri_opensWithoutItsBrokers_andAStrayCharacterIsRefused() throws URISyntaxException {
        Random random = new Random(TestSize.seed(KafkaSettingsTest.class));
        for (int i = 0; i < 100; i++) {
            String address = random.ints(1 + random.nextInt(5), 1, 65_536)
                    .mapToObj(port -> "broker_" + port + ".invalid:" + port)
                    .collect(Collectors.joining(",", "", "/orders.v" + random.nextInt()));
            open("kafka://" + address);

            StringBuilder broken = new StringBuilder(address)
                    .insert(random.nextInt(address.length() + 1), "@/?#&;=:".charAt(random.nextInt(8)));
            assertThatThrownBy(() -> open("kafka://" + broken), broken.toString())
                    .isInstanceOf(ConfigurationException.class);
        }
    }
}
