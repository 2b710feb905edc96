package examples.kafka;

import io.coordkit.kafka.KafkaMessages;
import io.coordkit.outbox.Inbox;
import java.sql.SQLException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;

/** Reads a topic that has records from before the outbox. */
class ParcelListener {
    private final Inbox inbox;
    private final JdbcTemplate jdbc;

    ParcelListener(Inbox inbox, JdbcTemplate jdbc) {
        this.inbox = inbox;
        this.jdbc = jdbc;
    }

    @KafkaListener(topics = "shop.parcels", groupId = "shipping", properties = "auto.offset.reset=earliest")
    void ship(ConsumerRecord<String, String> record) throws SQLException {
        String id = KafkaMessages.idOrPosition(record);
        inbox.once(id, connection -> jdbc.update("INSERT INTO parcels VALUES (?)", record.value()));
    }
}
