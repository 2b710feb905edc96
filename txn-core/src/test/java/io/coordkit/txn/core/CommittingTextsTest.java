package io.coordkit.txn.core;

import static io.coordkit.txn.core.LocalWorkContract.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the search for committing statements with what real servers do. A text that ends the transaction must be
 * rejected, or noticed afterwards. A valid text that leaves the transaction open must not be rejected.
 */
@Tag("extended")
class CommittingTextsTest {
    private static final long SEED = Long.getLong("coordkit.texts.seed", 1);
    private static final int TEXTS = Integer.getInteger("coordkit.texts.count", 600);

    @Test
    void postgreSql() throws SQLException {
        String url = Servers.shared().postgreSql().createDatabase("texts") + "&options=-c%20synchronous_commit=off";
        check(url, "SET standard_conforming_strings = on");
        // In this mode the server divides the text into statements. Otherwise the driver does.
        check(url + "&preferQueryMode=simple", "SET standard_conforming_strings = on");
        check(url + "&preferQueryMode=simple", "SET standard_conforming_strings = off");
    }

    @Test
    void mariaDb() throws SQLException {
        checkModes(Servers.shared().mariaDb().createDatabase("texts"));
    }

    @Test
    @Tag("conformance")
    void mySql() throws SQLException {
        checkModes(Servers.shared().mySql().createDatabase("texts"));
    }

    @Test
    void h2() throws SQLException {
        check(Servers.shared().h2().createDatabase("texts"), "SET MODE REGULAR");
    }

    private static void checkModes(String url) throws SQLException {
        for (String mode : List.of("", "NO_BACKSLASH_ESCAPES", "ANSI_QUOTES")) {
            check(url + "&allowMultiQueries=true", "SET sql_mode = '" + mode + "'");
        }
    }

    private static void check(String url, String setting) throws SQLException {
        RandomTexts texts = new RandomTexts(SEED + setting.hashCode());
        List<String> wrong = new ArrayList<>();
        int ending = 0;
        int harmless = 0;
        try (Connection session = DriverManager.getConnection(url)) {
            execute(session, setting);
            execute(session, "CREATE TABLE IF NOT EXISTS marks (id INT)");
            for (int i = 0; i < TEXTS; i++) {
                String text = texts.next();
                Run plain = run(session, text, false);
                if (plain.ended()) {
                    ending++;
                    Run lent = run(session, text, true);
                    if (lent.ended() && !lent.noticed()) {
                        wrong.add("missed: " + text);
                    }
                } else if (!plain.failed() && !text.contains("/*!") && !text.contains("autocommit")) {
                    harmless++;
                    if (run(session, text, true).noticed()) {
                        wrong.add("refused: " + text);
                    }
                }
            }
        }
        assertThat(wrong.stream()
                        .map(text -> text.replace("\r", "\\r").replace("\n", "\\n"))
                        .limit(10))
                .as("seed %d after %s", SEED, setting)
                .isEmpty();
        assertThat(ending).as("texts that end the transaction").isGreaterThan(TEXTS / 50);
        assertThat(harmless).as("harmless texts").isGreaterThan(TEXTS / 50);
    }

    /**
     * @param ended whether the earlier write was committed, or rolled back although the text has succeeded
     * @param noticed whether the borrowed connection has rejected the text, or reported the end of the transaction
     */
    private record Run(boolean ended, boolean failed, boolean noticed) {}

    private static Run run(Connection session, String text, boolean lend) throws SQLException {
        session.setAutoCommit(false);
        execute(session, "INSERT INTO marks VALUES (1)");
        RestrictedConnection lent =
                new RestrictedConnection(session, new CommitBlocker(session, "texts", inDoubt -> {}));
        boolean failed = false;
        boolean noticed = false;
        try {
            execute(lend ? lent.connection() : session, text);
        } catch (SQLException e) {
            failed = true;
            noticed = e instanceof SQLFeatureNotSupportedException || "2D000".equals(e.getSQLState());
        }
        boolean lost = !failed && !isMarked(session);
        execute(session, "ROLLBACK");
        session.setAutoCommit(true);
        boolean committed = isMarked(session);
        if (committed) {
            execute(session, "DELETE FROM marks");
        }
        return new Run(lost || committed, failed, noticed);
    }

    private static boolean isMarked(Connection session) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet rows = statement.executeQuery("SELECT 1 FROM marks")) {
            return rows.next();
        }
    }
}
