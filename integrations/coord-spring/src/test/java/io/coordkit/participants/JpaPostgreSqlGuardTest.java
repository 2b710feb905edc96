package io.coordkit.participants;

import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@SuppressWarnings("NullAway.Init") // start, before all tests
@Tag("extended")
class JpaPostgreSqlGuardTest extends BeanContract {
    private static Database database;

    JpaPostgreSqlGuardTest() {
        super(database);
    }

    @BeforeAll
    static void start() throws Exception {
        database = Database.onPostgreSql(Library.JPA);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(database).ifPresent(opened -> opened.beans().close());
    }
}
