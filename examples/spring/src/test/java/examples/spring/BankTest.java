package examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import examples.bank.Bank;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of docs/guides/spring-two-phase.md, with MariaDB in place of MySQL. */
@Tag("extended")
class BankTest {
    private static String parameter(String url, String name) {
        return Pattern.compile("[?&]" + name + "=([^&]*)")
                .matcher(url)
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElse("");
    }

    @Test
    void printsWhatTheGuideShows(@TempDir Path folder) throws IOException {
        SqlServer server = Servers.shared().mariaDb();
        List<String> arguments = new ArrayList<>(List.of("--spring.config.name=bank"));
        // Connector/J reports MariaDB as MySQL 5.5.
        arguments.add("--spring.jpa.properties.hibernate.dialect=org.hibernate.dialect.MariaDBDialect");
        for (String name : List.of("north", "south")) {
            String url = server.createDatabase("bank_" + name);
            arguments.add("--bank." + name + ".jdbc-url=" + url);
            arguments.add("--bank." + name + ".username=" + parameter(url, "user"));
            arguments.add("--bank." + name + ".password=" + parameter(url, "password"));
        }
        Path output = folder.resolve("output");

        try (ChildJvm bank = ChildJvm.startOn(
                System.getProperty("java.class.path"), Bank.class, output, arguments.toArray(String[]::new))) {
            assertThat(bank.waitFor(Duration.ofMinutes(3)))
                    .as(Files.readString(output))
                    .hasValue(0);
        }

        String guide = Files.readString(Path.of("../../docs/guides/spring-two-phase.md"));
        List<String> shown =
                guide.split("```text\n", -1)[1].split("```", -1)[0].lines().toList();
        assertThat(shown).hasSize(3);
        assertThat(Files.readAllLines(output)).containsSubsequence(shown);
    }
}
