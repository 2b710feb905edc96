package io.coordkit.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.ctl.Coordctl;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.KafkaBroker;
import io.coordkit.txn.Codec;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What arrives at a real broker, and what an operator sees if the broker rejects it. */
@Tag("extended")
class KafkaMessagesTest extends OnBroker {

    @Test
    void record_hasKeyValueIdAndTrace_andTheProducerStaysOpen() throws Exception {
        createTopic("own", Map.of());
        String trace = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01";
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
        List<String> ids = new ArrayList<>();
        try (Producer<String, byte[]> producer = producer(settings)) {
            try (Coordkit kit = Coordkit.on(pool).open()) {
                ids.add(send(kit, "Größe", "a"));
                Jdbi.create(pool).useHandle(sql -> sql.execute("UPDATE coordkit_outbox SET traceparent = ?", trace));
                ids.add(send(kit, null, "b"));
                kit.outbox().deliverTo("out", KafkaMessages.destination(producer, settings, "own"));
                awaitEmptyOutbox();
            }
            producer.send(new ProducerRecord<>("own", "c".getBytes(UTF_8))).get();
        }

        List<ConsumerRecord<String, String>> records = records("own");
        records.sort(Comparator.comparing(ConsumerRecord::value));
        assertThat(records)
                .map(record -> record.key() + " " + record.value())
                .containsExactly("Größe a", "null b", "null c");
        assertThat(records.subList(0, 2)).map(KafkaMessages::id).isEqualTo(ids);
        assertThat(records.get(0).headers())
                .map(header -> header.key() + ": " + new String(header.value(), UTF_8))
                .containsExactly("coordkit-message-id: " + ids.get(0), "traceparent: " + trace);
        assertThat(records.get(1).headers()).hasSize(1);
        assertThatThrownBy(() -> KafkaMessages.id(records.get(2)))
                .hasMessageContainingAll("has no header coordkit-message-id", "idOrPosition");
        assertThat(KafkaMessages.idOrPosition(records.get(0))).isEqualTo(ids.get(0));
        ConsumerRecord<String, String> foreign = records.get(2);
        assertThat(KafkaMessages.idOrPosition(foreign))
                .as("an id that inboxes have stored")
                .isEqualTo("b515e18a-a3fb-37d2-a4d7-ca5a95ef73e1/" + foreign.partition() + "/" + foreign.offset() + "/"
                        + foreign.timestamp());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void function_choosesTheRecord_butNotOurHeaders_andItsFailureBlocksOnlyItsKey(boolean isOurs) throws Exception {
        String topic = "chosen-" + isOurs;
        createTopic(topic, Map.of());
        var shared = new RecordHeaders()
                .add("type", "of function".getBytes(UTF_8))
                .add("coordkit-message-id", new byte[1])
                .add("TraceParent", new byte[1]);
        MessageToRecord function = message -> switch (message.read(Codec.text())) {
            case "unknown" -> throw new IOException("no such type");
            case "bad topic" -> new ProducerRecord<>("a b", message.bytes());
            case "delete" -> new ProducerRecord<>(topic, 3, "other", null, shared);
            default -> new ProducerRecord<>(topic, 3, "other", message.bytes(), shared);
        };
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
        String first;
        try (var producer = producer(settings);
                Coordkit kit = Coordkit.on(pool)
                        .destination(
                                "out",
                                isOurs
                                        ? KafkaMessages.destination(settings, function)
                                        : KafkaMessages.destination(producer, settings, function))
                        .open()) {
            awaitError(kit, send(kit, "a", "unknown"), "no such type");
            awaitError(kit, send(kit, "b", "bad topic"), "InvalidTopicException");
            var writer = kit.outbox().withHeaders(Map.of("type", "of message", "Tenant", "Süd\r\nOst"));
            first = kit.outbox().inTransaction(connection -> writer.send("out", "k", Codec.text(), "value"));
            String last = send(kit, "k", "delete");
            Patiently.await(
                    "the tombstone",
                    MAX_WAIT,
                    () -> kit.outbox().admin().show(last).isEmpty());
        }
        awaitNoProducer();

        List<ConsumerRecord<String, String>> records = records(topic);
        assertThat(records)
                .map(record -> record.partition() + " " + record.key() + " " + record.value())
                .containsExactly("3 other value", "3 other null");
        assertThat(records.get(0).headers())
                .map(header -> header.key() + ": " + new String(header.value(), UTF_8))
                .containsExactly("coordkit-message-id: " + first, "type: of function", "Tenant: Süd\r\nOst");
        assertThat(records.get(1).headers()).hasSize(2);
    }

    @Test
    void hook_surroundsAFunction_butNotADestinationFromAUri() throws Exception {
        createTopic("hooked", Map.of());
        List<String> hooked = new CopyOnWriteArrayList<>();
        MessageToRecord function = message -> new ProducerRecord<>("hooked", message.bytes());
        try (Coordkit kit = Coordkit.on(pool)
                .hook((call, work) -> {
                    hooked.add(call.name());
                    work.run();
                })
                .destination("out", KafkaMessages.destination(Map.of("bootstrap.servers", broker.address()), function))
                .set(DESTINATION + "uri", "kafka://" + broker.address() + "/hooked")
                .open()) {
            send(kit, "k", "a");
            kit.outbox().inTransaction(connection -> kit.outbox().send("uri", "k", new byte[0]));
            awaitEmptyOutbox();
        }
        assertThat(hooked).containsOnly("out");
    }

    @Test
    void serializerInTheSettings_isNotRefused_ifTheConstructorHasReplacedIt() throws Exception {
        createTopic("replaced", Map.of());
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker.address(), "value.serializer", KafkaSettingsTest.OfAnyObject.class);
        try (var producer = producer(settings);
                Coordkit kit = Coordkit.on(pool)
                        .destination("out", KafkaMessages.destination(producer, settings, "replaced"))
                        .open()) {
            send(kit, "k", "a");
            awaitEmptyOutbox();
        }
        assertThat(records("replaced")).map(ConsumerRecord::value).containsExactly("a");

        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new KafkaSettingsTest.OfAnyObject<byte[]>() {})) {
            assertThatThrownBy(() -> KafkaMessages.destination(producer, settings, "replaced"))
                    .hasMessageContaining("a second time");
        }
    }

    @Test
    void nameWithADot_takesAUriWithoutBrokers() throws Exception {
        createTopic("shop.orders", Map.of());
        Path file = Files.writeString(folder.resolve("brokers.properties"), "bootstrap.servers=" + broker.address());
        try (Coordkit kit = Coordkit.on(pool)
                .set(DESTINATION + "shop.orders", "kafka:shop.orders?config=" + file)
                .open()) {
            kit.outbox().inTransaction(connection -> kit.outbox().send("shop.orders", "k", new byte[0]));
            awaitEmptyOutbox();
        }
        assertThat(records("shop.orders")).hasSize(1);
    }

    @Test
    void lambdaThatDropsOurStage_losesNothing() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.address(), "max.block.ms", 100);
        try (var producer = producer(settings);
                Coordkit kit = Coordkit.on(pool)
                        .destination("out", KafkaMessages.destination(producer, settings, "never")::send)
                        .open()) {
            awaitError(kit, send(kit, "k", "a"), "'never'");
        }
    }

    @Test
    void missingTopic_isShown_alsoAfterTheCallTimeout_andItsMessagesArriveLater() throws Exception {
        try (Coordkit kit = Coordkit.on(pool)
                .set(DESTINATION + "out", "kafka://" + broker.address() + "/late.v1")
                .set("coordkit.outbox.call-timeout", "100ms")
                .set("coordkit.outbox.retry-max", "1s")
                .open()) {
            assertShown(kit, send(kit, "k", "a"), "The topic 'late.v1' does not exist");
            for (int i = 0; i < 150; i++) {
                send(kit, null, "b");
            }
            Patiently.await(
                    "a cause for each message",
                    MAX_WAIT,
                    () -> number("SELECT COUNT(*) FROM coordkit_outbox WHERE failures = 0") == 0);
            createTopic("late.v1", Map.of());
            awaitEmptyOutbox();
        }
        assertThat(records("late.v1")).hasSize(151);
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("kafka-producer"));
    }

    @Test
    void missingRight_isShown_andItsMessageArrivesAfterTheGrant() throws Exception {
        createTopic("guarded", Map.of());
        try (Coordkit kit = open(withLogin('"' + KafkaBroker.PASSWORD + '"'))) {
            assertShown(kit, send(kit, "k", "a"), "may not write to the topic 'guarded'");
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "guarded", PatternType.LITERAL),
                            new AccessControlEntry("User:shop", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                    .all()
                    .get();
            awaitEmptyOutbox();
        }
        assertThat(records("guarded")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"'\"hush\"', Authentication failed", "two hush, sasl.jaas.config is malformed"})
    void wrongLogin_isStoredWithoutThePassword(String password, String cause) throws Exception {
        try (Coordkit kit = open(withLogin(password))) {
            assertThat(awaitError(kit, send(kit, "k", "a"), cause)).doesNotContain("hush");
        }
    }

    private static String withLogin(String password) throws IOException {
        Path file = Files.writeString(folder.resolve("login.properties"), """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="shop" password=%s;
                """.formatted(password));
        return "kafka://" + broker.addressWithLogin() + "/guarded?config=" + file;
    }

    @Test
    void recordThatIsTooLarge_isShown_andBlocksOnlyItsKey() throws Exception {
        createTopic("small", Map.of("max.message.bytes", "50000"));
        try (Coordkit kit = Coordkit.on(pool)
                .set(DESTINATION + "out", "kafka://" + broker.address() + "/small")
                .open()) {
            OutboxAdmin messages = kit.outbox().admin();
            String large = send(kit, "a", "x".repeat(Message.MAX_BYTES));
            send(kit, "a", "behind");
            String other = send(kit, "b", "other");
            assertShown(kit, large, "The record is too large for 'small'");
            Patiently.await(
                    "the other key", MAX_WAIT, () -> messages.show(other).isEmpty());
            assertThat(records("small")).map(ConsumerRecord::value).containsExactly("other");

            Patiently.await(
                    "the skip",
                    MAX_WAIT,
                    () -> messages.skip(
                            large, messages.show(large).orElseThrow().failures(), "test", "too large"));
            awaitEmptyOutbox();
        }
        assertThat(records("small")).map(ConsumerRecord::value).containsExactlyInAnyOrder("other", "behind");
    }

    @Test
    void doctor_acceptsTheSetting_withoutThisModule() throws Exception {
        Coordkit.on(pool).set("coordkit.outbox.lease", "30s").open().close();
        assertThat(coordctl("doctor", "--set=" + DESTINATION + "out=kafka:orders"))
                .contains("outbox")
                .doesNotContain("coord-kafka");
    }

    private void assertShown(Coordkit kit, String id, String cause) throws IOException {
        awaitError(kit, id, cause);
        assertThat(coordctl("message", "show", id)).contains(cause);
    }

    private String coordctl(String... arguments) throws IOException {
        Path output = folder.resolve("coordctl.out");
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("coord-kafka"))
                .collect(Collectors.joining(File.pathSeparator));
        String[] all = Stream.concat(
                        Stream.of(arguments), Stream.of("--set=coordkit.outbox.database=" + pool.getJdbcUrl()))
                .toArray(String[]::new);
        try (ChildJvm command = ChildJvm.startOn(classPath, Coordctl.class, output, all)) {
            assertThat(command.waitFor(MAX_WAIT)).as(Files.readString(output)).hasValue(0);
        }
        return Files.readString(output);
    }
}
