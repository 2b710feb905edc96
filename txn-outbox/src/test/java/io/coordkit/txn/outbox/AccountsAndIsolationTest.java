package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Accounts with few rights, and the isolation levels that {@link OutboxSurroundingsTest} leaves out. */
@Tag("variant")
class AccountsAndIsolationTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final List<String> received = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void readingIsEnoughForATool_andWritingForAnOutbox(Database database) throws Exception {
        String url = database.create();
        DataSource owner = new UrlDataSource(url);
        SqlOutbox.builder(owner).open().close();
        String user = "u" + UUID.randomUUID().toString().substring(0, 8);
        boolean isPostgreSql = database == Database.POSTGRESQL;
        String onAll = (isPostgreSql ? " ON ALL TABLES IN SCHEMA public TO " : " ON * TO ") + user;
        Database.run(owner, "CREATE USER " + user + (isPostgreSql ? " PASSWORD 'p'" : " IDENTIFIED BY 'p'"));
        Database.run(owner, "GRANT SELECT" + onAll);
        DataSource restricted =
                new UrlDataSource(url.replaceFirst("user=[^&]*(&password=[^&]*)?", "user=" + user + "&password=p"));

        OutboxAdmin admin = SqlOutbox.builder(restricted).openAdmin();
        assertThat(admin.blocked("mail", "", 1)).isEmpty();
        assertThatThrownBy(() -> SqlOutbox.builder(restricted).open()).isInstanceOf(ConfigurationException.class);

        Database.run(owner, "GRANT INSERT, UPDATE, DELETE" + onAll);
        try (Outbox outbox = SqlOutbox.builder(restricted)
                .inboxRetention(Duration.ofSeconds(1))
                .open()) {
            String bad = outbox.inTransaction(connection -> outbox.send("mail", "k", Codec.text(), "bad"));
            outbox.inbox("shop").once("1", connection -> outbox.send("mail", "k", Codec.text(), "good"));
            assertThat(admin.skip(bad, 0, "ann", "malformed")).isTrue();
            outbox.deliverTo("mail", message -> received.add(message.read(Codec.text())));
            for (String table : List.of("coordkit_outbox", "coordkit_outbox_key", "coordkit_inbox")) {
                Patiently.await(
                        "an empty " + table, MAX_WAIT, () -> Database.run(owner, "SELECT COUNT(*) FROM " + table) == 0);
            }
            assertThat(received).containsExactly("good");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, REPEATABLE_READ",
        "MARIADB, READ_UNCOMMITTED",
        "MARIADB, READ_COMMITTED",
        "H2, READ_UNCOMMITTED",
        "H2, REPEATABLE_READ",
        "H2, SERIALIZABLE"
    })
    void onlyCommittedMessagesArrive_andEachRequestTakesEffectOnce(Database database, String level) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (HikariDataSource pool = Database.pool(
                        database.create(), config -> config.setTransactionIsolation("TRANSACTION_" + level));
                Outbox outbox = SqlOutbox.builder(pool)
                        .pollInterval(Duration.ofMillis(10))
                        .open();
                Connection open = pool.getConnection()) {
            outbox.deliverTo("mail", message -> received.add(message.read(Codec.text())));
            open.setAutoCommit(false);
            outbox.send(open, "mail", "other", Codec.text(), "rolled back");
            Inbox inbox = outbox.inbox("shop");
            List<Callable<Boolean>> requests = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                String id = Integer.toString(i / 2);
                requests.add(() -> inbox.once(id, connection -> outbox.send("mail", "k", Codec.text(), id)));
            }
            for (Future<Boolean> request : threads.invokeAll(requests)) {
                request.get();
            }
            open.rollback();

            Patiently.await("the deliveries", MAX_WAIT, () -> received.size() >= 50);
            assertThat(received).hasSize(50).doesNotHaveDuplicates().doesNotContain("rolled back");
        } finally {
            threads.shutdownNow();
        }
    }
}
