package examples.kafka;

import io.coordkit.kafka.KafkaMessages;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.Codec;
import java.sql.SQLException;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.backoff.FixedBackOff;

/** The shop and its billing in one Spring Boot application. */
@SpringBootApplication
class SpringOrders {
    private static final Logger log = LoggerFactory.getLogger(SpringOrders.class);

    private final Outbox outbox;
    private final Inbox inbox;
    private final JdbcTemplate jdbc;

    SpringOrders(Outbox outbox, Inbox inbox, JdbcTemplate jdbc) {
        this.outbox = outbox;
        this.inbox = inbox;
        this.jdbc = jdbc;
    }

    @Transactional
    String place(String customer, String order) {
        return outbox.send("orders", customer, Codec.text(), order);
    }

    @KafkaListener(topics = "shop.orders", groupId = "billing", properties = "auto.offset.reset=earliest")
    void bill(ConsumerRecord<String, String> record) throws SQLException {
        String order = record.value();
        inbox.once(KafkaMessages.id(record), connection -> jdbc.update("INSERT INTO invoices VALUES (?)", order));
    }

    @Bean
    static DefaultErrorHandler repeatUntilItWorks() {
        var handler = new DefaultErrorHandler(new FixedBackOff(1_000, FixedBackOff.UNLIMITED_ATTEMPTS));
        handler.setClassifications(Map.of(), true); // also retry a record that cannot be converted
        handler.setRetryListeners((record, failure, attempt) -> log.warn("Attempt {} has failed", attempt, failure));
        return handler;
    }
}
