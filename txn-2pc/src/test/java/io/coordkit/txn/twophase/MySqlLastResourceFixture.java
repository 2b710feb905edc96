package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.core.SqlTxnLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Two MySQL databases for last-resource commit: "shop", which has the log, and "other". */
@Tag("conformance")
@Timeout(120)
abstract class MySqlLastResourceFixture {
    private final Deque<AutoCloseable> closing = new ArrayDeque<>();
    final TestShop shop;
    final TestShop other;

    /** Each function creates a database, and returns its URL. */
    MySqlLastResourceFixture(UnaryOperator<String> withLog, UnaryOperator<String> withoutLog) {
        shop = closeLater(new TestShop(withLog));
        other = closeLater(new TestShop(withoutLog));
        SqlTxnLog.using((DataSource) shop.source()).close();
    }

    final <T extends AutoCloseable> T closeLater(T resource) {
        closing.push(resource);
        return resource;
    }

    @AfterEach
    final void closeAll() throws Exception {
        for (AutoCloseable each : closing) {
            each.close();
        }
    }

    static TwoPhaseCoordinator.Builder builder(String logUrl, String shopUrl, String otherUrl) {
        return TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using((DataSource) XaSources.of(logUrl)))
                .lease(TestShop.MAX_WAIT)
                .database(XaDatabase.of("shop", XaSources.of(shopUrl)))
                .database(XaDatabase.of("other", XaSources.of(otherUrl)));
    }

    TwoPhaseCoordinator.Builder builder(String shopUrl) {
        return builder(shop.url(), shopUrl, other.url());
    }

    TwoPhaseCoordinator.Builder builder() {
        return builder(shop.url());
    }

    TwoPhase open(TwoPhaseCoordinator.Builder builder) {
        return closeLater(builder.open());
    }

    static TwoPhaseBody<String> both(String item, String... statements) {
        return LastResourceFixture.both(item, statements);
    }

    /** Waits for the locks of both branches, and asserts that the item is in both databases or in neither. */
    void assertWritten(String item, boolean isWritten) {
        for (TestShop database : List.of(shop, other)) {
            assertThat(database.query("SELECT id FROM item WHERE id = '" + item + "' FOR UPDATE"))
                    .as("%s %s the log", item, database.equals(shop) ? "beside" : "away from")
                    .hasSize(isWritten ? 1 : 0);
        }
    }
}
