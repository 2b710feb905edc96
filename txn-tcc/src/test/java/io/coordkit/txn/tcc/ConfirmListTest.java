package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lists that users build for their tests. */
class ConfirmListTest {
    private final List<ConfirmList.Item<String, Long>> items = List.of(ConfirmList.Item.of("order-1", "tea", 400L));

    @Test
    void handle_writesInTheTransactionOfTheTest() throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:;INIT=CREATE TABLE sale (gid TEXT)")) {
            connection.setAutoCommit(false);
            ConfirmList<String, Long> list = ConfirmList.of(connection, items);

            list.handle()
                    .execute("INSERT INTO sale VALUES (?)", list.items().get(0).gid());

            assertThat(list.handle()
                            .select("SELECT gid FROM sale")
                            .mapTo(String.class)
                            .list())
                    .containsExactly("order-1");
            connection.rollback();
            assertThat(list.handle().execute("DELETE FROM sale")).isZero();
        }
    }

    @Test
    void missingConnection_isNamed() {
        assertThatIllegalStateException()
                .isThrownBy(ConfirmList.of(items)::connection)
                .withMessageContaining("Pass one");
    }
}
