package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.txn.Codec;
import io.coordkit.txn.outbox.SqlOutbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A message kills each process that delivers it. Once it is stopped, released processes leave it alone too. */
@Tag("compatibility")
class DeadlyMessageTest {
    private static final int DIED = 3;

    @TempDir
    private Path directory;

    @Test
    void afterFiveDeaths_itNeedsAttention_andAllOtherMessagesArrive() throws Exception {
        String url = Database.POSTGRESQL.createUrl();
        try (HikariDataSource pool = pool(url);
                Outbox outbox = SqlOutbox.builder(pool).open()) {
            OutboxAdmin admin = outbox.admin();
            send(outbox, "a", "before");
            String deadly = send(outbox, "a", "deadly");
            String behind = send(outbox, "a", "behind");
            for (int i = 0; i < 10; i++) {
                send(outbox, "b" + i, "healthy");
            }
            BooleanSupplier isStopped = () -> !admin.blocked("mail", "", 1).isEmpty()
                    && admin.messages("mail", null, "", 3).size() == 2;
            int deaths = 0;
            while (diesBefore(isStopped, System.getProperty("java.class.path"), url)) {
                deaths++;
                assertThat(deaths).isLessThanOrEqualTo(5);
            }
            assertThat(admin.show(deadly).orElseThrow().lastError()).contains("5 processes have died");

            String later = send(outbox, "c", "healthy");
            assertThat(diesBefore(() -> admin.show(later).isEmpty(), ReleasedJars.classPath(), url))
                    .isFalse();
            assertThat(admin.messages("mail", null, "", 3))
                    .extracting(OutboxAdmin.Waiting::id)
                    .containsExactly(deadly, behind);
        }
    }

    private boolean diesBefore(BooleanSupplier goal, String classPath, String url) throws IOException {
        Path output = directory.resolve("output");
        try (ChildJvm sender = ChildJvm.startOn(classPath, DeadlyMessageTest.class, output, url)) {
            Patiently.await("the goal or a death", Backlog.MAX_WAIT, () -> !sender.isAlive() || goal.getAsBoolean());
            if (sender.isAlive()) {
                return false;
            }
            assertThat(sender.waitFor(Duration.ZERO))
                    .as(Files.readString(output))
                    .hasValue(DIED);
            return true;
        }
    }

    private static String send(Outbox outbox, String key, String text) throws SQLException {
        return outbox.inTransaction(connection -> outbox.send(connection, "mail", key, Codec.text(), text));
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(1);
        return pool;
    }

    /** A sender, which ends with its parent. */
    public static void main(String[] arguments) throws IOException {
        SqlOutbox.builder(pool(arguments[0]))
                .lease(Duration.ofSeconds(1))
                .pollInterval(Duration.ofMillis(100))
                .open()
                .deliverTo("mail", message -> {
                    if (message.read(Codec.text()).equals("deadly")) {
                        Runtime.getRuntime().halt(DIED);
                    }
                });
        System.in.read();
    }
}
