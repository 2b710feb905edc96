package io.coordkit.kafka;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.KafkaBroker;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A broker for the test class, and a PostgreSQL database for each test. */
abstract class OnBroker {
    static final Duration MAX_WAIT = Duration.ofMinutes(3);
    static final String DESTINATION = "coordkit.outbox.destinations.";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    static Path folder;

    @AutoClose
    static KafkaBroker broker;

    @AutoClose
    static Admin admin;

    @AutoClose
    HikariDataSource pool;

    @BeforeAll
    static void startBroker() throws IOException {
        broker = KafkaBroker.start(
                folder,
                "auto.create.topics.enable=false",
                "connections.max.reauth.ms=3000",
                "super.users=User:ANONYMOUS;User:writer");
        admin = Admin.create(Map.of("bootstrap.servers", broker.address()));
    }

    @BeforeEach
    final void createDatabase() {
        pool = pool(Servers.shared()
                .postgreSql()
                .createDatabase("kafka_" + UUID.randomUUID().toString().replace('-', '_')));
    }

    static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    static void createTopic(String name, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 4, (short) 1).configs(settings)))
                .all()
                .get();
    }

    /** Returns all records of the topic, those of each partition in their order. */
    static List<ConsumerRecord<String, String>> records(String topic) {
        List<TopicPartition> partitions = IntStream.range(0, 4)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (Consumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", broker.address()), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long count = consumer.endOffsets(partitions).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            Patiently.await("the records of " + topic, MAX_WAIT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                return records.size() >= count;
            });
        }
        return records;
    }

    final Coordkit open(String uri) {
        return Coordkit.on(pool)
                .set(DESTINATION + "out", uri)
                .set("coordkit.outbox.retry-max", "1s")
                .open();
    }

    static String send(Coordkit kit, @Nullable String key, String text) throws SQLException {
        return kit.outbox().inTransaction(connection -> kit.outbox().send("out", key, Codec.text(), text));
    }

    static Producer<String, byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
    }

    static String awaitError(Coordkit kit, String id, String cause) {
        OutboxAdmin messages = kit.outbox().admin();
        Patiently.await(
                "the error " + cause,
                MAX_WAIT,
                () -> messages.show(id).orElseThrow().lastError().contains(cause));
        return messages.show(id).orElseThrow().lastError();
    }

    /** Creates or changes an account that has all rights. Its open connections must log in again within 3 s. */
    static void setPassword(String password) throws Exception {
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "writer", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), password)))
                .all()
                .get();
    }

    /** Writes or replaces the file with the login of that account. */
    static Path writeLogin(String password) throws IOException {
        Path draft = Files.writeString(folder.resolve("draft"), """
                delivery.timeout.ms=4000
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-256
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="writer" password="%s";
                """.formatted(password));
        return Files.move(draft, folder.resolve("writer.properties"), StandardCopyOption.ATOMIC_MOVE);
    }

    static void awaitNoProducer() {
        Patiently.await(
                "the end of all producers",
                MAX_WAIT,
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("kafka-producer")));
    }

    final long number(String query) {
        return Jdbi.create(pool)
                .withHandle(sql -> sql.select(query).mapTo(long.class).one());
    }

    final void awaitEmptyOutbox() {
        Patiently.await("an empty outbox", MAX_WAIT, () -> number("SELECT COUNT(*) FROM coordkit_outbox") == 0);
    }
}
