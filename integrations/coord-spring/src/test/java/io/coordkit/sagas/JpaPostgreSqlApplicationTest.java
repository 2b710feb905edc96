package io.coordkit.sagas;

import io.coordkit.testkit.server.Servers;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("variant")
class JpaPostgreSqlApplicationTest extends JpaApplicationTest {

    @Override
    List<String> databaseProperties() {
        return List.of("spring.datasource.url=" + Servers.shared().postgreSql().createDatabase("spring_sagas"));
    }
}
