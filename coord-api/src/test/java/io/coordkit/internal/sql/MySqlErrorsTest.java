package io.coordkit.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors that MySQL 8.4 reports, but MariaDB does not. */
class MySqlErrorsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            1015 | Can't lock file (errno: 165 - Table is read only) | READ_ONLY
            1015 | Can't lock file (errno: 13 - Permission denied)   | OTHER
            1524 | Plugin 'mysql_native_password' is not loaded      | BAD_LOGIN
            3572 | Statement aborted because NOWAIT is set           | LOCK_TIMEOUT
            """)
    void anError_hasItsMeaning(int code, String message, SqlFailureKind kind) {
        assertThat(SqlFailureKind.of(new SQLException(message, "HY000", code))).isEqualTo(kind);
    }
}
