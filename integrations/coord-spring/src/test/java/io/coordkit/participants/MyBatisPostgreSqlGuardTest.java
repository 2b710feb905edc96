package io.coordkit.participants;

import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("variant")
@SuppressWarnings("NullAway.Init") // start, before all tests
class MyBatisPostgreSqlGuardTest extends BeanContract {
    private static Database database;

    MyBatisPostgreSqlGuardTest() {
        super(database);
    }

    @BeforeAll
    static void start() throws Exception {
        database = Database.onPostgreSql(Library.MYBATIS);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(database).ifPresent(opened -> opened.beans().close());
    }
}
