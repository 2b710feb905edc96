package io.coordkit.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.coordkit.Coordkit;
import io.coordkit.internal.health.HealthSource;
import io.coordkit.kafka.internal.KafkaRecords;
import io.coordkit.outbox.Destination;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.Codec;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deliveries continue without a restart after a failure of the producer, and beside that of a topic or partition. */
@Tag("extended")
class KafkaRecoveryTest extends OnBroker {
    private final ObservedProducers observed = new ObservedProducers();

    private Coordkit deliverTo(Destination destination) {
        return Coordkit.on(pool)
                .destination("out", destination)
                .set("coordkit.outbox.lease", "10s")
                .set("coordkit.outbox.retry-max", "1s")
                .open();
    }

    @Test
    void login_worksOnceTheAccountExists_andWithEachNewPasswordInTheFile() throws Exception {
        createTopic("login", Map.of());
        try (Coordkit kit = open("kafka://" + broker.addressWithLogin() + "/login?config=" + writeLogin("first"))) {
            awaitError(kit, send(kit, "k", "a"), "Authentication failed");
            Files.delete(writeLogin("first")); // the earlier settings stay
            setPassword("first");
            awaitEmptyOutbox();

            setPassword("second");
            Patiently.await("a refused login", MAX_WAIT, () -> {
                if (number("SELECT COUNT(*) FROM coordkit_outbox") == 0) {
                    assertThatCode(() -> send(kit, "k", "b")).doesNotThrowAnyException();
                }
                return number("SELECT COUNT(*) FROM coordkit_outbox WHERE last_error LIKE '%Authentication failed%'")
                        > 0;
            });
            writeLogin("second");
            awaitEmptyOutbox();
        }
        awaitNoProducer();
    }

    @Test
    void producerWhoseThreadDies_isReplaced() throws Exception {
        createTopic("replaced", Map.of());
        observed.killsThread.set(true);
        try (Coordkit kit = deliverTo(KafkaMessages.destination(
                observed.settings("delivery.timeout.ms", 2_000), KafkaRecords.toTopic("replaced")))) {
            send(kit, "k", "a");
            send(kit, "k", "b");
            awaitEmptyOutbox();
        }
        assertThat(observed.producers).hasSizeGreaterThan(1);
        assertThat(records("replaced"))
                .map(ConsumerRecord::value)
                .startsWith("a")
                .endsWith("b");
    }

    @Test
    void applicationsProducerWhoseThreadDies_failsItsMessage() throws Exception {
        createTopic("dead", Map.of());
        observed.killsThread.set(true);
        Map<String, Object> settings = new HashMap<>(observed.settings("delivery.timeout.ms", 2_000));
        settings.put("request.timeout.ms", 1_500);
        try (var producer = producer(settings);
                Coordkit kit = deliverTo(KafkaMessages.destination(producer, settings, "dead"))) {
            assertThat(HealthSource.problemsOf(kit.outbox())).isEmpty();
            awaitError(kit, send(kit, "k", "a"), "its thread has probably died");
            assertThat(HealthSource.problemsOf(kit.outbox()))
                    .singleElement()
                    .asString()
                    .contains("'out'", "Restart");
        }
    }

    @Test
    void record_isGivenUpWithinTheLease_andTheProducerStays() throws Exception {
        createTopic("paused", Map.of());
        try (Coordkit kit = deliverTo(
                KafkaMessages.destination(observed.settings("linger.ms", 0), KafkaRecords.toTopic("paused")))) {
            send(kit, "k", "5");
            awaitEmptyOutbox();
            broker.process().pause();
            try {
                awaitError(kit, send(kit, "k", "10"), "has not answered in time");
            } finally {
                broker.process().resume();
            }
            send(kit, "k", "20");
            awaitEmptyOutbox();
        }
        assertThat(observed.producers)
                .<Object>map(settings -> settings.get("delivery.timeout.ms"))
                .containsExactly("5000");
        assertThat(records("paused")).map(ConsumerRecord::value).endsWith("10", "20");
    }

    @Test
    void hangingPartitions_leaveRoomInTheOutbox_longBeforeTheProducersTimeout() throws Exception {
        createTopic("hanging", Map.of());
        Map<String, Object> settings = observed.settings("delivery.timeout.ms", 600_000);
        try (var producer = producer(settings);
                Coordkit kit = deliverTo(KafkaMessages.destination(producer, settings, "hanging"))) {
            send(kit, "k", "before");
            awaitEmptyOutbox();
            broker.process().pause();
            try {
                kit.outbox()
                        .inTransaction(connection -> IntStream.range(0, 3_200)
                                .mapToObj(key -> kit.outbox().send("out", "order-" + key, Codec.text(), "placed"))
                                .toList());
                Patiently.await(
                        "records that are refused",
                        Duration.ofMinutes(1),
                        () -> number("SELECT COUNT(*) FROM coordkit_outbox WHERE last_error LIKE '%earlier records%'")
                                >= 64);
                assertThat(observed.records).hasValueLessThan(3_100);
            } finally {
                broker.process().resume();
            }
            awaitEmptyOutbox();
        }
        assertThat(records("hanging")).map(ConsumerRecord::key).hasSize(3_201).doesNotHaveDuplicates();
    }

    @Test
    void missingTopicAndPartition_areTriedByFewRecords_andOthersArrive() throws Exception {
        createTopic("half", Map.of());
        MessageToRecord function = message -> switch (message.read(Codec.text())) {
            case "topic" -> new ProducerRecord<>("missing", message.bytes());
            case "partition" -> new ProducerRecord<>("half", 4, "k", message.bytes());
            default -> new ProducerRecord<>("half", 0, "k", message.bytes());
        };
        try (Coordkit kit = deliverTo(KafkaMessages.destination(observed.settings("max.block.ms", 2_000), function))) {
            List<String> first = List.of(send(kit, null, "topic"), send(kit, null, "partition"));
            first.forEach(id -> awaitError(kit, id, "KafkaException"));
            String healthy = kit.outbox().inTransaction(connection -> {
                for (int i = 0; i < 200; i++) {
                    kit.outbox().send("out", null, Codec.text(), i % 2 == 0 ? "topic" : "partition");
                }
                return kit.outbox().send("out", "k", Codec.text(), "healthy");
            });
            Patiently.await(
                    "the healthy key, and a cause for the others",
                    Duration.ofSeconds(15),
                    () -> kit.outbox().admin().show(healthy).isEmpty()
                            && number("SELECT COUNT(*) FROM coordkit_outbox WHERE failures = 0") == 0);
            assertThat(observed.records).hasValueLessThan(20);

            createTopic("missing", Map.of());
            admin.createPartitions(Map.of("half", NewPartitions.increaseTo(5)))
                    .all()
                    .get();
            awaitEmptyOutbox();
        }
    }

    @Test
    void close_doesNotWaitForASilentBroker() throws Exception {
        try (TcpProxy silent =
                TcpProxy.to(URI.create("kafka://" + broker.address()).getPort())) {
            silent.cut();
            Map<String, Object> settings =
                    Map.of("bootstrap.servers", silent.address(), "max.block.ms", 500, "request.timeout.ms", 120_000);
            Coordkit kit = deliverTo(KafkaMessages.destination(settings, KafkaRecords.toTopic("silent")));
            awaitError(kit, send(kit, "k", "a"), "has not answered in time");
            assertThat(CompletableFuture.runAsync(kit::close)).succeedsWithin(Duration.ofSeconds(50));
        }
        awaitNoProducer();
    }
}
