package io.coordkit.participants;

import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("variant")
@SuppressWarnings("NullAway.Init") // start, before all tests
class JpaMariaDbGuardTest extends BeanContract {
    private static Database database;

    JpaMariaDbGuardTest() {
        super(database);
    }

    @BeforeAll
    static void start() throws Exception {
        database = Database.onMariaDb(Library.JPA);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(database).ifPresent(opened -> opened.beans().close());
    }
}
