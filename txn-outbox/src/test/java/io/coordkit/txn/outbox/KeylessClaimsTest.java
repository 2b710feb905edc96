package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.BackendUnreachableException;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.outbox.Outbox;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On PostgreSQL, the statement that reads a page also claims its new messages without keys. */
@Tag("extended")
class KeylessClaimsTest extends Deliveries {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String TAKE = "SKIP LOCKED";
    private static final String SEPARATE_CLAIM = "; UPDATE [\\w\".]+ SET claim = \\?";

    private final String url = Database.POSTGRESQL.create();
    private final HikariDataSource pool = pool(url);
    private final Outbox outbox = open(quick(pool).lease(HOUR));
    private final Queue<String> statements = new ConcurrentLinkedQueue<>();

    /** Returns the IDs in the order of the table. */
    private List<String> sendKeyless(int count) throws SQLException {
        return outbox.inTransaction(connection -> IntStream.range(0, count)
                .mapToObj(i -> outbox.send("mail", null, new byte[0]))
                .sorted()
                .toList());
    }

    private void change(String id, String columns) {
        Database.run(pool, "UPDATE coordkit_outbox SET " + columns + " WHERE id = '" + id + "'");
    }

    private static MessageClaims claims(DataSource source) {
        SqlClient client = new SqlClient(source, "The database of the outbox");
        OutboxSql sql = OutboxSql.of(client.start(Optional.empty(), OutboxTables::ensure));
        return new MessageClaims(client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE), sql, HOUR);
    }

    private static List<String> take(MessageClaims claims, int room, long newest) {
        return claims
                .take(DeliveryCrashes.newClaim(0), "mail", MessageKey.FIRST, 8, room, newest, () -> Long.MAX_VALUE)
                .stream()
                .filter(MessageClaims.Read::isTaken)
                .map(row -> row.message().id())
                .toList();
    }

    private List<String> take(int room) {
        return take(claims(pool), room, Long.MAX_VALUE);
    }

    private void deliver(Outbox sender) {
        sender.deliverTo("mail", message -> arrived.add(message.id()));
    }

    @Test
    void take_getsTheFirstFreeMessages_andPassesThoseThatAnotherSenderIsClaiming() throws SQLException {
        List<String> ids = sendKeyless(6);
        assertThat(take(1)).containsExactly(ids.get(0));

        try (Connection other = pool.getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute("SELECT 1 FROM coordkit_outbox WHERE id = '" + ids.get(1) + "' FOR UPDATE");
            assertThat(take(2)).containsExactly(ids.get(2), ids.get(3));
            other.rollback();
        }

        assertThat(take(8)).containsExactly(ids.get(1), ids.get(4), ids.get(5));
    }

    @Test
    void take_leavesRepeats_andMessagesThatAreYoungerThanThePass() throws SQLException {
        List<String> ids = sendKeyless(4);
        change(ids.get(0), "created_ms = 1, failures = 1, due_ms = 1");
        change(ids.get(1), "created_ms = 1");
        change(ids.get(3), "created_ms = created_ms + 3600000"); // a clock rollback

        assertThat(take(claims(pool), 8, 1)).containsExactly(ids.get(1), ids.get(3));
    }

    @Test
    void aStatementThatArrivesLate_takesNothing_butStillReadsThePage() throws SQLException {
        sendKeyless(2);
        MessageClaims claims = claims(pool);
        long past = claims.now() - 1;

        assertThat(claims.take(DeliveryCrashes.newClaim(0), "mail", MessageKey.FIRST, 8, 8, Long.MAX_VALUE, () -> past))
                .hasSize(2)
                .noneMatch(row -> row.isOffered() || row.isTaken());
    }

    @Test
    @SuppressWarnings("NullAway") // an empty table never asks for the open batches
    void aStatementThatWasNeverSent_leavesNothingToGiveBack() {
        ScanPages pages = new ScanPages("mail", AttemptKind.FIRST, claims(pool), null);
        pages.read(MessageKey.FIRST, 8, 8, Long.MAX_VALUE);
        pages.used();
        pool.close();

        assertThatThrownBy(() -> pages.read(MessageKey.FIRST, 8, 8, Long.MAX_VALUE))
                .isInstanceOf(BackendUnreachableException.class);
        assertThatCode(pages::giveBack).doesNotThrowAnyException();
    }

    @Test
    void take_leavesTheRoomToAbandonedClaims_andToMessagesWithKeys() throws SQLException {
        List<String> ids = sendKeyless(2);
        change(ids.get(0), "claim = 7, due_ms = 1");
        assertThat(take(1)).isEmpty();

        change(ids.get(0), "claim = NULL, due_ms = 0");
        send(outbox, "mail", "key");
        assertThat(take(1)).isEmpty();
    }

    @Test
    void serializableSessions_takeNothing_andStillDeliver() throws SQLException {
        List<String> ids = sendKeyless(2);
        HikariDataSource strict = pool(url + "&options=-c%20default_transaction_isolation=serializable");
        assertThat(take(claims(strict), 8, Long.MAX_VALUE)).isEmpty();

        deliver(open(quick(strict)));
        ids.forEach(this::awaitArrival);
    }

    @Test
    void severalSenders_deliverEachMessageOnce_withoutASeparateClaim() throws SQLException {
        for (int i = 0; i < 4; i++) {
            deliver(open(
                    SqlOutbox.builder(Proxies.preparing(pool(url), this::note)).pollInterval(Duration.ofMillis(10))));
        }
        List<String> ids = sendKeyless(1000);

        await("an empty table", () -> Database.run(pool, "SELECT COUNT(*) FROM coordkit_outbox") == 0);
        assertThat(arrived.stream().sorted()).containsExactlyElementsOf(ids);
        assertThat(statements).anyMatch(sql -> sql.contains(TAKE));
        assertThat(statements).noneMatch(sql -> sql.matches(".*" + SEPARATE_CLAIM + ".*"));
    }

    private String note(String sql) {
        statements.add(sql);
        return sql;
    }

    @Test
    void repeatsSuspectsAndAbandonedClaims_areFoundAmongNewMessages() throws SQLException {
        List<String> ids = new ArrayList<>(sendKeyless(600));
        change(ids.get(5), "failures = 1, due_ms = 1");
        change(ids.get(150), "due_ms = 1, claim = " + DeliveryCrashes.newClaim(0));
        change(ids.get(300), "due_ms = 1, claim = " + DeliveryCrashes.newClaim(2));
        String deadly = ids.remove(450);
        change(deadly, "due_ms = 1, claim = " + DeliveryCrashes.newClaim(4));

        deliver(outbox);

        warnings.await("needs attention", "coordctl message retry " + deadly);
        await("all other messages", () -> arrived.size() >= ids.size());
        assertThat(arrived.stream().sorted()).containsExactlyElementsOf(ids);
    }

    @Test
    void aMessageThatIsFreeAgainWhileItsCallRuns_getsNoSecondCall() throws SQLException {
        String slow = sendKeyless(1).get(0);
        outbox.deliverTo("mail", message -> {
            arrived.add(message.id());
            if (message.id().equals(slow)) {
                end.get();
            }
        });
        awaitArrival(slow);

        // Another sender has taken it over, and has given it back.
        long changed = Database.run(pool, "UPDATE coordkit_outbox SET claim = NULL, due_ms = 0 RETURNING xmin::text");
        String isFreeAgain = "SELECT COUNT(*) FROM coordkit_outbox WHERE claim IS NULL AND xmin::text <> '%d'";
        await("a sweep that gives it back", () -> Database.run(pool, isFreeAgain.formatted(changed)) == 1);

        assertThat(arrived).containsExactly(slow);
    }

    @Test
    void tableWithoutHeaders_isDelivered() throws SQLException {
        String id = sendKeyless(1).get(0);
        Database.run(pool, "ALTER TABLE coordkit_outbox DROP COLUMN headers");
        try (Connection report = pool.getConnection();
                Statement statement = report.createStatement()) {
            report.setAutoCommit(false);
            statement.execute("SELECT * FROM coordkit_outbox"); // so the start cannot add the column
            deliver(open(quick(pool)));

            awaitArrival(id);
        }
    }

    /** After a timeout, the statement is retried at once. The lease is longer than the test. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostAnswer_leavesNoClaim_andIsNoDeath(boolean isTimeout) throws SQLException {
        List<String> ids = sendKeyless(3);
        SQLException loss = isTimeout ? new SQLTimeoutException("no answer") : new SQLException("lost", "08006");
        AtomicBoolean isLost = new AtomicBoolean();

        open(SqlOutbox.builder(losingFirstTake(isLost, loss)).lease(HOUR)).deliverTo("mail", message -> {
            long claim = Database.run(pool, "SELECT claim FROM coordkit_outbox WHERE id = '" + message.id() + "'");
            arrived.add(message.id() + " after " + DeliveryCrashes.before(claim) + " deaths");
        });

        ids.forEach(id -> awaitArrival(id + " after 0 deaths"));
        assertThat(isLost).isTrue();
    }

    /** The server runs the statement, and the driver then throws. */
    private DataSource losingFirstTake(AtomicBoolean isLost, SQLException loss) {
        Proxies.Change losing = (method, arguments, call) -> {
            Object answer = call.call();
            if (method.equals("execute") && !isLost.getAndSet(true)) {
                throw loss;
            }
            return answer;
        };
        Proxies.Change preparing = (method, arguments, call) -> {
            Object made = call.call();
            return made instanceof PreparedStatement statement && ((String) arguments[0]).contains(TAKE)
                    ? Proxies.around(PreparedStatement.class, statement, losing)
                    : made;
        };
        return Proxies.around(DataSource.class, pool, (method, arguments, call) -> {
            Object made = call.call();
            return made instanceof Connection connection
                    ? Proxies.around(Connection.class, connection, preparing)
                    : made;
        });
    }
}
