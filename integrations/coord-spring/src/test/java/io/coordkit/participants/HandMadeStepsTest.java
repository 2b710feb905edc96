package io.coordkit.participants;

import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Participants that the application builds itself, whose steps write through Spring. */
@SuppressWarnings("NullAway.Init") // start, before all tests
class HandMadeStepsTest {
    private static ConfigurableApplicationContext application;

    private final DataSource source = application.getBean(DataSource.class);
    private final Warehouse.Service service = application.getBean(Warehouse.Service.class);
    private final Tables tables = new Tables(source);

    enum Way {
        JDBC_TEMPLATE,
        TRANSACTIONAL_BEAN,
        REPOSITORY,
        REPOSITORY_WHOSE_FAILURES_ARE_IGNORED
    }

    @BeforeAll
    static void start() {
        application = Warehouse.start();
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    private GuardedParticipant open(DataSource database, Consumer<StepContext> business) {
        TccSteps<String, Void> steps = TccSteps.of(
                (step, request) -> {
                    business.accept(step);
                    return null;
                },
                (step, request, none) -> business.accept(step),
                (step, request, none) -> business.accept(step));
        return GuardedParticipant.on(database, ParticipantType.of("hand-made", Codec.text()), steps)
                .asksNobody()
                .open();
    }

    private void write(Way way, BranchCall call) {
        EffectRepository repository = application.getBean(EffectRepository.class);
        switch (way) {
            case JDBC_TEMPLATE -> tables.write(call);
            case TRANSACTIONAL_BEAN -> service.joining(() -> tables.write(call));
            case REPOSITORY -> repository.saveAndFlush(new Effect(call));
            case REPOSITORY_WHOSE_FAILURES_ARE_IGNORED -> {
                var _ = catchThrowable(() -> repository.saveAndFlush(new Effect(call)));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void writesThroughSpring_joinTheGuard(Way way) {
        AtomicBoolean fails = new AtomicBoolean();
        Queue<String> actions = new ConcurrentLinkedQueue<>();
        try (GuardedParticipant participant = open(source, step -> {
            step.handle().execute("INSERT INTO effects VALUES ('', ?, 'handle', 'TRY')", step.gid());
            write(way, step.call());
            step.handle().afterCommit(() -> actions.add("committed"));
            step.handle().afterRollback(() -> actions.add("rolled back"));
            if (fails.get()) {
                throw new IllegalStateException("fails, as asked");
            }
        })) {
            Calls calls = new Calls(participant, "home");
            for (Operation operation : List.of(TRY, CONFIRM)) {
                fails.set(true);
                assertThatThrownBy(() -> calls.call(operation)).hasMessageContaining("fails, as asked");
                assertThat(actions).containsOnly("rolled back");
                actions.clear();

                fails.set(false);
                assertThat(Stream.of(operation, operation).map(calls::call)).containsOnly(Calls.DONE);
                assertThat(tables.effects(calls.gid(), "1", operation)).isOne();
                assertThat(actions).containsExactly("committed");
                actions.clear();
            }
            assertThat(tables.effects(calls.gid(), "handle", TRY)).isEqualTo(2);
        }
    }

    @Test
    void firstStep_hasTheTransactionOfSpring() {
        AtomicBoolean inSpring = new AtomicBoolean();
        try (GuardedParticipant participant =
                open(source, step -> inSpring.set(TransactionSynchronizationManager.isSynchronizationActive()))) {
            assertThat(new Calls(participant, "home").call(TRY)).isEqualTo(Calls.DONE);
            assertThat(inSpring).isTrue();
        }
    }

    @Test
    void managerOfJdbc_joinsTheTransactionOfJpa() {
        TransactionTemplate unknown = new TransactionTemplate(new JdbcTransactionManager(source));
        try (GuardedParticipant participant = open(
                new TransactionAwareDataSourceProxy(source),
                step -> unknown.executeWithoutResult(status -> {
                    tables.write(step.call());
                    if (step.call().operation() == CONFIRM) {
                        status.setRollbackOnly();
                    }
                }))) {
            Calls calls = new Calls(participant, "home");
            assertThat(calls.call(TRY)).isEqualTo(Calls.DONE);
            assertThatThrownBy(() -> calls.call(CONFIRM)).hasMessageContaining("rollback-only");
            assertThat(Stream.of(TRY, CONFIRM).map(operation -> tables.effects(calls.gid(), "1", operation)))
                    .containsExactly(1, 0);
        }
    }
}
