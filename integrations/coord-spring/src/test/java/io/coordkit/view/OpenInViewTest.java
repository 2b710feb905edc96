package io.coordkit.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.spring.Libraries;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.spring.Participants;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.Iterator;
import java.util.UUID;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A request has its own entity manager. The pool has one connection, which the request and the steps both need. */
@Tag("extended")
class OpenInViewTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private static ConfigurableApplicationContext application;

    private final EntityManagerFactory factory = bean(EntityManagerFactory.class);
    private final EntityManager request = factory.createEntityManager();
    private final Tcc tcc = bean(Tcc.class);
    private final ParticipantType<String, Void> idle = bean(Participants.class).type("idle", String.class);
    private final String gid = UUID.randomUUID().toString();

    @EnableAutoConfiguration
    @Import(Idle.class)
    static class Application {}

    @Entity(name = "item")
    static class Item {
        @Id
        int id;
    }

    @Participant(name = "idle")
    static class Idle {
        @OnTry
        void reserve(String request) {}

        @OnConfirm
        void confirm(String request) {}

        @OnCancel
        void cancel(String request) {}
    }

    @BeforeAll
    static void start() {
        application = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(Libraries.JPA),
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0",
                        "spring.datasource.hikari.maximum-pool-size=1",
                        "coordkit.tcc.log=jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0")
                .run();
        bean(JdbcTemplate.class).update("INSERT INTO item VALUES (1), (2)");
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    @BeforeEach
    void beginRequest() {
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(request));
    }

    @AfterEach
    void endRequest() {
        TransactionSynchronizationManager.unbindResource(factory);
        request.close();
    }

    private static <T> T bean(Class<T> type) {
        return application.getBean(type);
    }

    private Item query() {
        Item item = request.createQuery("FROM item WHERE id = 1", Item.class).getSingleResult();
        assertThat(hasConnection()).isTrue();
        return item;
    }

    private boolean hasConnection() {
        return request.unwrap(SharedSessionContractImplementor.class)
                .getJdbcCoordinator()
                .getLogicalConnection()
                .isPhysicallyConnected();
    }

    @Test
    void queriesBeforeAndInsideTheBody_leaveTheConnectionToTheTries_andTheEntitiesAttached() throws Exception {
        Item item = query();
        Outcome<Item> outcome = tcc.begin(gid).timeout(MAX_WAIT).run(tx -> {
            assertThat(hasConnection()).isFalse();
            query();
            tx.call(idle, "at once");
            tx.enlist(idle, "after the body");
            return query();
        });
        assertThat(outcome.orElseThrow()).isSameAs(item).isSameAs(query());
    }

    @Test
    void aRequestThatMayWaitForAnotherRun_returnsItsConnection() throws Exception {
        query();
        tcc.runOnce(gid, MAX_WAIT, () -> {
                    assertThat(hasConnection()).isFalse();
                    return tcc.begin(gid).timeout(MAX_WAIT).run(tx -> tx.enlist(idle, "once"));
                })
                .orElseThrow();
    }

    @Test
    void aTransactionOrAnOpenStream_keepsItsConnection() throws Exception {
        PlatformTransactionManager manager = bean(PlatformTransactionManager.class);
        // A transaction that writes would need the log in its own database.
        var readOnly = new DefaultTransactionDefinition();
        readOnly.setReadOnly(true);
        TransactionStatus transaction = manager.getTransaction(readOnly);
        try {
            assertThat(tcc.begin(gid).run(tx -> hasConnection()).orElseThrow()).isTrue();
        } finally {
            manager.rollback(transaction);
        }
        try (Stream<Item> items = request.createQuery("FROM item", Item.class).getResultStream()) {
            Iterator<Item> rest = items.iterator();
            rest.next();
            assertThat(tcc.begin(gid + "-2").run(tx -> hasConnection()).orElseThrow())
                    .isTrue();
            assertThat(rest).toIterable().hasSize(1);
        }
    }
}
