package io.coordkit.txn.tcc.lists;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.tcc.ListedStock;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MariaDbConfirmListTest extends ConfirmListCases {
    @Override
    String newDatabase() {
        return Servers.shared()
                .mariaDb()
                .createDatabase("lists_" + UUID.randomUUID().toString().substring(0, 8));
    }

    @Test
    void procedureThatCommits_putsEveryBranchInDoubt() {
        stock.execute("CREATE PROCEDURE commit_early() COMMIT");
        stock.afterList = list -> list.handle().execute("CALL commit_early()");

        assertThat(answersTo(reserve("a", "b", "c"))).containsExactly("HEURISTIC", "HEURISTIC", "HEURISTIC");

        assertThat(stock.alone).isEmpty();
    }

    @Test
    void driverWithoutCounts_confirmsEachAlone() {
        participant.close();
        stock.close();
        stock = new ListedStock(stock.pool.getJdbcUrl() + "&useBulkStmts=true");
        participant = open(1);

        assertThat(answersTo(reserve("a", "b"))).containsOnly(DONE);

        assertThat(stock.sold()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void shortWaitOfAList_doesNotStayOnItsConnection() {
        String query = "SELECT @@SESSION.innodb_lock_wait_timeout";
        List<String> usual = stock.texts(query);
        assertThat(answersTo(reserve("a", "b"))).containsOnly(DONE);
        List<String> afterwards = new ArrayList<>();
        stock.beforeConfirm = (step, product, result) ->
                afterwards.add(step.handle().select(query).mapTo(String.class).one());

        send(reserve("c").get(0)).join();

        assertThat(afterwards).isEqualTo(usual);
    }
}
