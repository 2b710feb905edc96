package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.tcc.StepContext;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.annotation.Transactional;

/** The recipes of docs/guides/testing.md, in Spring's own framework for tests. */
class TestRecipesTest {
    static class Mailbox implements Destination {
        final Queue<String> ids = new ConcurrentLinkedQueue<>();

        @Override
        public void deliver(Message message) {
            ids.add(message.id());
        }
    }

    @Participant(name = "stock")
    static class Shelf {
        @OnTry
        public void onTry(StepContext step, String sku) {
            if (step.handle().execute("DELETE FROM shelf WHERE sku = ?", sku) == 0) {
                throw new RefusedException("sold out");
            }
        }

        @OnConfirm
        public void onConfirm(String sku) {}

        @OnCancel
        public void onCancel(StepContext step, String sku) {
            step.handle().execute("INSERT INTO shelf VALUES (?)", sku);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        CoordkitAutoConfiguration.class,
        OutboxAutoConfiguration.class,
        ParticipantAutoConfiguration.class
    })
    @Import(Shelf.class)
    static class Application {
        @Bean
        HikariDataSource database() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:recipes;WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
            new JdbcTemplate(pool).execute("CREATE TABLE IF NOT EXISTS shelf (sku VARCHAR(20))");
            return pool;
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource pool) {
            return new JdbcTransactionManager(pool);
        }

        @Bean
        Mailbox mail() {
            return new Mailbox();
        }
    }

    @SpringBootTest(
            classes = Application.class,
            properties = {
                "spring.main.web-application-type=none",
                "spring.application.name=recipes",
                "coordkit.tcc.log=app:database",
                "coordkit.outbox.database=app:database",
                "coordkit.outbox.poll-interval=10ms"
            })
    @DirtiesContext
    static class First {
        @Transactional
        void transactional() {}
    }

    /** Has a context of its own, as a class with a mock has. */
    @TestPropertySource(properties = {"coordkit.outbox.poll-interval=1s"})
    static class Second extends First {}

    @Test
    void withDirtiesContext_anEarlierClassTakesNoMessages() throws Exception {
        TestContextManager first = new TestContextManager(First.class);
        Mailbox earlier = first.getTestContext().getApplicationContext().getBean(Mailbox.class);
        first.afterTestClass();

        TestContextManager second = new TestContextManager(Second.class);
        ApplicationContext context = second.getTestContext().getApplicationContext();
        try (Outbox sender =
                SqlOutbox.builder(context.getBean(DataSource.class)).open()) {
            sender.inTransaction(connection -> sender.send(connection, "mail", "customer-1", Codec.text(), "hello"));
            Mailbox own = context.getBean(Mailbox.class);
            Patiently.await("the delivery", Duration.ofMinutes(1), () -> own.ids.size() + earlier.ids.size() > 0);
            assertThat(earlier.ids).isEmpty();
        } finally {
            second.afterTestClass();
        }
    }

    @Test
    void aTransactionalTest_showsItsRowsToStepsWhenItHasCommitted() throws Exception {
        TestContextManager manager = new TestContextManager(First.class);
        First test = new First();
        Method method = First.class.getDeclaredMethod("transactional");
        manager.beforeTestMethod(test, method);
        try {
            ApplicationContext context = manager.getTestContext().getApplicationContext();
            new JdbcTemplate(context.getBean(DataSource.class)).update("INSERT INTO shelf VALUES ('book')");
            TestTransaction.flagForCommit();
            TestTransaction.end();

            assertThat(context.getBean(Tcc.class)
                            .begin("order-1")
                            .run(tx -> tx.call(ParticipantType.of("stock", Codec.text()), "book")))
                    .isInstanceOf(Outcome.Committed.class);
        } finally {
            manager.afterTestMethod(test, method, null);
            manager.afterTestClass();
        }
    }
}
