package io.coordkit.participants;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.spring.Participants;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.orm.jpa.DefaultJpaDialect;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The writes of a step and the guard's row commit together, or not at all. */
@SuppressWarnings("NullAway.Init") // start, before all tests
class BeanStepsTest {
    private static ConfigurableApplicationContext application;

    private final Participants participants = application.getBean(Participants.class);
    private final EffectRepository repository = application.getBean(EffectRepository.class);
    private final Warehouse.Service service = application.getBean(Warehouse.Service.class);
    private final Tables tables = new Tables(application.getBean(DataSource.class));
    private final Calls calls = new Calls(participants.endpoint("scripted"), "warehouse");

    @BeforeAll
    static void start() {
        application = Warehouse.start();
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    private void script(Warehouse.Script script) {
        application.getBean(Warehouse.Scripted.class).set(calls.gid(), call -> {
            repository.save(new Effect(call));
            script.run(call);
        });
    }

    private int effects(Operation operation) {
        return tables.effects(calls.gid(), "1", operation);
    }

    /** The first try fails and leaves nothing. A second one without the script takes effect. */
    private void assertRolledBack(String message) {
        assertThatThrownBy(() -> calls.call(TRY)).hasMessageContaining(message);
        assertThat(effects(TRY)).isZero();
        script(call -> {});
        assertThat(calls.call(TRY)).isEqualTo(Calls.DONE);
        assertThat(effects(TRY)).isOne();
    }

    static void beforeCommit(Runnable listener) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                listener.run();
            }
        });
    }

    private void catchFailureOfService() {
        assertThatThrownBy(() -> service.joining(() -> {
                    throw new IllegalStateException("caught");
                }))
                .hasMessage("caught");
    }

    @Test
    void ownCoordinator_callsTheBeanWithItsOwnTypes() throws InterruptedException {
        ParticipantType<List<Warehouse.Line>, Warehouse.Price> prices = participants.type(
                "prices", new ParameterizedTypeReference<>() {}, new ParameterizedTypeReference<>() {});
        Tcc tcc = application.getBean(Tcc.class);
        Duration maxWait = Duration.ofMinutes(1);

        Warehouse.Price price = tcc.begin(calls.gid())
                .timeout(maxWait)
                .awaitPhase2(maxWait)
                .run(tx -> tx.call(prices, List.of(new Warehouse.Line("tea", 3))))
                .orElseThrow();
        Outcome<?> tooMany = tcc.begin("too-many")
                .timeout(maxWait)
                .run(tx -> tx.call(prices, List.of(new Warehouse.Line("tea", 11))));

        assertThat(price).isEqualTo(new Warehouse.Price(300, LocalDate.of(2030, 1, 2)));
        assertThat(application.getBean(Warehouse.Prices.class).ended()).contains(price);
        assertThat(effects(TRY)).isOne();
        assertThat(tooMany).isInstanceOf(Outcome.Aborted.class).asString().contains("Only 10 pieces");
        assertThat(tables.effects("too-many", "1", TRY)).isZero();
    }

    @Test
    void step_runsThroughItsProxy_inATransactionOfSpringBootsManager() {
        AtomicBoolean joined = new AtomicBoolean();
        script(call ->
                joined.set(!TransactionAspectSupport.currentTransactionStatus().isNewTransaction()));

        assertThat(calls.call(TRY)).isEqualTo(Calls.DONE);
        assertThat(joined).isTrue();
        assertThat(application.getBeansOfType(PlatformTransactionManager.class).values())
                .singleElement()
                .isInstanceOf(JpaTransactionManager.class);
    }

    @Test
    void step_neverJoinsTheCallersTransaction() {
        script(call -> {});
        service.joining(() -> {
            assertThat(calls.call(TRY)).isEqualTo(Calls.DONE);
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        });
        assertThat(effects(TRY)).isOne();
    }

    @Test
    void checkedException_rollsBack() {
        script(call -> {
            throw new IOException("no paper");
        });
        assertRolledBack("no paper");
    }

    @Test
    void jooq_writesInTheStepsTransaction() {
        DSLContext jooq =
                DSL.using(new TransactionAwareDataSourceProxy(application.getBean(DataSource.class)), SQLDialect.H2);
        AtomicInteger attempts = new AtomicInteger();
        script(call -> {
            jooq.insertInto(DSL.table("effects"))
                    .values("", call.gid(), "1", "TRY")
                    .execute();
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("fails once");
            }
        });
        assertThatThrownBy(() -> calls.call(TRY)).hasMessageContaining("fails once");
        assertThat(Stream.of(TRY, TRY).map(calls::call)).containsOnly(Calls.DONE);
        assertThat(effects(TRY)).as("one of the repository, and one of jOOQ").isEqualTo(2);
    }

    @Test
    void markForRollback_isNoSuccess() {
        script(call -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly());
        assertRolledBack("The code has returned, but its transaction is marked");
    }

    @Test
    void caughtFailureOfAListener_isNoSuccess() {
        script(call -> beforeCommit(this::catchFailureOfService));
        assertRolledBack("The code has returned, but its transaction is marked");
    }

    @Test
    void lateWriteThatFails_rollsBackTheGuard() {
        script(call -> beforeCommit(() -> {
            Effect tooLong = new Effect(call);
            tooLong.operation = "longer than its column";
            repository.save(tooLong);
        }));
        assertRolledBack("too long");
    }

    @Test
    void listener_cannotEndTheTransaction() {
        script(call -> beforeCommit(() -> tables.database().execute("ROLLBACK")));

        assertRolledBack("refuses the statement");
    }

    @Test
    void refusalOfAListener_isNoRefusal() {
        script(call -> beforeCommit(() -> {
            throw new RefusedException("too late");
        }));

        assertRolledBack("Only the step itself may refuse");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writesOutsideOfTheTransaction_areRefused(boolean inNewOne) {
        Consumer<Runnable> escape = inNewOne ? service::inNewTransaction : service::withoutTransaction;
        script(call -> escape.accept(() -> tables.write(call)));

        assertThat(calls.call(TRY))
                .isInstanceOf(BranchReply.Refused.class)
                .asString()
                .contains("REQUIRES_NEW");
        assertThat(effects(TRY)).isZero();
    }

    /** Spring translates the exception at the commit, but not if the step flushes. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void optimisticFailure_repeatsTheWholeStep(boolean flushes) {
        EntityManager entities =
                SharedEntityManagerCreator.createSharedEntityManager(application.getBean(EntityManagerFactory.class));
        AtomicInteger attempts = new AtomicInteger();
        script(call -> {
            entities.find(Total.class, 0).tries++;
            if (attempts.incrementAndGet() == 1) {
                CompletableFuture.runAsync(() -> tables.database().update("UPDATE total SET version = version + 1"))
                        .join();
            }
            if (flushes) {
                entities.flush();
            }
        });
        assertThat(calls.call(TRY)).isEqualTo(Calls.DONE);
        assertThat(attempts).hasValue(2);
        assertThat(effects(TRY)).isOne();
    }

    @Test
    void exceptionAfterTheCommit_changesNoReply() {
        script(call -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                service.inNewTransaction(() -> tables.write(calls.of(CANCEL, new byte[0])));
                throw new RefusedException("too late");
            }
        }));
        for (Operation operation : List.of(TRY, CONFIRM)) {
            assertThat(calls.call(operation)).isEqualTo(Calls.DONE);
            assertThat(calls.call(operation)).isEqualTo(Calls.DONE);
            assertThat(effects(operation)).isOne();
        }
        assertThat(effects(CANCEL)).as("new transactions after the commit").isEqualTo(2);
    }

    @Test
    void managerThatHidesItsConnection_stopsTheStart() {
        JpaTransactionManager hiding = new JpaTransactionManager(application.getBean(EntityManagerFactory.class));
        hiding.setJpaDialect(new DefaultJpaDialect());

        BeanStartTest.withoutDatabase()
                .withInitializer(context -> context.getBeanFactory().registerSingleton("manager", hiding))
                .withBean(BeanStartTest.Plain.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("JpaTransactionManager does not share a connection"));
    }
}
