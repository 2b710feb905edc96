package io.coordkit.txn.tcc;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.sql.SQLTransactionRollbackException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Actions that a step has registered with Jdbi's {@code afterCommit} and {@code afterRollback}. */
class StepActionsTest {
    private final JdbcConnectionPool pool =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "", "");
    private final List<String> actions = new CopyOnWriteArrayList<>();

    @BeforeEach
    void createTable() {
        Jdbi.create(pool).useHandle(db -> db.execute("CREATE TABLE item (id INT)"));
    }

    @AfterEach
    void close() {
        pool.dispose();
    }

    /** Writes a row, and registers actions that note how many rows another connection sees. */
    private void write(Handle db, String name) {
        db.execute("INSERT INTO item VALUES (1)");
        db.afterCommit(() -> actions.add(name + " committed " + rows()));
        db.afterRollback(() -> actions.add(name + " rolled back " + rows()));
    }

    private int rows() {
        return Jdbi.create(pool)
                .withHandle(db -> db.select("SELECT COUNT(*) FROM item")
                        .mapTo(Integer.class)
                        .one());
    }

    /** Calls a participant all of whose steps are this one, and returns the last reply. */
    private BranchReply call(EveryStep step, Operation... operations) throws Exception {
        TxnOrigin origin =
                new TxnOrigin("home", "coordinator/1", 1, Instant.now().plusSeconds(600));
        BranchReply reply = new BranchReply.ReadOnly();
        try (GuardedParticipant stock =
                GuardedParticipant.on(pool, raw("stock"), step).asksNobody().open()) {
            for (Operation operation : operations) {
                reply = stock.call(
                                new BranchCall("gid", "1", "stock", operation, 1, origin, Payload.of(new byte[0]), ""))
                        .toCompletableFuture()
                        .get(1, TimeUnit.MINUTES);
            }
        }
        return reply;
    }

    @Test
    void afterCommit_runsWhenTheWritesAreVisible_andNotForARepeatedCall() throws Exception {
        call(
                step -> write(step.handle(), step.call().operation().name()),
                Operation.TRY,
                Operation.TRY,
                Operation.CONFIRM,
                Operation.CONFIRM);
        assertThat(actions).containsExactly("TRY committed 1", "CONFIRM committed 2");
    }

    @Test
    void afterRollback_runsIfTheTryIsRefused() throws Exception {
        BranchReply reply = call(
                step -> {
                    write(step.handle(), "try");
                    throw new RefusedException("sold out");
                },
                Operation.TRY);
        assertThat(reply).isInstanceOf(BranchReply.Refused.class);
        assertThat(actions).containsExactly("try rolled back 0");
    }

    @Test
    void eachAttempt_runsOnlyItsOwnActions() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        call(
                step -> {
                    write(step.handle(), "attempt " + attempts.incrementAndGet());
                    if (attempts.get() == 1) {
                        throw new SQLTransactionRollbackException("the loser of a deadlock", "40001");
                    }
                },
                Operation.TRY);
        assertThat(actions).containsExactly("attempt 1 rolled back 0", "attempt 2 committed 1");
    }

    @Test
    void actionsOfFurtherHandlesAndInnerTransactions_waitForTheCommitOfTheStep() throws Exception {
        call(
                step -> {
                    step.handle().useTransaction(same -> write(same, "inner"));
                    step.handle().getJdbi().useHandle(further -> write(further, "further"));
                },
                Operation.TRY);
        assertThat(actions).containsExactly("inner committed 2", "further committed 2");
    }

    @Test
    void failingAction_changesNoReply() throws Exception {
        BranchReply reply = call(
                step -> {
                    step.handle().afterCommit(() -> {
                        throw new NoClassDefFoundError("mail");
                    });
                    step.handle().getJdbi().useHandle(further -> write(further, "further"));
                },
                Operation.TRY);
        assertThat(reply).isInstanceOf(BranchReply.Done.class);
        assertThat(actions).containsExactly("further committed 1");
    }
}
