package io.coordkit.participants;

import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("variant")
@SuppressWarnings("NullAway.Init") // start, before all tests
class JdbcTemplatePostgreSqlGuardTest extends BeanContract {
    private static Database database;

    JdbcTemplatePostgreSqlGuardTest() {
        super(database);
    }

    @BeforeAll
    static void start() throws Exception {
        database = Database.onPostgreSql(Library.JDBC_TEMPLATE);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(database).ifPresent(opened -> opened.beans().close());
    }
}
