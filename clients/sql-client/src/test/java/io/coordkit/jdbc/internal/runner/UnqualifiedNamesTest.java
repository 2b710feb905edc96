package io.coordkit.jdbc.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnqualifiedNamesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "select cents from prices",
                "select cents from \"prices\"",
                "SELECT * FROM shop.items i JOIN prices p ON p.id = i.id",
                "SELECT * FROM shop.items AS i, prices",
                "SELECT EXTRACT(YEAR FROM day) FROM prices FOR UPDATE",
                "SELECT (SELECT max(cents) FROM prices) FROM shop.items",
                "WITH cheap AS (SELECT * FROM prices) SELECT * FROM cheap",
                "INSERT INTO prices(cents) VALUES (1)",
                "UPDATE prices SET cents = 1",
                "DELETE FROM shop.items USING prices WHERE 1 = 1",
                "{call book(?)}"
            })
    void nameWithoutSchema_isFound(String sql) {
        assertThat(Dialect.all()).allMatch(dialect -> UnqualifiedNames.areIn(SqlText.read(sql, dialect.syntax())));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 'from prices' FROM DUAL",
                "SELECT prices.cents FROM shop.prices prices JOIN shop.items USING (id) ORDER BY a, b",
                "SELECT * FROM \"shop\".\"items\" i, shop.prices p FOR UPDATE OF p",
                "SELECT EXTRACT(YEAR FROM day), TRIM(lower(a) FROM b) FROM shop.prices WHERE a IS DISTINCT FROM b",
                "SELECT * FROM unnest(?) JOIN LATERAL (SELECT 1 FROM ONLY shop.prices) p ON true",
                "WITH a AS (SELECT 1), b(n) AS (SELECT * FROM a) SELECT * FROM b",
                "INSERT INTO shop.prices VALUES (1) ON CONFLICT (id) DO UPDATE SET cents = 1",
                "INSERT INTO shop.prices VALUES (1) ON DUPLICATE KEY UPDATE cents = 1",
                "{call shop.book(?)}"
            })
    void otherWords_areNoSuchNames(String sql) {
        assertThat(Dialect.all()).noneMatch(dialect -> UnqualifiedNames.areIn(SqlText.read(sql, dialect.syntax())));
    }
}
