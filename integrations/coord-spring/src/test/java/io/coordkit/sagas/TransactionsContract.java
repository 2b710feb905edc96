package io.coordkit.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import io.coordkit.outbox.Inbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Messages, sagas and inboxes share the transactions of Spring, with each kind of manager. */
abstract class TransactionsContract extends RunningApplication {

    /** Writes a row of the table notes, with the application's own library. */
    abstract void save(String id);

    @Test
    void commit_deliversTheMessageAndRunsTheSaga_butNotBefore() {
        in(PROPAGATION_REQUIRED, status -> {
            save("committed");
            sendAndStart("committed");
            in(PROPAGATION_NOT_SUPPORTED, outside -> assertNeverRuns("committed"));
        });

        assertRuns("committed");
        assertThat(isSaved("committed")).isTrue();
    }

    @Test
    void rollback_dropsBoth_butNotThoseOfANewTransactionInside() {
        in(PROPAGATION_REQUIRED, outer -> {
            sendAndStart("before");
            in(PROPAGATION_REQUIRES_NEW, inner -> sendAndStart("inner"));
            assertRuns("inner");
            sendAndStart("after");
            outer.setRollbackOnly();
        });

        assertNeverRuns("before");
        assertNeverRuns("after");
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @Test
    void cancelInTransaction_commitsWithTheCaller() throws InterruptedException {
        Saga<String> saga = Saga.named("timer", 1, Codec.text()).step(SagaStep.sleep("day", Duration.ofDays(1)));
        SagaRun run = sagas().register(saga).start(saga, "timer", "");

        in(PROPAGATION_REQUIRED, status -> {
            assertThat(run.cancelInTransaction("rolled back")).isTrue();
            status.setRollbackOnly();
        });
        in(PROPAGATION_REQUIRED, status -> {
            save("cancelled");
            assertThat(run.cancelInTransaction("committed")).isTrue();
        });

        assertThat(run.await(MAX_WAIT).reason()).isEqualTo("committed");
        assertThat(isSaved("cancelled")).isTrue();
    }

    @Test
    void signal_commitsWithTheCaller_andItsCompensationWithTheSaga() throws InterruptedException {
        SagaSignal<String> paid = SagaSignal.named("paid", Codec.text());
        AtomicInteger attempts = new AtomicInteger();
        Saga<String> saga = Saga.named("webhook", 1, Codec.text())
                .step(SagaStep.signal(paid, Duration.ofHours(1), (step, input, payment) -> {
                    save("refund " + attempts.incrementAndGet());
                    if (attempts.get() == 1) {
                        throw new IllegalStateException("not yet");
                    }
                }))
                .step(SagaStep.sleep("cool-off", Duration.ofHours(1)));
        SagaRun run = sagas().register(saga).start(saga, "signal", "");
        assertThatIllegalStateException()
                .isThrownBy(() -> sagas().signalInTransaction("signal", paid, "outside"))
                .withMessageContaining("no transaction");
        in(PROPAGATION_REQUIRED, status -> {
            sagas().signalInTransaction("signal", paid, "rolled back");
            status.setRollbackOnly();
        });
        in(PROPAGATION_REQUIRED, status -> {
            save("paid");
            assertThat(sagas().signalInTransaction("signal", paid, "committed")).isEqualTo(SignalOutcome.ACCEPTED);
        });

        assertThat(run.cancel("returned")).isTrue();

        assertThat(run.await(MAX_WAIT).state()).isEqualTo(SagaState.COMPENSATED);
        assertThat(List.of("paid", "refund 1", "refund 2"))
                .filteredOn(this::isSaved)
                .containsExactly("paid", "refund 2");
    }

    @Test
    void withoutATransaction_bothFail() {
        assertRefused("transaction");
        in(PROPAGATION_SUPPORTS, status -> {
            isSaved("binds a connection");
            assertRefused("transaction");
        });
        in(PROPAGATION_REQUIRED, outer -> in(PROPAGATION_NOT_SUPPORTED, inner -> assertRefused("transaction")));
    }

    @Test
    void transactionOnAnotherDataSource_isNotJoined() {
        new TransactionTemplate(new JdbcTransactionManager(h2())).executeWithoutResult(status -> {
            isSaved("binds a connection");
            assertRefused("data source");
        });
    }

    @Test
    void readOnlyTransaction_isRefused() {
        TransactionTemplate readOnly = template(PROPAGATION_REQUIRED);
        readOnly.setReadOnly(true);

        readOnly.executeWithoutResult(status -> {
            assertRefused("read-only");
            assertThatIllegalStateException()
                    .isThrownBy(() -> bean(Inbox.class).once("read", connection -> save("read")))
                    .withMessageContaining("read-only");
        });
    }

    /** Spring still binds the connection then, and {@code @Transactional} joins the ended transaction. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void listenerOfAnEndedTransaction_getsANewOne(boolean commits) {
        List<@Nullable Throwable> mistakes = new ArrayList<>();
        in(PROPAGATION_REQUIRED, status -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    assertOnlySendCommits();
                    assertEndedConnectionIsRefused();
                }

                @Override
                public void afterCompletion(int outcome) {
                    mistakes.add(catchThrowable(() -> {
                        assertEndedConnectionIsRefused();
                        in(PROPAGATION_REQUIRED, joined -> assertOnlySendCommits());
                        in(PROPAGATION_REQUIRES_NEW, fresh -> sendAndStart("listener-" + commits));
                    }));
                }
            });
            if (!commits) {
                status.setRollbackOnly();
            }
        });

        assertThat(mistakes).containsOnlyNulls();
        assertRuns("listener-" + commits);
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    private void assertOnlySendCommits() {
        assertThat(outbox().admin().show(outbox().send("ended", null, new byte[0])))
                .isPresent();
        assertThatIllegalStateException()
                .isThrownBy(() -> sagas().startInTransaction(checkout(), "ended", ""))
                .withMessageContaining("no transaction");
    }

    private void assertEndedConnectionIsRefused() {
        Connection ended = DataSourceUtils.getConnection(bean(DataSource.class));
        List<ThrowingCallable> calls = List.of(
                () -> outbox().send(ended, "ended", null, new byte[0]),
                () -> sagas().start(ended, checkout(), "ended", ""),
                () -> bean(Inbox.class).once(ended, "ended", same -> {}));
        calls.forEach(
                call -> assertThatIllegalStateException().isThrownBy(call).withMessageContaining("BEFORE_COMMIT"));
    }

    @Test
    void localSteps_commitTheirWritesWithTheProgress_orNotAtAll() {
        AtomicInteger attempts = new AtomicInteger();
        scripts().on("steps reserve", () -> {
            int attempt = attempts.incrementAndGet();
            write("reserved-" + attempt);
            if (attempt == 1) {
                throw new IllegalStateException("fails once");
            }
        });
        scripts().on("steps ship", () -> {
            write("shipped");
            throw new RefusedException("no van");
        });
        scripts().on("steps release", () -> write("released"));

        start("steps");

        assertThat(await("steps").state()).isEqualTo(SagaState.COMPENSATED);
        assertWritten("reserved-1", false);
        assertWritten("reserved-2", true);
        assertWritten("shipped", false);
        assertWritten("released", true);
    }

    @Test
    void localStepThatLeavesItsTransaction_needsAttention() {
        scripts().on("leaves reserve", () -> in(PROPAGATION_REQUIRES_NEW, status -> save("left")));

        start("leaves");

        assertThat(await("leaves").needsAttention()).isTrue();
        assertThat(isSaved("left")).isFalse();
    }

    @Test
    void inbox_commitsTheWritesWithTheId_orNotAtAll() throws SQLException {
        Inbox inbox = bean(Inbox.class);
        AtomicInteger attempts = new AtomicInteger();

        assertThatIllegalStateException()
                .isThrownBy(() -> inbox.once("m1", connection -> {
                    write("failed");
                    throw new IllegalStateException("fails once");
                }));
        assertThat(inbox.once("m1", connection -> {
                    write("received-" + attempts.incrementAndGet());
                    if (attempts.get() == 1) {
                        throw new SQLTransactionRollbackException("a deadlock", "40001");
                    }
                }))
                .isTrue();
        assertThat(inbox.once("m1", connection -> write("duplicate"))).isFalse();

        assertWritten("failed", false);
        assertWritten("received-1", false);
        assertWritten("received-2", true);
        assertWritten("duplicate", false);
    }

    @Test
    void inbox_joinsTheCurrentTransaction() throws SQLException {
        Inbox inbox = bean(Inbox.class);
        in(PROPAGATION_REQUIRED, status -> {
            assertThat(catchThrowable(() -> inbox.once("m2", connection -> write("joined"))))
                    .isNull();
            status.setRollbackOnly();
        });

        assertWritten("joined", false);
        assertThat(inbox.once("m2", connection -> {})).isTrue();
    }

    /** Unless it has {@code rollbackFor}, a method with {@code @Transactional} commits after a checked exception. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failureInTheInbox_preventsTheCommitOfHalfTheWork(boolean isChecked) throws SQLException {
        Inbox inbox = bean(Inbox.class);

        assertThatThrownBy(() -> in(
                        PROPAGATION_REQUIRED,
                        status -> assertThatThrownBy(() -> inbox.once("m3" + isChecked, connection -> {
                                    write("half");
                                    if (isChecked) {
                                        throw new SQLException("fails");
                                    }
                                    throw new IllegalStateException("fails");
                                }))
                                .hasMessage("fails")))
                .hasMessageContaining("rollback-only");

        assertWritten("half", false);
        assertThat(inbox.once("m3" + isChecked, connection -> {})).isTrue();
    }

    @Test
    void idThatCannotBeStored_preventsTheCommitWithoutTheWork() {
        in(
                PROPAGATION_REQUIRED,
                status -> database().execute("ALTER TABLE coordkit_inbox ADD CHECK (receiver <> 'refused')"));

        assertThatThrownBy(() -> in(PROPAGATION_REQUIRED, status -> {
                    save("unreceived");
                    assertThatThrownBy(() -> outbox().inbox("refused").once("m4", connection -> {}))
                            .isInstanceOf(SQLException.class);
                }))
                .hasMessageContaining("rollback-only");

        assertThat(isSaved("unreceived")).isFalse();
    }

    @Test
    void checkedExceptionOfSend_preventsTheCommitWithoutTheMessage() {
        in(
                PROPAGATION_REQUIRED,
                status -> database().execute("ALTER TABLE coordkit_outbox ADD CHECK (destination <> 'refused')"));

        assertThatThrownBy(() -> in(PROPAGATION_REQUIRED, status -> {
                    save("unannounced");
                    Connection connection = DataSourceUtils.getConnection(bean(DataSource.class));
                    assertThatThrownBy(() -> outbox().send(connection, "refused", null, new byte[0]))
                            .isInstanceOf(SQLException.class);
                }))
                .hasMessageContaining("rollback-only");

        assertThat(isSaved("unannounced")).isFalse();
    }

    @Test
    void checkedExceptionOfStart_preventsTheCommitWithoutTheSaga() {
        in(
                PROPAGATION_REQUIRED,
                status -> database().execute("ALTER TABLE coordkit_saga ADD CHECK (id <> 'unstorable')"));

        assertThatThrownBy(() -> in(PROPAGATION_REQUIRED, status -> {
                    save("unstarted");
                    Connection connection = DataSourceUtils.getConnection(bean(DataSource.class));
                    assertThatThrownBy(() -> sagas().start(connection, checkout(), "unstorable", ""))
                            .isInstanceOf(SQLException.class);
                }))
                .hasMessageContaining("rollback-only");

        assertThat(isSaved("unstarted")).isFalse();
    }

    @Test
    void callbackThatFailsAfterTheCommit_doesNotRepeatTheWork() throws SQLException {
        AtomicInteger runs = new AtomicInteger();

        outbox().inTransaction(connection -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    throw new IllegalStateException(new SQLTransactionRollbackException("a deadlock", "40001"));
                }
            });
            return runs.incrementAndGet();
        });

        assertThat(runs).hasValue(1);
    }

    /** Writes in three ways: with the application's library, with JdbcTemplate, and as a message. */
    private void write(String id) {
        save(id);
        insert(id + "+");
        send(id);
    }

    private void assertWritten(String id, boolean isExpected) {
        assertThat(List.of(isSaved(id), isSaved(id + "+"))).as(id).containsOnly(isExpected);
        if (isExpected) {
            awaitDelivery(id);
        } else {
            assertNeverRuns(id);
        }
    }

    private void assertRefused(String reason) {
        assertThatIllegalStateException().isThrownBy(() -> send("refused")).withMessageContaining(reason);
        assertThatIllegalStateException()
                .isThrownBy(() -> sagas().startInTransaction(checkout(), "refused", ""))
                .withMessageContaining(reason);
    }
}
