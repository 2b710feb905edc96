package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mockingDetails;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.id.IdGenerator;
import io.coordkit.lock.LockClient;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.Sagas;
import io.coordkit.spring.internal.PartsHealth;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import java.time.Duration;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** An application starts if its test replaces Coordkit's beans with mocks, whose methods return null. */
@Tag("extended")
class MockedBeansTest {

    @Participant(name = "stock")
    static class Stock {
        @OnTry
        void reserve(String id) {}

        @OnConfirm
        void sell(String id) {}

        @OnCancel
        void free(String id) {}
    }

    record Billing(Inbox inbox, OutboxAdmin messages, SagaAdmin sagas, Coordkit kit) {}

    @Configuration(proxyBeanMethods = false)
    @Import({Stock.class, Billing.class})
    @ImportAutoConfiguration({
        CoordkitAutoConfiguration.class,
        ParticipantAutoConfiguration.class,
        OutboxAutoConfiguration.class,
        SagaAutoConfiguration.class,
        HttpRouteAutoConfiguration.class
    })
    static class Application {
        @Bean
        DataSource database() {
            return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource database) {
            return new JdbcTransactionManager(database);
        }

        @Bean
        Destination invoices() {
            return message -> {};
        }
    }

    @SpringBootTest(
            classes = Application.class,
            properties = {
                "spring.main.web-application-type=servlet",
                "coordkit.http.secret=0123456789abcdef",
                "coordkit.locks.uri=memory:mocked",
                "coordkit.tcc.log=app:database",
                "coordkit.two-phase.log=app:database",
                "coordkit.outbox.database=app:database",
                "coordkit.sagas.database=app:database"
            })
    static class Base {}

    @MockitoBean(types = {Tcc.class, TwoPhase.class, Outbox.class, Sagas.class})
    @MockitoBean(types = {LockClient.class, GuardedSagaParticipant.class})
    @MockitoBean(name = "orderIds", types = IdGenerator.class)
    @MockitoBean(name = "invoiceIds", types = IdGenerator.class)
    static class WithMockedParts extends Base {}

    @MockitoBean(types = {Coordkit.class, Inbox.class, OutboxAdmin.class, SagaAdmin.class, Participants.class})
    @MockitoBean(types = Stock.class)
    static class WithOtherMocks extends Base {}

    @Test
    void mockedParts_letTheApplicationStart_andDerivedBeansNameTheRemedy() throws Throwable {
        run(new WithMockedParts(), context -> {
            Billing billing = context.getBean(Billing.class);
            billing.kit().awaitIdle(Duration.ofMinutes(1));
            assertThat(billing.kit().tcc()).isSameAs(context.getBean(Tcc.class));
            assertThat(context.getBean(PartsHealth.class).check().details()).isNotEmpty();
            assertThatThrownBy(() -> billing.messages().backlogs())
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("Outbox ", "mock", "OutboxAdmin");
        });
    }

    @Test
    void otherMocks_letTheApplicationStart() throws Throwable {
        run(new WithOtherMocks(), context -> {
            assertThat(mockingDetails(context.getBean(Billing.class).inbox()).isMock())
                    .isTrue();
            assertThat(context.getBean(PartsHealth.class).check().isUp()).isTrue();
        });
    }

    private static void run(Base test, ThrowingConsumer<ApplicationContext> checks) throws Throwable {
        TestContextManager manager = new TestContextManager(test.getClass());
        manager.prepareTestInstance(test);
        try {
            checks.accept(manager.getTestContext().getApplicationContext());
        } finally {
            manager.getTestContext().markApplicationContextDirty(null);
        }
    }
}
