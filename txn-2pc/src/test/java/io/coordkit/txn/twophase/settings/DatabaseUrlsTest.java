package io.coordkit.txn.twophase.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** The URLs that a user of MySQL or MariaDB writes first. */
class DatabaseUrlsTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private static String accounts(String name) {
        String url = Servers.shared().mariaDb().createDatabase(name).replace("jdbc:mysql:", "jdbc:mariadb:");
        Jdbi.create(url).useHandle(db -> db.execute("CREATE TABLE account AS SELECT 100 balance"));
        return url;
    }

    private static int balance(String url) {
        return Jdbi.create(url)
                .withHandle(db -> db.select("SELECT balance FROM account")
                        .mapTo(int.class)
                        .one());
    }

    private static Outcome<String> transfer(Coordkit kit, String gid, boolean isRefused) throws InterruptedException {
        return kit.twoPhase().begin(gid).timeout(MAX_WAIT).run(tx -> {
            tx.connection("north").createStatement().execute("UPDATE account SET balance = balance - 70");
            tx.connection("south").createStatement().execute("UPDATE account SET balance = balance + 70");
            if (isRefused) {
                throw new RefusedException("not today");
            }
            return gid;
        });
    }

    @Test
    void urlOfMariaDbsDriver_commitsAndRollsBack() throws InterruptedException {
        String north = accounts("urls_north");
        String south = accounts("urls_south");
        CoordkitConfig config = CoordkitConfig.fromMap(Map.of(
                "coordkit.two-phase.log", north,
                "coordkit.two-phase.databases.north.jdbc-url", north,
                "coordkit.two-phase.databases.south.jdbc-url", south));
        try (Coordkit kit = Patiently.open(() -> Coordkit.open(config))) {
            assertThatThrownBy(() -> transfer(kit, "refused", true)).isInstanceOf(RefusedException.class);
            assertThat(transfer(kit, "paid", false)).isInstanceOf(Outcome.Committed.class);
            kit.awaitIdle(MAX_WAIT);
        }
        assertThat(List.of(balance(north), balance(south))).containsExactly(30, 170);
    }

    @Test
    void urlWithoutADatabase_getsAdviceThatFitsMySql() {
        MysqlDataSource source = new MysqlDataSource();
        source.setUrl(Servers.shared().mariaDb().createDatabase("urls_none").replaceFirst("/\\w+\\?", "/?"));

        assertThatThrownBy(() -> {
                    try (Coordkit kit = Coordkit.on(source).open()) {
                        kit.twoPhase();
                    }
                })
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("Add the database to the URL")
                .hasMessageNotContaining("search_path");
    }
}
