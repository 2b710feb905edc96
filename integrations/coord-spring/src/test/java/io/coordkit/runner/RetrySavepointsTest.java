package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import io.coordkit.outbox.Inbox;
import io.coordkit.runner.RetriedMethodsTest.Service;
import io.coordkit.testkit.server.CoordkitServers;
import jakarta.persistence.LockModeType;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.framework.Advised;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A method whose retry has caused a rerun gets a flush and a savepoint from then on. */
@CoordkitServers
@SuppressWarnings("NullAway.Init") // each test begins with open
class RetrySavepointsTest {
    private Shop shop;
    private Service service;
    private JdbcTemplate sql;
    private Cell cell;

    private void open(Stack stack, Server server) {
        shop = RetriedMethodsTest.shop(stack, server);
        service = shop.context().getBean(Service.class);
        sql = new JdbcTemplate(shop.source);
    }

    /** Also causes the first rerun, so {@link Service#run} has its savepoint. */
    private void openAfterARetry(Stack stack, Server server) {
        open(stack, server);
        assertRuns(2, 1, connection -> service.run(failingOnce(this::write)));
    }

    @AfterEach
    void close() {
        shop.close();
    }

    private void write() {
        sql.update(Shop.update(cell.id()));
    }

    private Account account() {
        return shop.entities().find(Account.class, cell.id());
    }

    private void query() {
        shop.entities().createQuery("SELECT COUNT(a) FROM account a").getSingleResult();
    }

    private static Runnable failingOnce(ThrowingCallable attempt) {
        return failingOnce(attempt, new AtomicBoolean());
    }

    /** Reruns of the step that share the flag have no further failure. */
    private static Runnable failingOnce(ThrowingCallable attempt, AtomicBoolean hasFailed) {
        return () -> {
            Throwable failure = catchThrowable(attempt);
            if (!hasFailed.getAndSet(true) || failure != null) {
                throw new IllegalStateException("the tax service has not answered", failure);
            }
        };
    }

    private void assertRuns(int expected, int effects, Inbox.Action step) {
        cell = new Cell(shop, Place.TCC_STEP);
        AtomicInteger runs = new AtomicInteger();
        shop.scripts.put(cell.id(), connection -> {
            runs.incrementAndGet();
            step.run(connection);
        });
        assertThat(catchThrowable(() -> cell.place().call(shop, cell.id()))).isNull();
        cell.assertEffects(effects);
        assertThat(runs).as("runs").hasValue(expected);
    }

    private void assertRerun(int effects, Runnable before, ThrowingCallable attempt) {
        AtomicBoolean hasFailed = new AtomicBoolean();
        assertRuns(2, effects, connection -> {
            before.run();
            service.run(failingOnce(attempt, hasFailed));
        });
    }

    private List<String> sent() throws SQLException {
        return DataSourceUtils.getConnection(shop.source)
                .unwrap(RecordingPool.Sent.class)
                .words();
    }

    @ParameterizedTest
    @EnumSource
    void read_thatFlushesTheStepsChange_commitsInTheRerun(Server server) {
        open(Stack.JPA, server);
        Inbox.Action step = connection -> {
            account().effects++;
            service.run(failingOnce(this::query));
        };
        assertRuns(2, 1, step);
        assertRuns(1, 1, step);
    }

    @ParameterizedTest
    @CsvSource({"JPA, POSTGRESQL", "JPA, MARIADB", "JPA_PREPARED, POSTGRESQL"})
    void savepoint_undoesTheAttempt_andKeepsTheStepsEarlierChange(Stack stack, Server server) {
        openAfterARetry(stack, server);
        String unchanged = shop.account();
        assertRuns(1, 2, connection -> {
            account().effects++;
            service.run(failingOnce(() -> {
                query();
                write();
                shop.entities().find(Account.class, unchanged);
            }));
        });
    }

    @Test
    void attemptThatLeavesStateOutsideTheDatabase_runsTheStepAgain() {
        openAfterARetry(Stack.JPA, Server.POSTGRESQL);
        assertRerun(1, this::account, () -> account().effects++);
        assertRerun(1, this::account, () -> {
            account().effects++;
            query();
        });
        assertRerun(1, () -> {}, () -> {
            write();
            account();
        });
        assertRerun(1, this::account, () -> {
            shop.entities().lock(account(), LockModeType.PESSIMISTIC_WRITE);
            write();
        });

        AtomicInteger events = new AtomicInteger();
        assertRerun(
                1, this::write, () -> shop.context().publishEvent(new Shop.Sold(() -> {}, events::incrementAndGet)));
        assertThat(events).hasValue(1);
    }

    @Test
    void invalidEntityOfTheFailedAttempt_isNotFlushed() {
        openAfterARetry(Stack.JPA, Server.POSTGRESQL);
        AtomicBoolean hasFailed = new AtomicBoolean();
        assertRuns(2, 1, connection -> {
            service.run(failingOnce(
                    () -> {
                        if (!hasFailed.get()) {
                            Account duplicate = new Account();
                            duplicate.id = cell.id();
                            shop.entities().persist(duplicate);
                        }
                    },
                    hasFailed));
            service.run(this::write);
        });
    }

    @Test
    void sessionOfAnotherLibrary_runsTheStepAgain() {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        AtomicBoolean hasFailed = new AtomicBoolean();
        assertRuns(2, 1, connection -> {
            ResourceHolderSupport session = new ResourceHolderSupport() {};
            session.setSynchronizedWithTransaction(true);
            TransactionSynchronizationManager.bindResource(this, session);
            try {
                service.run(failingOnce(this::write, hasFailed));
            } finally {
                TransactionSynchronizationManager.unbindResource(this);
            }
        });
    }

    @Test
    void rollbackOnly_runsTheStepAgain() {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        Runnable attempt = failingOnce(this::write);
        assertRuns(
                2,
                1,
                connection -> service.run(
                        () -> shop.template(PROPAGATION_REQUIRED).executeWithoutResult(status -> attempt.run())));
    }

    @Test
    void batchThatCrossesTheSavepoint_isNeitherLostNorDoubled() {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        assertRuns(1, 1, connection -> {
            try (PreparedStatement batch = connection.prepareStatement(Shop.update(cell.id()))) {
                batch.addBatch();
                service.run(failingOnce(batch::executeBatch));
            }
        });
        AtomicBoolean hasFailed = new AtomicBoolean();
        assertRuns(2, 1, connection -> {
            try (PreparedStatement batch = connection.prepareStatement(Shop.update(cell.id()))) {
                service.run(failingOnce(batch::addBatch, hasFailed));
                batch.executeBatch();
            }
        });
    }

    @Test
    void writeBetweenTwoAttempts_isNotLost() {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        ((Advised) service).addAdvice(1, (MethodInterceptor) call -> {
            write();
            return call.proceed();
        });
        assertRerun(2, () -> {}, this::write);
    }

    @ParameterizedTest
    @EnumSource
    void nestedMethods_returnToTheirOwnSavepoints(Server server) {
        openAfterARetry(Stack.JDBC, server);
        assertRuns(1, 3, connection -> {
            write();
            service.run(failingOnce(() -> {
                write();
                service.run(failingOnce(this::write));
            }));
        });
    }

    @ParameterizedTest
    @EnumSource
    void loop_keepsAtMostOneSavepoint_andTheWritesOfEachLastAttempt(Server server) {
        openAfterARetry(Stack.JDBC, server);
        Runnable failing = () -> {
            write();
            throw new IllegalStateException("the tax service is down");
        };
        assertRuns(1, 10, connection -> {
            for (int i = 0; i < 5; i++) {
                service.run(failingOnce(this::write));
                assertThatThrownBy(() -> service.run(failing)).hasMessage("the tax service is down");
            }
            assertThat(Collections.frequency(sent(), "SAVEPOINT"))
                    .isEqualTo(Collections.frequency(sent(), "RELEASE") + 1);
        });
    }

    @Test
    void savepointThatTheApplicationHasRemoved_isLeftAlone() {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        Runnable failing = () -> service.run(() -> {
            throw new IllegalStateException("the tax service is down");
        });
        assertRuns(1, 1, connection -> {
            shop.template(PROPAGATION_NESTED).executeWithoutResult(status -> assertThatThrownBy(failing::run));
            service.run(this::write);
        });
    }

    @Test
    void otherMethods_getNoSavepoint() {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        assertRuns(1, 1, connection -> {
            int before = sent().size();
            service.runOther(failingOnce(() -> {}));
            assertThat(sent()).hasSize(before);
            write();
        });
    }

    @Test
    void failedStatement_isRetriedInPlace_onPostgreSql() {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        AtomicInteger divisor = new AtomicInteger();
        assertRuns(1, 1, connection -> {
            write();
            service.run(() -> sql.queryForList("SELECT 1 / ?", divisor.getAndIncrement()));
        });
    }

    /** MariaDB rolls back the whole transaction, and PostgreSQL only the attempt. */
    @ParameterizedTest
    @CsvSource({"POSTGRESQL, 1", "MARIADB, 2"})
    void deadlockInTheAttempt_keepsTheStepsEarlierWrite(Server server, int runs) {
        openAfterARetry(Stack.JDBC, server);
        AtomicBoolean hasLost = new AtomicBoolean();
        AtomicBoolean hasFailed = new AtomicBoolean();
        assertRuns(runs, 2, connection -> {
            shop.account(); // the first use of another data source adds a callback
            write();
            service.run(failingOnce(
                    () -> {
                        write();
                        if (!hasFailed.get()) {
                            hasLost.set(Rules.loseDeadlock(shop, connection));
                        }
                    },
                    hasFailed));
        });
        assertThat(hasLost).isTrue();
    }
}
