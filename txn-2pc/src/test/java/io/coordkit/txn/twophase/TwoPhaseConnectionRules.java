package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.TooLate;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** What the body may do with its connections, and for how long. */
abstract class TwoPhaseConnectionRules extends TwoPhaseTimeoutRules {

    @Test
    void X14_whatTheBodyMayNotDo() throws Exception {
        TwoPhase coordinator = coordinator();
        assertThat(coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
                    assertThatThrownBy(() -> tx.connection("orders").commit()).isInstanceOf(SQLException.class);
                    assertThatThrownBy(() -> tx.connection("nowhere"))
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining("nowhere")
                            .hasMessageContaining("orders");
                    assertThatThrownBy(() -> tx.enlist(raw("orders"), new byte[0]))
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining("orders");
                    return "fine";
                }))
                .isInstanceOf(Outcome.Committed.class);
    }

    /** Connection, statement and unread result that a body has kept after its end. */
    private record Kept(TwoPhaseTransaction tx, Connection connection, Statement statement, ResultSet rows, Jdbi jdbi) {
        static Kept of(TwoPhaseTransaction tx) throws SQLException {
            Connection connection = tx.connection("orders");
            Statement statement = connection.createStatement();
            return new Kept(
                    tx,
                    connection,
                    statement,
                    statement.executeQuery("SELECT id FROM item"),
                    XaDatabase.jdbi(tx, "orders"));
        }

        void requireUseless() throws SQLException {
            String insert = "INSERT INTO item VALUES ('straggler')";
            for (ThrowingCallable use : List.<ThrowingCallable>of(
                    () -> execute(connection, insert),
                    () -> connection.prepareStatement(insert).close(),
                    connection::getMetaData,
                    connection::getAutoCommit,
                    () -> statement.execute(insert),
                    () -> execute(statement.getConnection(), insert),
                    statement::cancel,
                    rows::next,
                    () -> rows.getStatement().execute(insert),
                    () -> jdbi.useHandle(handle -> handle.execute(insert)),
                    () -> execute(tx.connection("orders"), insert),
                    () -> execute(tx.connection("stock"), insert))) {
                assertThatThrownBy(use).hasStackTraceContaining("ransaction '" + tx.gid() + "'");
            }
            assertThat(connection.isClosed()).isTrue();
            assertThat(statement.isClosed()).isTrue();
            rows.close();
            statement.close();
            connection.close();
        }
    }

    @Test
    void X49_whatABodyWasLent_isOfNoUseAfterIt() throws Exception {
        orders = orders.withMaxConnections(1);
        List<TwoPhaseBody<String>> bodies = List.of(tx -> "committed", tx -> {
            throw new IllegalArgumentException("rolled back");
        });
        for (boolean onePhase : new boolean[] {false, true}) {
            TwoPhaseCoordinator.Builder parts = builder("first");
            TwoPhase coordinator = open(onePhase ? parts.onePhase() : parts);
            for (boolean readOnly : new boolean[] {true, false}) {
                for (TwoPhaseBody<String> body : bodies) {
                    useless(coordinator, readOnly, body);
                }
            }
            coordinator.close();
        }
        assertThat(items(orders)).isNotEmpty().allMatch(item -> item.startsWith("next"));
    }

    @Test
    void X49_whatABodyHasLeftAtWork_keepsNobodyPastTheTimeout() throws Exception {
        assertThat(leaveAtWork(open(builder("first")))).isInstanceOf(Outcome.Aborted.class);
    }

    @Test
    void X49_whatABodyHasLeftAtWork_keepsNobodyPastTheTimeout_norItsLocks_whenItWasToCommitInOnePhase()
            throws Exception {
        assertThat(leaveAtWork(open(builder("first").onePhase()))).isNotInstanceOf(Outcome.Committed.class);
    }

    private Outcome<String> leaveAtWork(TwoPhase coordinator) throws Exception {
        String endless = sleep(orders.source());
        connect(coordinator);
        CompletableFuture<String> atWork = new CompletableFuture<>();
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        Outcome<String> outcome = coordinator
                .begin(gid)
                .timeout(Duration.ofSeconds(2))
                .run(tx -> {
                    Statement statement = tx.connection("orders").createStatement();
                    Thread worker = new Thread(() -> {
                        try {
                            statement.execute(endless);
                        } catch (SQLException e) {
                            // Its connection was closed.
                        }
                        atWork.complete("ended");
                    });
                    worker.start();
                    await("it is at work", () -> isInDriver(worker));
                    return "value";
                });
        TooLate.check(end, "an answer, which is %s", outcome);
        assertThat(atWork.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("ended");
        return outcome;
    }

    private static boolean isInDriver(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().matches("(org\\.h2|com\\.mysql|org\\.postgresql)\\..*"));
    }

    private void useless(TwoPhase coordinator, boolean readOnly, TwoPhaseBody<String> body) throws Exception {
        CompletableFuture<Kept> keeping = new CompletableFuture<>();
        try {
            Outcome<String> _ = coordinator
                    .begin("kept-" + UUID.randomUUID())
                    .timeout(MAX_WAIT)
                    .awaitPhase2(MAX_WAIT)
                    .run(tx -> {
                        if (readOnly) {
                            tx.readOnly("orders");
                        }
                        keeping.complete(Kept.of(tx));
                        return body.run(tx);
                    });
        } catch (IllegalArgumentException e) {
            // The failure is expected.
        }
        Kept kept = keeping.join();
        kept.requireUseless(); // while no transaction uses the connection
        String next = "next-" + UUID.randomUUID();
        assertThat(coordinator
                        .begin(next)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            insert(tx, "orders", next);
                            kept.requireUseless();
                            return next;
                        }))
                .isEqualTo(new Outcome.Committed<>(next, next));
    }

    @Test
    void X49_whatABodyWasLent_isOfNoUse_whenItsConnectionIsTakenFromIt() throws Exception {
        OpenDatabase database = OpenDatabase.open(asSeen(orders), identity());
        for (int way = 0; way < 3; way++) {
            XaBranch branch = begin(database, "lost".repeat(way + 1));
            switch (way) {
                case 0 -> database.abort(branch);
                case 1 -> database.forget(branch);
                default -> database.discard(branch);
            }
            assertThatThrownBy(() -> branch.lent().createStatement())
                    .as("way %s", way)
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining(gid);
        }
        database.close();
    }

    /** Writes on the kept connection until that is refused, and returns the refusal. */
    private static Exception straggle(Connection kept, String prefix, AtomicInteger written) {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (System.nanoTime() - end < 0) {
            try {
                execute(kept, "INSERT INTO item VALUES ('" + prefix + written.get() + "')");
                written.incrementAndGet();
            } catch (SQLException e) {
                return e;
            }
        }
        return new IllegalStateException("It was not refused");
    }

    @Test
    void X49_whatABodyHasBegun_endsBeforeItsBranchDoes_orIsRefused() throws Exception {
        orders = orders.withMaxConnections(1);
        TwoPhase coordinator = coordinator();
        for (int round = 0; round < 10; round++) {
            boolean fails = round % 2 == 1;
            String prefix = "s" + round + "-";
            AtomicInteger written = new AtomicInteger();
            CompletableFuture<Exception> refused = new CompletableFuture<>();
            run(coordinator, gid + round, fails, tx -> {
                Connection kept = tx.connection("orders");
                new Thread(() -> refused.complete(straggle(kept, prefix, written))).start();
                await("it writes", () -> written.get() > 0 || refused.isDone());
            });
            run(coordinator, gid + round + "next", !fails, tx -> insert(tx, "orders", prefix + "next"));
            assertThat(refused.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining(gid + round);
            Predicate<String> isNext = item -> item.endsWith("next");
            List<String> items = items(orders).stream()
                    .filter(item -> item.startsWith(prefix))
                    .toList();
            assertThat(items.stream().filter(isNext.negate())).hasSize(fails ? 0 : written.get());
            assertThat(items.stream().filter(isNext)).hasSize(fails ? 1 : 0);
        }
    }

    /** A body that writes. */
    @FunctionalInterface
    private interface Writing {
        void by(TwoPhaseTransaction tx) throws SQLException;
    }

    private static void run(TwoPhase coordinator, String gid, boolean fails, Writing writing) throws Exception {
        try {
            assertThat(coordinator
                            .begin(gid)
                            .timeout(MAX_WAIT)
                            .awaitPhase2(MAX_WAIT)
                            .run(tx -> {
                                writing.by(tx);
                                if (fails) {
                                    throw new IllegalArgumentException("no");
                                }
                                return gid;
                            }))
                    .isEqualTo(new Outcome.Committed<>(gid, gid));
        } catch (IllegalArgumentException e) {
            assertThat(fails).isTrue();
        }
    }
}
