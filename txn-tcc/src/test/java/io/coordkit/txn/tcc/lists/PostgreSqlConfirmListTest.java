package io.coordkit.txn.tcc.lists;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PostgreSqlConfirmListTest extends ConfirmListCases {
    @Override
    String newDatabase() {
        return Servers.shared()
                .postgreSql()
                .createDatabase("lists_" + UUID.randomUUID().toString().substring(0, 8));
    }

    @Test
    void listWhoseCommitFails_isNotAcknowledged() {
        stock.execute("CREATE TABLE once (id INT UNIQUE DEFERRABLE INITIALLY DEFERRED)");
        stock.afterList = list -> list.handle().execute("INSERT INTO once VALUES (1), (1)");

        assertThat(answersTo(reserve("a", "b"))).containsOnly(DONE);

        assertThat(stock.alone).containsExactly("a", "b");
        assertThat(stock.sold()).containsExactlyInAnyOrder("a", "b");
    }

    /** Otherwise the server would choose the victim of a deadlock with a try. */
    @Test
    void list_stopsWaitingBeforeTheServerLooksForDeadlocks() {
        String query = "SELECT CAST(current_setting('lock_timeout') AS INTERVAL)"
                + " BETWEEN '1 ms' AND CAST(current_setting('deadlock_timeout') AS INTERVAL) / 2";
        CompletableFuture<Boolean> isSooner = new CompletableFuture<>();
        stock.afterList = list -> isSooner.complete(
                list.handle().select(query).mapTo(Boolean.class).one());

        assertThat(answersTo(reserve("a", "b"))).containsOnly(DONE);

        assertThat(isSooner).isCompletedWithValue(true);
    }
}
