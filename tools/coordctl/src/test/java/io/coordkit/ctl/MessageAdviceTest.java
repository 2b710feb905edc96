package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.ServedDestinations;
import io.coordkit.txn.outbox.SqlOutbox;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator finds a message that blocks its key, and does what {@code message show} prints. */
@Tag("extended")
class MessageAdviceTest {
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final String RESTART = "Restart the process in which a call hangs";

    private final HikariDataSource pool = new HikariDataSource();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final CompletableFuture<Boolean> called = new CompletableFuture<>();
    private final Outbox application;
    private final String first;
    private final String behind;
    private Outbox sender;
    private volatile ServedDestinations receiver = new ServedDestinations(Map.of());

    MessageAdviceTest() throws SQLException {
        pool.setJdbcUrl(TxnShop.Store.MARIADB.create());
        pool.setMinimumIdle(1);
        TxnShop.execute(
                pool.getJdbcUrl(),
                "CREATE TABLE booked (n SERIAL, id VARCHAR(36))",
                "CREATE PROCEDURE commit_early() COMMIT");
        application = SqlOutbox.builder(pool).open();
        sender = application;
        first = send();
        behind = send();
    }

    @AfterEach
    void close() {
        end.complete(true);
        sender.close();
        application.close();
        pool.close();
    }

    @Test
    void repairedDestination_needsNoCommand() throws SQLException {
        startSender(TxnShop.LONG, SHORT, message -> {
            receive(message);
            if (!end.isDone()) {
                throw new IOException("the answer is lost");
            }
        });
        assertThat(awaitListed()).contains("the answer is lost", "Repair the destination");
        assertThat(ctl("message show " + behind).out()).contains("has failed", "coordctl message show " + first);
        end.complete(true);
        awaitBooked();
    }

    @Test
    void slowDestination_getsAHigherLimit() throws SQLException {
        startSender(SHORT, SHORT, message -> end.get());
        assertThat(awaitListed()).contains("No answer within", "raise coordkit.outbox.call-timeout");
        restartSender(message -> {
            Thread.sleep(SHORT.multipliedBy(9).toMillis()); // more than the old limit after all its doublings
            receive(message);
        });
        awaitBooked();
    }

    @Test
    void callThatIgnoresItsInterrupt_endsWithARestartOfTheSender() throws SQLException {
        startSender(SHORT, SHORT, message -> hang());
        assertThat(called).succeedsWithin(TxnShop.LONG);
        assertThat(awaitListed()).contains("No answer within", RESTART);
        restartSender(this::receive);
        awaitBooked();
    }

    @Test
    void callThatNeverReturnsInTheReceiver_endsWithItsRestart() throws SQLException {
        Map<String, Destination> hangsOnce = Map.of("mail", message -> {
            receive(message);
            if (!called.isDone()) {
                hang();
            }
        });
        receiver = new ServedDestinations(hangsOnce);
        startSender(
                SHORT,
                SHORT,
                message -> receiver.deliver(message, LogContext.here(message.id()))
                        .toCompletableFuture()
                        .get());
        assertThat(called).succeedsWithin(TxnShop.LONG);
        int before = failures();
        TxnShop.await("a repeat that fails too", () -> failures() >= before + 2);
        assertThat(awaitListed()).contains("No answer within", RESTART);

        receiver = new ServedDestinations(hangsOnce);
        awaitBooked();
    }

    @Test
    void workThatCommittedInItsMiddle_isCompletedByHand_andSkipped() throws SQLException {
        startSender(
                TxnShop.LONG,
                Duration.ofDays(1),
                message -> application.inbox("mail").once(message.id(), connection -> {
                    if (message.id().equals(first)) {
                        Statements.on(connection).execute("CALL commit_early()");
                        throw new SQLException("the second half fails");
                    }
                    book(connection, message.id());
                }));
        awaitListed();
        ctl("message retry " + first);
        TxnShop.await("the repeat", () -> failures() >= 2);
        String skip = "message skip " + first + " --reason TEXT";
        assertThat(awaitListed()).contains("Complete it by hand, and skip the message", "coordctl " + skip);

        application.inTransaction(connection -> book(connection, first));
        ctl(skip);
        awaitBooked();
    }

    private String send() throws SQLException {
        return application.inTransaction(connection -> application.send(connection, "mail", "k", new byte[0]));
    }

    private void startSender(Duration limit, Duration wait, Destination destination) {
        sender = SqlOutbox.builder(pool)
                .pollInterval(SHORT)
                .callTimeout(limit)
                .retryFirst(wait)
                .retryMax(wait)
                .open();
        sender.deliverTo("mail", destination);
    }

    /** The new sender has a long timeout. */
    private void restartSender(Destination destination) {
        WorkGate.close(WorkGate.of(List.of(sender)), Duration.ZERO);
        sender.close();
        startSender(TxnShop.LONG, SHORT, destination);
    }

    private void hang() {
        called.complete(true);
        end.join();
    }

    private void receive(Message message) throws SQLException {
        application.inbox("mail").once(message.id(), connection -> book(connection, message.id()));
    }

    private static int book(Connection connection, String id) throws SQLException {
        return Statements.on(connection).update("INSERT INTO booked (id) VALUES (?)", id);
    }

    private int failures() {
        return application.admin().show(first).orElseThrow().failures();
    }

    /** Returns what {@code message show} prints. */
    private String awaitListed() {
        TxnShop.await("a failure", () -> failures() > 0);
        assertThat(TxnShop.values(ctl("message ls --state attention -o json"), "id"))
                .containsExactly(first);
        return ctl("message show " + first).out();
    }

    private void awaitBooked() throws SQLException {
        TxnShop.await("an empty outbox", () -> application.admin().backlogs().isEmpty());
        List<String> booked = application.inTransaction(connection ->
                Statements.on(connection).list(row -> row.getString(1), "SELECT id FROM booked ORDER BY n"));
        assertThat(booked).containsExactly(first, behind);
    }

    private Ctl ctl(String command) {
        return Ctl.with(Map.of("coordkit.outbox.database", pool.getJdbcUrl()), command.split(" ", -1))
                .expect(ExitCode.DONE);
    }
}
