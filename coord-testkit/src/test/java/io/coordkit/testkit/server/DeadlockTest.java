package io.coordkit.testkit.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class DeadlockTest {

    /** InnoDB rolls back the transaction that has changed fewer rows. */
    @Test
    void victimWithMoreChanges_isReported() throws Exception {
        String url = Servers.shared().mariaDb().createDatabase("wrong_victim");
        try (Deadlock deadlock = new Deadlock(DriverManager.getConnection(url));
                Connection victim = DriverManager.getConnection(url);
                Statement statement = victim.createStatement()) {
            statement.execute("CREATE TABLE more (id INT PRIMARY KEY)");
            victim.setAutoCommit(false);
            for (int id = 0; id < 1_000; id++) {
                statement.execute("INSERT INTO more VALUES (" + id + ")");
            }

            assertThatThrownBy(() -> deadlock.strike(victim))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("wrong victim");
        }
    }
}
