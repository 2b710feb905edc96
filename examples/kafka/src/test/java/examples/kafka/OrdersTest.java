package examples.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.kafka.KafkaMessages;
import io.coordkit.outbox.Message;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.KafkaBroker;
import io.coordkit.testkit.server.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;

/** The code of the manual's page on Kafka works on a real broker. */
class OrdersTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @Test
    void plainProgram_billsEachCommittedOrderOnce(@TempDir Path folder) throws IOException {
        Path output = folder.resolve("output");
        try (KafkaBroker broker = KafkaBroker.start(folder);
                ChildJvm program = ChildJvm.start(Orders.class, output, broker.address())) {
            assertThat(program.waitFor(PATIENCE)).hasValue(0);
        }
        assertThat(Files.readAllLines(output))
                .filteredOn(line -> line.startsWith("Billing: "))
                .containsExactly(
                        "Billing: order-1 gets an invoice",
                        "Billing: order-3 gets an invoice",
                        "Billing: 2 records are read",
                        "Billing: 2 records are read");
    }

    @Test
    void springBoot_sendsWithItsOwnSettings_andItsListenerOutlastsFailuresAndDuplicates(@TempDir Path folder)
            throws Exception {
        try (KafkaBroker broker = KafkaBroker.start(folder);
                ConfigurableApplicationContext application =
                        start(broker.address(), "value-serializer=" + StringSerializer.class.getName())) {
            AtomicInteger failures = new AtomicInteger();
            application
                    .getBean(DefaultErrorHandler.class)
                    .setRetryListeners((record, failure, attempt) -> failures.set(attempt));
            SpringOrders shop = application.getBean(SpringOrders.class);
            JdbcTemplate jdbc = application.getBean(JdbcTemplate.class);
            String id = shop.place("customer-1", "order-1");
            Patiently.await("more failures than Spring's default allows", PATIENCE, () -> failures.get() > 10);
            jdbc.execute("CREATE TABLE invoices (order_no VARCHAR(20))");

            Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
                KafkaMessages.destination(producer, settings, "shop.orders")
                        .deliver(Message.of(id, "orders", "customer-1", "order-1".getBytes(UTF_8)));
            }
            shop.place("customer-1", "order-2");

            String invoices = "SELECT order_no FROM invoices";
            Patiently.await(
                    "the last invoice",
                    PATIENCE,
                    () -> jdbc.queryForList(invoices, String.class).contains("order-2"));
            assertThat(jdbc.queryForList(invoices, String.class)).containsExactly("order-1", "order-2");
        }
    }

    @Test
    void springBoot_withWeakerAcknowledgements_doesNotStart() {
        assertThatThrownBy(() -> start("127.0.0.1:" + FreePort.find(), "acks=1").close())
                .rootCause()
                .hasMessageContaining("Set acks=all");
    }

    private static ConfigurableApplicationContext start(String brokers, String ofProducer) {
        return SpringApplication.run(
                SpringOrders.class,
                "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0",
                "--spring.kafka.bootstrap-servers=" + brokers,
                "--spring.kafka.producer." + ofProducer,
                "--coordkit.outbox.database=app:database",
                "--coordkit.outbox.destinations.orders=kafka:shop.orders");
    }
}
