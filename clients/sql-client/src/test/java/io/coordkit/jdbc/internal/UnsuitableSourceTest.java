package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.sql.SQLUtils;
import io.coordkit.ConfigurationException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Some data sources parse each statement, and fail with an unchecked exception if they do not know it. */
class UnsuitableSourceTest {
    @Test
    void start_namesTheParserThatHasFailed_butNotForAFaultOfCoordkit() throws SQLException {
        try (var pool = TestDatabase.of(TestDatabase.Kind.H2).hikari(1)) {
            SqlClient client = new SqlClient(pool, "The database");

            assertThatThrownBy(() -> client.start(
                            Optional.empty(),
                            (session, tables) -> SQLUtils.parseStatements("CHECKPOINT SYNC", "mysql")))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("com.alibaba.druid.sql.parser", "connects directly");
            assertThatThrownBy(() -> client.start(Optional.empty(), (session, tables) -> Objects.checkIndex(1, 1)))
                    .isInstanceOf(IndexOutOfBoundsException.class);
        }
    }
}
