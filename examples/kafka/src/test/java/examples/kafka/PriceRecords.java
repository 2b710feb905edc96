package examples.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.Coordkit;
import io.coordkit.kafka.KafkaMessages;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Message;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.ProducerFactory;

/** Sends prices to compacted topics, one for each region, in the form that their consumers know. */
class PriceRecords {
    static ProducerRecord<String, byte[]> toRecord(Message message) {
        String topic = "prices." + message.headers().getOrDefault("region", "all");
        byte[] price = message.bytes();
        byte[] value = price.length == 0 ? null : price; // null is a tombstone
        var record = new ProducerRecord<>(topic, message.key().orElseThrow(), value);
        record.headers().add("__TypeId__", "price".getBytes(UTF_8));
        return record;
    }

    static Coordkit open(DataSource dataSource, String brokers) {
        var prices = KafkaMessages.destination(Map.of("bootstrap.servers", brokers), PriceRecords::toRecord);
        Coordkit kit = Coordkit.on(dataSource).destination("prices", prices).open();
        return kit;
    }

    @Bean
    AsyncDestination priceChanges(ProducerFactory<?, ?> factory) {
        return KafkaMessages.destination(factory.getConfigurationProperties(), PriceRecords::toRecord);
    }
}
