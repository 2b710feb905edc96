package io.coordkit.internal.sql;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdditionTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABLE t ADD COLUMN IF NOT EXISTS c INT NOT NULL",
                "ALTER TABLE t ADD COLUMN IF NOT EXISTS c INT, DROP COLUMN d",
                "ALTER TABLE t ADD COLUMN c INT",
                "CREATE UNIQUE INDEX IF NOT EXISTS ix ON t (c)",
                "CREATE INDEX ix ON t (c)",
                "CREATE TABLE t (c INT)",
                "UPDATE t SET c = 1",
                "SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0', 'DROP TABLE t') FROM information_schema.columns)"
            })
    void statementThatBreaksOldProcesses_orCannotBeRepeated_isRefused(String statement) {
        assertThatThrownBy(() -> Addition.parse("R__new.sql", statement))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("R__new.sql", statement);
    }
}
