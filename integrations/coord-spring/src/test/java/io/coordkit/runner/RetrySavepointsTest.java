package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import io.coordkit.outbox.Inbox;
import io.coordkit.runner.RetriedMethodsTest.Service;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.RefusedException;
import jakarta.persistence.LockModeType;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.SqlSessionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.aop.framework.Advised;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;

/** A method whose retry has caused a rerun gets a flush and a savepoint from then on. */
@CoordkitServers
@SuppressWarnings("NullAway.Init") // each test begins with open
@Tag("extended")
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

    private void openAfterARetry(Stack stack, Server server) {
        open(stack, server);
        earnSavepoint();
    }

    /** Causes the first rerun, so {@link Service#run} has its savepoint. */
    private void earnSavepoint() {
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

    interface Accounts {
        @Select("SELECT COUNT(*) FROM account")
        int count();
    }

    private Accounts myBatis() throws Exception {
        SqlSessionFactoryBean bean = new SqlSessionFactoryBean();
        bean.setDataSource(shop.source);
        SqlSessionFactory factory = Objects.requireNonNull(bean.getObject());
        factory.getConfiguration().addMapper(Accounts.class);
        return new SqlSessionTemplate(factory).getMapper(Accounts.class);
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
        ThrowingCallable call = () -> cell.place().call(shop, cell.id());
        Throwable failure = catchThrowable(call);
        // After a slow run, the participant leaves the next one to its coordinator.
        boolean isBusy = failure != null && failure.getCause() instanceof ParticipantBusyException;
        assertThat(isBusy ? catchThrowable(call) : failure).isNull();
        cell.assertEffects(effects);
        assertThat(runs).as("runs").hasValue(expected);
    }

    /** The method loses its savepoint, so this restores it. */
    private void assertRerun(int effects, Runnable before, ThrowingCallable attempt) {
        AtomicBoolean hasFailed = new AtomicBoolean();
        assertRuns(2, effects, connection -> {
            before.run();
            service.run(failingOnce(attempt, hasFailed));
        });
        earnSavepoint();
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
        assertRuns(1, 2, connection -> {
            account().effects++;
            service.run(failingOnce(() -> {
                query();
                write();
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
        assertRerun(1, () -> {}, () -> {
            write();
            shop.context().publishEvent(new Shop.Sold(() -> {}, events::incrementAndGet));
        });
        assertThat(events).hasValue(1);
    }

    /** The first query of MyBatis binds a session, and registers a callback. */
    @Test
    void attemptThatOnlyReadsWithMyBatis_isRetriedInPlace() throws Exception {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        Accounts accounts = myBatis();
        assertRuns(1, 1, connection -> {
            write();
            service.run(failingOnce(accounts::count));
        });
    }

    @Test
    void changeThatOnlyASavepointReveals_commitsInTheRerun() {
        openAfterARetry(Stack.JPA, Server.POSTGRESQL);
        assertRuns(2, 1, connection -> {
            Account account = account();
            service.run(failingOnce(() -> account.effects = 1));
        });
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, false", "POSTGRESQL, true", "MARIADB, false"})
    void failedFlush_runsTheStepAgainWithoutIt(Server server, boolean refusesAfterFailure) {
        openAfterARetry(Stack.JPA, server);
        shop.outside.execute("ALTER TABLE account ADD CONSTRAINT not_negative CHECK (effects >= 0)");
        Inbox.Action step = connection -> {
            Account account = account();
            account.effects = -1;
            try {
                service.run(() -> sql.queryForList("SELECT 1"));
            } catch (RuntimeException e) {
                throw refusesAfterFailure ? new RefusedException("no price") : e;
            }
            account.effects = 1;
        };
        assertRuns(2, 1, step);
        assertRuns(1, 1, step);
        earnSavepoint(); // the flush may have failed only once, for example on an optimistic lock
        assertRuns(1, 1, connection -> service.run(failingOnce(this::write)));
    }

    @Test
    void longLoop_getsALimitedNumberOfFlushes_andThenRunsTheStepAgain() {
        openAfterARetry(Stack.JPA, Server.POSTGRESQL);
        AtomicBoolean hasFailed = new AtomicBoolean();
        assertRuns(2, 1, connection -> {
            AtomicInteger flushes = new AtomicInteger();
            shop.entities().unwrap(Session.class).addEventListeners(new SessionEventListener() {
                @Override
                public void flushStart() {
                    flushes.incrementAndGet();
                }
            });
            account();
            for (int i = 0; i < 150; i++) {
                service.run(() -> {});
            }
            assertThat(flushes).hasValue(100);
            service.run(failingOnce(this::write, hasFailed));
        });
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
    void writeBesideASessionOfMyBatis_runsTheStepAgain() throws Exception {
        openAfterARetry(Stack.JDBC, Server.POSTGRESQL);
        assertRerun(1, myBatis()::count, this::write);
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
        Runnable attempt = failingOnce(this::write);
        assertRuns(2, 2, connection -> service.run(attempt));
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
