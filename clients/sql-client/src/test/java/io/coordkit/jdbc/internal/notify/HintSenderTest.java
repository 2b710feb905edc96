package io.coordkit.jdbc.internal.notify;

import static io.coordkit.jdbc.internal.notify.HintedDatabase.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** What a plain connection hears of hints, and when. */
@CoordkitServers
class HintSenderTest {
    private static final String INSERT = "INSERT INTO t VALUES (?)";

    private final List<String> heard = new ArrayList<>();
    private HintedDatabase database;
    private Connection observer;

    @BeforeEach
    void listen() throws SQLException {
        database = new HintedDatabase();
        observer = DriverManager.getConnection(database.url);
        Statements.on(observer).execute("LISTEN coordkit_hint");
    }

    @AfterEach
    void close() throws SQLException {
        observer.close();
        database.close();
    }

    private void awaitHint(String queue) {
        Patiently.await("the hint for " + queue, MAX_WAIT, () -> {
            try {
                for (PGNotification each : observer.unwrap(PGConnection.class).getNotifications(20)) {
                    heard.add(each.getParameter());
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
            return heard.contains("public.t " + queue);
        });
    }

    private static Connection writing(String url, Hint hint) throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        assertThat(hint.update(Statements.on(connection), INSERT, 1)).isOne();
        return connection;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&preferQueryMode=simple", "&stringtype=unspecified", "&prepareThreshold=0"})
    void hint_followsOnlyACommit(String option) throws SQLException {
        String url = database.url + option;
        Hints hints = database.hints(database.pool(url, 10));
        Hint early = hints.forQueue("open");
        try (Connection open = writing(url, early);
                Connection prepared = writing(url, hints.forQueue("prepared"));
                Connection rolledBack = writing(url, hints.forQueue("rolled-back"));
                Connection committed = writing(url, hints.forQueue("committed"))) {
            Statements.on(prepared).execute("PREPARE TRANSACTION '" + database.name + "'");
            early.committed(); // a framework may report the commit of another transaction on this thread
            rolledBack.rollback();
            committed.commit();
            awaitHint("committed");
            assertThat(heard).containsExactly("public.t committed");

            open.commit();
            database.execute("COMMIT PREPARED '" + database.name + "'");
            awaitHint("open");
            awaitHint("prepared");
            assertThat(heard).doesNotContain("public.t rolled-back");
        }
    }

    @Test
    void close_sendsTheLastHint() throws SQLException {
        Hints hints = database.hints(database.pool(database.url, 10));
        try (Connection last = writing(database.url, hints.forQueue("last"))) {
            hints.forQueue("first").committed();
            awaitHint("first");
            last.commit();
            hints.close();
        }
        awaitHint("last");
    }

    /** After a failover, the new primary may not know a transaction. */
    @Test
    void failedStatement_losesOnlyItsOwnHints() throws SQLException {
        String account = asAccount();
        Hints hints = database.hints(database.pool(account, 10));
        database.execute("REVOKE EXECUTE ON FUNCTION pg_notify FROM PUBLIC");
        try (Connection connection = writing(account, hints.forQueue("lost"))) {
            connection.commit();
        }
        Patiently.await("a failed hint", MAX_WAIT, this::hasTriedToSend);

        database.execute("GRANT EXECUTE ON FUNCTION pg_notify TO PUBLIC");
        hints.forQueue("later").committed();
        awaitHint("later");
    }

    private boolean hasTriedToSend() {
        try {
            return Statements.on(observer)
                    .first(
                            row -> true,
                            "SELECT 1 FROM pg_stat_activity WHERE datname = ? AND state = 'idle' AND query LIKE ?",
                            database.name,
                            "%pg_notify(%")
                    .isPresent();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void withoutTheServersFunctions_writesStillCommit() throws SQLException {
        String account = asAccount();
        database.execute("REVOKE EXECUTE ON FUNCTION pg_current_xact_id_if_assigned FROM PUBLIC");
        Hints hints = database.hints(database.pool(account, 10));

        try (Connection connection = writing(account, hints.forQueue("polled"))) {
            connection.commit();
        }
    }

    /** Returns the URL for an account that may only insert. */
    private String asAccount() throws SQLException {
        database.execute("CREATE ROLE " + database.name + "; GRANT INSERT ON t TO " + database.name);
        return database.url + "&options=-c%20role=" + database.name;
    }
}
