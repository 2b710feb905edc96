package examples.kafka;

import java.util.Map;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.util.backoff.FixedBackOff;

/** What an application with {@code spring.kafka.producer.transaction-id-prefix} needs too. */
class KafkaTransactionBeans {
    @Bean
    @Primary
    JdbcTransactionManager databaseTransactions(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    @Bean
    DefaultAfterRollbackProcessor<Object, Object> repeatAfterRollback() {
        var processor = new DefaultAfterRollbackProcessor<>(new FixedBackOff(1_000, FixedBackOff.UNLIMITED_ATTEMPTS));
        processor.setClassifications(Map.of(), true);
        return processor;
    }
}
