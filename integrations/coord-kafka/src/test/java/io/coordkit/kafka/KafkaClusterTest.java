package io.coordkit.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.kafka.internal.KafkaRecords;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.KafkaBroker;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three brokers, of which the second and the third are killed. The first one is also the controller. */
@Tag("topology")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class KafkaClusterTest extends UnderKafkaLoad {
    private static final String TOPIC = "replicated";

    @AutoClose
    static KafkaBroker second;

    @AutoClose
    static KafkaBroker third;

    @BeforeAll
    static void startOthers() throws IOException {
        second = broker.startAnother(2);
        third = broker.startAnother(3);
    }

    @BeforeEach
    void awaitBrokers() {
        Patiently.await(
                "three brokers",
                MAX_WAIT,
                () -> admin.describeCluster()
                                .nodes()
                                .toCompletionStage()
                                .toCompletableFuture()
                                .join()
                                .size()
                        == 3);
    }

    @Test
    void killedLeaders_andRotatedPasswords_loseNothing_andNeedNoRestart() throws Exception {
        var replicas = Map.of(0, List.of(2, 3, 1), 1, List.of(3, 2, 1), 2, List.of(1, 2, 3), 3, List.of(2, 1, 3));
        admin.createTopics(List.of(new NewTopic(TOPIC, replicas).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        setPassword("first");
        Coordkit sender = open("kafka://" + broker.addressWithLogin() + "/" + TOPIC + "?config=" + writeLogin("first"));
        try (sender) {
            checkDeliveries(TOPIC, 2, () -> {
                killLeader();
                rotatePassword();
            });
        }
    }

    private void killLeader() {
        awaitProgress();
        Patiently.await(
                "all replicas",
                MAX_WAIT,
                () -> partitions().stream().allMatch(each -> each.isr().size() == 3));
        int number = partitions().get(0).leader().id();
        assertThat(number).isIn(2, 3);
        KafkaBroker leader = number == 2 ? second : third;
        leader.process().kill9();
        Patiently.await(
                "another leader", MAX_WAIT, () -> partitions().get(0).leader().id() != number);
        awaitProgress();
        leader.restart();
    }

    private static List<TopicPartitionInfo> partitions() {
        var topics = admin.describeTopics(List.of(TOPIC))
                .allTopicNames()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        return Objects.requireNonNull(topics.get(TOPIC)).partitions();
    }

    private void rotatePassword() throws Exception {
        String password = UUID.randomUUID().toString();
        setPassword(password);
        awaitMessages("last_error LIKE '%Authentication failed%'");
        writeLogin(password);
        awaitProgress();
    }

    @Test
    void offlinePartition_withMoreKeysThanTheSenderClaims_delaysOnlyItsKeys() throws Exception {
        admin.createTopics(List.of(new NewTopic("half", Map.of(0, List.of(1), 1, List.of(2)))))
                .all()
                .get();
        ObservedProducers observed = new ObservedProducers();
        var half = KafkaMessages.destination(observed.settings("linger.ms", 5), KafkaRecords.toTopic("half"));
        try (Coordkit kit = Coordkit.on(pool).destination("out", half).open()) {
            second.process().kill9();
            try {
                kit.outbox()
                        .inTransaction(connection -> keys(1, 20_000).stream()
                                .map(key -> kit.outbox().send("out", key, Codec.text(), "offline"))
                                .toList());
                awaitMessages("failures > 0");
                long began = System.nanoTime();
                for (String key : keys(0, 20)) {
                    String id = send(kit, key, "healthy");
                    Patiently.await(
                            "a healthy key",
                            MAX_WAIT,
                            () -> kit.outbox().admin().show(id).isEmpty());
                }
                Duration took = Duration.ofNanos(System.nanoTime() - began);
                System.out.println("20 healthy messages, one after the other, took " + took);
                Patiently.await(
                        "an attempt for each key",
                        MAX_WAIT,
                        () -> number("SELECT COUNT(*) FROM coordkit_outbox WHERE failures = 0") == 0);
                assertThat(observed.records)
                        .as("records that have waited in the producer")
                        .hasValueLessThan(5_000);
            } finally {
                second.restart();
            }
            awaitEmptyOutbox();
        }
    }

    private static List<String> keys(int partition, int count) {
        return Stream.iterate(0, i -> i + 1)
                .map(i -> "customer-" + i)
                .filter(key -> Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % 2 == partition)
                .limit(count)
                .toList();
    }
}
