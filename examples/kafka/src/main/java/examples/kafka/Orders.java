package examples.kafka;

import io.coordkit.Coordkit;
import io.coordkit.kafka.KafkaMessages;
import io.coordkit.outbox.Inbox;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.h2.jdbcx.JdbcConnectionPool;

/** A shop sends its orders through Kafka. Each order that commits gets one invoice. The argument names the brokers. */
public class Orders {

    public static void main(String[] args) throws InterruptedException, SQLException {
        shop(args[0], database("shop", "orders"));
        try (Coordkit kit = Coordkit.on(database("billing", "invoices")).open()) {
            billing(args[0], "billing", kit.inbox("billing"));
            System.out.println("Billing reads the topic again, as after a crash before the commit of its offsets");
            billing(args[0], "billing-again", kit.inbox("billing"));
        }
    }

    private static void shop(String brokers, DataSource dataSource) throws InterruptedException, SQLException {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", brokers, "delivery.timeout.ms", 15_000, "request.timeout.ms", 10_000);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
        Coordkit kit = Coordkit.on(dataSource)
                .destination("orders", KafkaMessages.destination(producer, settings, "shop.orders"))
                .open();

        try (kit;
                Connection connection = dataSource.getConnection()) {
            connection.setAutoCommit(false);
            for (String order : List.of("order-1", "order-2", "order-3")) {
                insert(connection, "orders", order);
                kit.outbox().send(connection, "orders", "customer-1", Codec.text(), order);
                if (order.equals("order-2")) {
                    connection.rollback();
                    System.out.println("Shop: " + order + " is rolled back");
                } else {
                    connection.commit();
                    kit.outbox().wake();
                    System.out.println("Shop: " + order + " is committed");
                }
            }
            kit.awaitIdle(Duration.ofMinutes(1)); // only because this program ends afterwards
        } finally {
            producer.close(Duration.ZERO); // what is not acknowledged is still in the outbox
        }
    }

    static void billing(String brokers, String group, Inbox inbox) throws SQLException {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                brokers,
                "group.id",
                group,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("shop.orders"));
            int received = 0;
            while (received < 2) { // a real service polls until it stops
                var records = consumer.poll(Duration.ofSeconds(1));
                for (ConsumerRecord<String, String> record : records) {
                    inbox.once(KafkaMessages.id(record), connection -> addInvoice(connection, record.value()));
                }
                consumer.commitSync(); // only now, when the database has committed
                received += records.count();
            }
            System.out.println("Billing: " + received + " records are read");
        }
    }

    private static void addInvoice(Connection connection, String order) throws SQLException {
        insert(connection, "invoices", order);
        System.out.println("Billing: " + order + " gets an invoice");
    }

    private static void insert(Connection connection, String table, String order) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + table + " VALUES (?)")) {
            insert.setString(1, order);
            insert.executeUpdate();
        }
    }

    static DataSource database(String name, String table) throws SQLException {
        DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:" + name + ";WRITE_DELAY=0", "", "");
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE " + table + " (order_no VARCHAR(20))");
        }
        return database;
    }
}
