package examples.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.coordkit.Coordkit;
import io.coordkit.kafka.KafkaMessages;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.KafkaBroker;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;

/** The code of the manual's page on Kafka works on a real broker, also after the failures that the page names. */
@Tag("platform")
@Tag("slow")
class OrdersTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(3);
    private static final String TRANSACTIONS = "transaction-id-prefix=shop-";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    static Path folder;

    @AutoClose
    static KafkaBroker broker;

    /** Writes records without Coordkit's ID. */
    @AutoClose
    static KafkaProducer<String, byte[]> producer;

    @BeforeAll
    static void startBroker() throws IOException {
        broker = KafkaBroker.start(
                folder,
                "num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "transaction.state.log.replication.factor=1",
                "transaction.state.log.min.isr=1");
        producer = new KafkaProducer<>(settings(), new StringSerializer(), new ByteArraySerializer());
    }

    @AfterEach
    void deleteRecords() throws Exception {
        try (Admin admin = Admin.create(settings())) {
            for (String topic : admin.listTopics().names().get()) {
                admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1)))
                        .all()
                        .get();
            }
        }
    }

    @Test
    void plainProgram_billsEachCommittedOrderOnce_andANewConsumerRepeatsWhatHasFailed() throws Exception {
        Path output = folder.resolve("output");
        try (ChildJvm program = ChildJvm.start(Orders.class, output, broker.address())) {
            assertThat(program.waitFor(MAX_WAIT)).hasValue(0);
        }
        assertThat(Files.readAllLines(output))
                .filteredOn(line -> line.startsWith("Billing: "))
                .containsExactly(
                        "Billing: order-1 gets an invoice",
                        "Billing: order-3 gets an invoice",
                        "Billing: 2 records are read",
                        "Billing: 2 records are read");
        assertThat(Files.readString(output)).doesNotContain("delivery.timeout.ms", "has changed a message");

        DataSource database = Orders.database("failing", "invoices");
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("ALTER TABLE invoices ADD CONSTRAINT broken CHECK (order_no <> 'order-3')");
        try (Coordkit kit = Coordkit.on(database).open()) {
            assertThatThrownBy(() -> Orders.billing(broker.address(), "failing", kit.inbox("billing")))
                    .hasMessageContaining("BROKEN");
            jdbc.execute("ALTER TABLE invoices DROP CONSTRAINT broken");
            Orders.billing(broker.address(), "failing", kit.inbox("billing"));
        }
        assertRows(jdbc, "invoices", "order-1", "order-3");
    }

    /** Spring converts each value to a number. */
    static class Amounts {
        final List<Integer> received = new CopyOnWriteArrayList<>();

        @KafkaListener(topics = "amounts", groupId = "amounts", properties = "auto.offset.reset=earliest")
        void add(Integer amount) {
            received.add(amount);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void springsListener_outlastsFailuresAndDuplicates_andStopsAtARecordThatItCannotRead(boolean hasTransactions)
            throws Exception {
        try (var application = hasTransactions
                ? start(TRANSACTIONS, Amounts.class, KafkaTransactionBeans.class)
                : start("value-serializer=" + StringSerializer.class.getName(), Amounts.class)) {
            Map<Object, Integer> failures = new ConcurrentHashMap<>();
            application
                    .getBean(DefaultErrorHandler.class)
                    .setRetryListeners((record, failure, attempt) -> failures.put(record.value(), attempt));
            SpringOrders shop = application.getBean(SpringOrders.class);
            JdbcTemplate jdbc = application.getBean(JdbcTemplate.class);
            List<Integer> amounts = application.getBean(Amounts.class).received;
            produce("amounts", "1", "two", "3");
            String id = shop.place("customer-1", "order-1");
            Patiently.await(
                    "more failures than Spring's default allows",
                    MAX_WAIT,
                    () -> amounts.contains(3)
                            || Stream.of("order-1", "two").allMatch(value -> failures.getOrDefault(value, 0) > 10));
            assertThat(amounts).containsExactly(1);
            jdbc.execute("CREATE TABLE invoices (order_no VARCHAR(20))");

            duplicate("shop.orders", id, "order-1");
            shop.place("customer-1", "order-2");
            assertRows(jdbc, "invoices", "order-1", "order-2");

            produce("shop.orders", "without id");
            Patiently.await("a repeat", MAX_WAIT, () -> failures.getOrDefault("without id", 0) > 1);
        }
    }

    @Test
    void existingTopic_movesToTheOutbox_andAReplayHasNoEffect() throws Exception {
        produce("shop.parcels", "old-1", "old-2");
        try (var application = start("acks=all", ParcelListener.class)) {
            JdbcTemplate jdbc = application.getBean(JdbcTemplate.class);
            jdbc.execute("CREATE TABLE parcels (parcel_no VARCHAR(20))");
            Outbox outbox = application.getBean(Outbox.class);
            String id = outbox.inTransaction(connection -> outbox.send("parcels", "customer-1", Codec.text(), "new"));
            duplicate("shop.parcels", id, "new");
            produce("shop.parcels", "old-3");
            assertRows(jdbc, "parcels", "old-1", "old-2", "new", "old-3");

            for (ConsumerRecord<String, String> record : read("shop.parcels", 5)) {
                application.getBean(ParcelListener.class).ship(record);
            }
            assertRows(jdbc, "parcels", "old-1", "old-2", "new", "old-3");
        }
    }

    @Test
    void function_choosesTopicHeaderAndTombstone_inPlainJava() throws SQLException {
        try (Coordkit kit = PriceRecords.open(Orders.database("prices", "prices"), broker.address())) {
            assertPricesArrive(kit.outbox(), "prices");
        }
    }

    @Test
    void withKafkasTransactionManagerAlone_theFunctionsBeanWorks_andTransactionalGetsAdvice() throws SQLException {
        try (var application = start(TRANSACTIONS, PriceRecords.class)) {
            assertPricesArrive(application.getBean(Outbox.class), "priceChanges");
            assertThatThrownBy(() -> application.getBean(SpringOrders.class).place("customer-1", "order-1"))
                    .hasMessageContaining("transaction-id-prefix");
        }
    }

    private static void assertPricesArrive(Outbox outbox, String destination) throws SQLException {
        var north = outbox.withHeaders(Map.of("region", "north"));
        for (String price : List.of("10", "")) {
            outbox.inTransaction(connection -> north.send(connection, destination, "tea", Codec.text(), price));
        }
        assertThat(read("prices.north", 2))
                .map(record -> record.key() + " " + record.value() + " "
                        + new String(record.headers().lastHeader("__TypeId__").value(), UTF_8))
                .containsExactly("tea 10 price", "tea null price");
    }

    @Test
    void producerThatOutlastsTheLease_orChangesBytes_causesWarnings() throws Exception {
        var warnings = new ListAppender<ILoggingEvent>();
        var log = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.coordkit.kafka");
        warnings.start();
        log.addAppender(warnings);
        try (var encoding = new KafkaProducer<String, byte[]>(
                        settings(),
                        new StringSerializer(),
                        (topic, bytes) -> Base64.getEncoder().encode(bytes));
                Coordkit kit = Coordkit.on(Orders.database("encoded", "orders"))
                        .destination("out", KafkaMessages.destination(encoding, settings(), "encoded"))
                        .open()) {
            kit.outbox().inTransaction(connection -> kit.outbox().send("out", "k", Codec.text(), "abc"));
            kit.awaitIdle(MAX_WAIT);
        } finally {
            log.detachAppender(warnings);
        }
        assertThat(warnings.list.toString()).contains("delivery.timeout.ms of 120000", "of 3 bytes, and written 4");
    }

    @Test
    void springBoot_withWeakerAcknowledgements_doesNotStart() {
        assertThatThrownBy(() -> start("acks=1").close()).rootCause().hasMessageContaining("Set acks=all");
    }

    private static Map<String, Object> settings() {
        return Map.of("bootstrap.servers", broker.address());
    }

    private static void produce(String topic, String... values) throws Exception {
        for (String value : values) {
            producer.send(new ProducerRecord<>(topic, "customer-1", value.getBytes(UTF_8)))
                    .get();
        }
    }

    private static void duplicate(String topic, String id, String value) throws Exception {
        KafkaMessages.destination(producer, settings(), topic)
                .deliver(Message.of(id, "any", "customer-1", value.getBytes(UTF_8)));
    }

    private static List<ConsumerRecord<String, String>> read(String topic, int count) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seekToBeginning(consumer.assignment());
            Patiently.await("the records of " + topic, MAX_WAIT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                return records.size() >= count;
            });
        }
        return records;
    }

    private static void assertRows(JdbcTemplate jdbc, String table, String... rows) {
        String query = "SELECT * FROM " + table;
        Patiently.await(
                "the last row of " + table,
                MAX_WAIT,
                () -> jdbc.queryForList(query, String.class).contains(rows[rows.length - 1]));
        assertThat(jdbc.queryForList(query, String.class)).containsExactly(rows);
    }

    private static ConfigurableApplicationContext start(String ofProducer, Class<?>... beans) {
        return new SpringApplicationBuilder(SpringOrders.class)
                .sources(beans)
                .run(
                        "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0",
                        "--spring.kafka.bootstrap-servers=" + broker.address(),
                        "--spring.kafka.producer." + ofProducer,
                        "--coordkit.outbox.database=app:database",
                        "--coordkit.outbox.destinations.orders=kafka:shop.orders",
                        "--coordkit.outbox.destinations.parcels=kafka:shop.parcels");
    }
}
