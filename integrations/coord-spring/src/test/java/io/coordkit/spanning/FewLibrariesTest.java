package io.coordkit.spanning;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.spring.Libraries;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.server.Servers;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with the driver's own data sources, and without Hibernate, HikariCP and JTA. */
@Tag("extended")
class FewLibrariesTest {
    @EnableAutoConfiguration
    static class Application {
        @Bean
        DataSource north(@Value("${north}") String url) {
            return source(url);
        }

        @Bean
        DataSource south(@Value("${south}") String url) {
            return source(url);
        }

        private static DataSource source(String url) {
            MysqlXADataSource source = new MysqlXADataSource();
            source.setUrl(url);
            return source;
        }

        public static void main(String[] arguments) {
            try (var beans = new SpringApplicationBuilder(Application.class)
                    .web(WebApplicationType.NONE)
                    .properties(
                            Libraries.only(),
                            "north=" + arguments[0],
                            "south=" + arguments[1],
                            "coordkit.two-phase.log=app:north",
                            "coordkit.two-phase.databases.north.jdbc-url=app:north",
                            "coordkit.two-phase.databases.south.jdbc-url=app:south")
                    .run()) {
                for (int amount : List.of(10, 70)) { // the second credit violates a constraint, and ends the program
                    beans.getBean(TransactionTemplate.class).executeWithoutResult(_ -> {
                        String add = "UPDATE account SET balance = balance + ?";
                        new JdbcTemplate(beans.getBean("north", DataSource.class)).update(add, -amount);
                        new JdbcTemplate(beans.getBean("south", DataSource.class)).update(add, amount);
                    });
                }
            }
        }
    }

    @Test
    void transactions_spanBothDatabases(@TempDir Path folder) throws IOException {
        Databases databases = Databases.on(Servers.shared().mariaDb()::createDatabase);
        Pattern absent = Pattern.compile(
                "(?i)hibernate-core|hikari|jakarta.(transaction|persistence)|spring-orm|jpa|narayana|atomikos");
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(absent.asPredicate().negate())
                .collect(Collectors.joining(File.pathSeparator));
        assertThat(classPath).contains("spring-jdbc").isNotEqualTo(System.getProperty("java.class.path"));
        Path output = folder.resolve("output");

        try (ChildJvm application =
                ChildJvm.startOn(classPath, Application.class, output, databases.north(), databases.south())) {
            assertThat(application.waitFor(Duration.ofMinutes(3))).isPresent();
        }

        assertThat(Files.readString(output)).contains("balance + ?");
        assertThat(databases.balances()).containsExactly(90, 110);
    }
}
