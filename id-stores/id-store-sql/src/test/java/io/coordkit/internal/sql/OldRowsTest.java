package io.coordkit.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@CoordkitServers
class OldRowsTest {
    @Test
    void rowsThatAnotherProcessDeletesFirst_doNotEndThePurge() throws SQLException {
        String url = Servers.shared().mariaDb().createDatabase("old_rows");
        try (Connection mine = DriverManager.getConnection(url);
                Connection others = DriverManager.getConnection(url)) {
            Statements other = Statements.on(others);
            other.execute("CREATE TABLE note (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_30");
            QualifiedTable table = TableCatalog.of(other, Optional.empty()).find(other, "note");
            OldRows old = new OldRows(table, List.of("id"), "id > 0", List.of()).oldestFirst("id");
            Statements overtaken = new Statements(mine, other.dialect()) {
                @Override
                protected <T> T run(@Nullable Statement statement, Call<T> call) throws SQLException {
                    T result = call.run();
                    other.execute("DELETE FROM note WHERE id <= 10");
                    return result;
                }
            };

            assertThat(old.deleteSome(overtaken, 10)).isEqualTo(10);
            assertThat(other.list(row -> row.getInt(1), "SELECT MIN(id) FROM note"))
                    .containsExactly(21);
        }
    }
}
