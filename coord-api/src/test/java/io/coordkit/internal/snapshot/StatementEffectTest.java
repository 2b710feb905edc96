package io.coordkit.internal.snapshot;

import static io.coordkit.internal.snapshot.StatementEffect.LEAVES_TRACE;
import static io.coordkit.internal.snapshot.StatementEffect.READS_SNAPSHOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.sql.DatabaseKind;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementEffectTest {
    private static final Dialect MYSQL = Dialect.of(DatabaseKind.MYSQL);
    private static final Dialect POSTGRESQL = Dialect.of(DatabaseKind.POSTGRESQL);
    private static final long SEED = Long.getLong("coordkit.seed", 1);

    private final Random random = new Random(SEED);

    /** The effects are written by their first letters. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT n FROM stock                                       | RS  | RS
            (SELECT n FROM a) UNION (SELECT n FROM b FOR UPDATE)      | LRS | LRS
            SELECT n FROM stock FOR UPDATE                            | L   | LRS
            SELECT n FROM a, b LOCK IN SHARE MODE                     | L   | LRS
            SELECT n FROM a JOIN b ON x = y FOR UPDATE OF a           | LRS | LRS
            SELECT n FROM a JOIN b ON x = y FOR UPDATE OF a, b NOWAIT | L   | LRS
            WITH c AS (SELECT n FROM a) SELECT n FROM c FOR UPDATE    | LRS | LRS
            WITH c AS (DELETE FROM a RETURNING n) SELECT n FROM c     | LRS | LRS
            WITH c(x) AS (TABLE a), d(y, z) AS (SELECT 1, 2) TABLE c  | RS  | RS
            SELECT n FROM f(1) AS (n INT)                             | LRS | LRS
            SELECT AES_DECRYPT(n, ?), ST_X(POINT(0, 0)) FROM a        | RS  | LRS
            SELECT LAST_INSERT_ID()                                   | -   | LRS
            SELECT EXTRACT(YEAR FROM NOW()) FROM DUAL                 | -   | S
            SELECT nextval('s')                                       | LRS | S
            SELECT shop.count(1)                                      | LRS | LRS
            SELECT f(1)                                               | LRS | LRS
            SELECT n INTO x FROM a                                    | LRS | LRS
            TABLE stock                                               | RS  | RS
            SHOW TABLES                                               | S   | -
            SHOW STATUS                                               | -   | -
            INSERT INTO a (n) VALUES (1)                              | L   | LS
            /* c */ INSERT INTO a (n) SELECT n FROM b                 | L   | LRS
            UPDATE a SET n = 1                                        | L   | LRS
            UPDATE a SET n = 1; SELECT n FROM a                       | LRS | LRS
            UPDATE a SET n = 1; COMMIT                                | L   | LRS
            {call p(?)}                                               | LRS | LRS
            SET @tenant = 1                                           | -   | L
            SET @n = (SELECT n FROM a)                                | RS  | LRS
            SET autocommit = 1                                        | L   | L
            SET STATEMENT max_statement_time=1 FOR SELECT n FROM a    | RS  | RS
            SAVEPOINT s                                               | L   | L
            ROLLBACK TO SAVEPOINT s                                   | L   | L
            commit;                                                   | E   | E
            COMMIT AND CHAIN                                          | BE  | BE
            START TRANSACTION WITH CONSISTENT SNAPSHOT                | BS  | BS
            """)
    void statement_hasTheEffectsOfItsDatabase(String sql, String onMySql, String onPostgreSql) {
        assertThat(letters(StatementEffect.of(sql, MYSQL))).isEqualTo(onMySql);
        assertThat(letters(StatementEffect.of(sql, POSTGRESQL))).isEqualTo(onPostgreSql);
    }

    private static String letters(Set<StatementEffect> effects) {
        return effects.isEmpty()
                ? "-"
                : effects.stream()
                        .map(each -> each.name().substring(0, 1))
                        .sorted()
                        .collect(Collectors.joining());
    }

    /** Builds a query of MySQL, and knows what it does. */
    private final class Query {
        boolean reads;
        boolean leavesTrace;

        String select(int depth) {
            String sql = "SELECT " + value(depth) + " , " + value(depth);
            if (random.nextInt(4) == 0) {
                return sql;
            }
            boolean locks = random.nextBoolean();
            reads |= !locks;
            leavesTrace |= locks;
            return sql + " FROM " + oneOf("a", "a , b", "a JOIN b ON ( x = y )", "`select`") + " WHERE " + value(depth)
                    + " IN ( 1 , 2 )" + (locks ? oneOf(" FOR UPDATE", " FOR SHARE", " LOCK IN SHARE MODE") : "");
        }

        String value(int depth) {
            int kind = depth == 0 ? 0 : random.nextInt(12);
            if (kind == 1) {
                reads = true;
                leavesTrace = true;
                return oneOf("take", "`take`", "shop.max", "f", "größe") + "( " + value(depth - 1) + " )";
            }
            return switch (kind) {
                case 2, 3, 4 -> "( " + select(depth - 1) + " )";
                case 5, 6 -> oneOf("COUNT", "IFNULL", "-") + "( " + value(depth - 1) + " )";
                default ->
                    oneOf("?", "1", "t.from", "t.update", "`into`", "'f(x);FROM'", "'it\\'s(FOR'", "\"a)\"", "@@x");
            };
        }
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String disguised(String sql) {
        return Stream.of(sql.split(" "))
                .map(word -> random.nextBoolean() ? word : word.toLowerCase(Locale.ROOT))
                .map(word -> word + oneOf(" ", " ", "\n\t", "/* FOR UPDATE f( */", " -- FROM a; '\n", " # )\n"))
                .collect(Collectors.joining());
    }

    @Test
    void randomQuery_isClassifiedAsItWasBuilt_inAnySpelling() {
        for (int i = 0; i < 2000; i++) {
            Query query = new Query();
            String sql = disguised(query.select(3));

            Set<StatementEffect> effects = StatementEffect.of(sql, MYSQL);

            assertThat(List.of(effects.contains(READS_SNAPSHOT), effects.contains(LEAVES_TRACE)))
                    .as("seed %d: %s", SEED, sql)
                    .containsExactly(query.reads, query.leavesTrace);
        }
        assertThat(StatementEffect.cachedTexts()).isLessThanOrEqualTo(StatementEffect.MAX_CACHED_TEXTS);
    }

    @Test
    void brokenText_isLeftToTheDatabase() {
        for (int i = 0; i < 2000; i++) {
            StringBuilder sql = new StringBuilder(new Query().select(2));
            sql.insert(
                    random.nextInt(sql.length()), oneOf("'", ")", "(", ";", "/*", "/*!", "$$", " FOR UPDATE OF ", "."));
            String cut = sql.substring(random.nextInt(8), sql.length() - random.nextInt(4));

            Dialect.all()
                    .forEach(dialect ->
                            assertThat(StatementEffect.of(cut, dialect)).isNotNull());
        }
    }

    /** Quadratic time would take minutes. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void longText_takesLinearTime() {
        for (String part :
                List.of("(SELECT ", "'", "?,", "FOR UPDATE OF a,", "FOR UPDATE OF a,b,c ", "/*", "f(", ")", " ")) {
            String sql = "SELECT " + part.repeat(100_000);

            assertThat(StatementEffect.of(sql, MYSQL)).isNotNull();
        }
    }
}
