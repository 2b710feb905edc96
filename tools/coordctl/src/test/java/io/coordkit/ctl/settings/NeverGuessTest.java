package io.coordkit.ctl.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What could change the store, the schema or the prefix is followed, or rejected with a remedy that works. */
class NeverGuessTest {
    private static final String REDIS = "coordkit.locks.uri=app:redis\nspring.data.redis.host=r\n";
    private static final String DATABASE =
            "coordkit.locks.uri=app:database\nspring.datasource.url=jdbc:postgresql://db/shop\n";

    private final Path folder;

    NeverGuessTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private ApplicationSettings read(String text, Map<String, String> variables, String... ignored) throws IOException {
        Path file = Files.writeString(folder.resolve("application.properties"), text);
        return ApplicationSettings.read(List.of(file), null, null, List.of(), List.of(ignored), variables);
    }

    private void assertRefusedUntilIgnored(String text, Map<String, String> variables, String name) throws IOException {
        assertThatThrownBy(() -> read(text, variables).part("locks"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("--ignore '" + name + "'")
                .hasMessageNotContaining("s3cret");
        assertThat(read(text, variables, name).part("locks").text("uri")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "optional:vault://",
                "configserver:http://config",
                "optional:classpath:site.yml",
                "optional:file:./elsewhere/",
                "file:/missing.yml",
                "optional:/site.toml",
                "optional:env:PATH",
                "file:site.yml[encoding=utf-8]"
            })
    void importWithUnknownContent_isRefused(String location) throws IOException {
        assertRefusedUntilIgnored(REDIS + "spring.config.import=" + location, Map.of(), location);
        assertRefusedUntilIgnored(REDIS, Map.of("SPRING_CONFIG_IMPORT", location), location);
    }

    @Test
    void importWithAnAccount_isIgnoredByItsMaskedName() throws IOException {
        assertRefusedUntilIgnored(
                REDIS + "spring.config.import=configserver:http://u:s3cret@c", Map.of(), "configserver:http://***@c");
    }

    @Test
    void importFromAServer_isRefusedWithoutARequest() throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            String location = "optional:http://localhost:" + server.socket().getLocalPort() + "/site.yml";

            assertRefusedUntilIgnored(REDIS + "spring.config.import=" + location, Map.of(), location);

            assertThat(server.accept()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordkit.key-prefix=a", "spring.profiles.active=a", "spring.config.import=more.yml"})
    void fileThatSpringWouldFindByItself_isRefusedIfItMatters(String line) throws IOException {
        Path config = Files.createDirectory(folder.resolve("config"));
        Files.writeString(config.resolve("more.yml"), "coordkit.key-prefix: b");
        Path file = Files.writeString(config.resolve("application.properties"), line);

        assertRefusedUntilIgnored(REDIS, Map.of(), file.toString());
    }

    @Test
    void misspeltProfile_isRefused_butNotOneWithoutSettings() throws IOException {
        Files.writeString(folder.resolve("application-prod.yml"), "spring.data.redis.host: live");
        String text = REDIS + "#---\nspring.config.activate.on-profile=staging\nspring.data.redis.host=test";

        assertRefusedUntilIgnored(text, Map.of("SPRING_PROFILES_ACTIVE", "prodd"), "prodd");
        assertRefusedUntilIgnored(text, Map.of("SPRING_PROFILES_ACTIVE", "stagin"), "stagin");
        assertThat(read(text, Map.of("SPRING_PROFILES_ACTIVE", "prod,metrics"))
                        .part("locks")
                        .text("uri"))
                .contains("redis://live:6379/0");
    }

    @Test
    void remedyForADatabase_alsoNamesItsSchema() throws IOException {
        ApplicationSettings application =
                read(DATABASE + "spring.datasource.testWhileIdle=true\nspring.datasource.jndi-name=other", Map.of());

        assertThatThrownBy(() -> application.part("locks"))
                .hasMessageContainingAll("jndi-name", "COORDKIT_LOCKS_URI", "--set coordkit.locks.schema=NAME");
    }

    @Test
    void springCloudsOwnFile_isRefused() throws IOException {
        Path file = Files.writeString(folder.resolve("bootstrap.yml"), "spring.cloud.config.uri: http://config");

        assertRefusedUntilIgnored(REDIS, Map.of(), file.toString());
    }

    @Test
    void unreadableFileOfATree_isRefusedOnlyIfItsKeyIsNeeded() throws IOException {
        Path tree = Files.createDirectory(folder.resolve("tree"));
        String text = REDIS + "spring.config.import=configtree:" + tree + "/";
        Files.write(tree.resolve("keystore"), new byte[] {1, 2, 0, 3});
        assertThat(read(text, Map.of()).part("locks").text("uri")).isPresent();

        Path prefix = Files.copy(tree.resolve("keystore"), tree.resolve("coordkit.key-prefix"));

        assertRefusedUntilIgnored(text, Map.of(), prefix.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Dcoordkit.key-prefix=s3cret", "--spring.profiles.active=prod", "-Dredis.database=2"})
    void optionForTheApplicationsStartScript_isRefusedIfItMatters(String option) throws IOException {
        String text = REDIS + "spring.data.redis.database=${redis.database:0}";

        assertRefusedUntilIgnored(text, Map.of("JAVA_OPTS", "-Xmx1g " + option), "JAVA_OPTS");
        assertThat(read(text, Map.of("JAVA_OPTS", "-Dserver.port=80 -Dspring.data.redis.host=r"))
                        .part("locks")
                        .text("uri"))
                .contains("redis://r:6379/0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.datasource.jndi-name",
                "spring.datasource.hikari.data-source-properties.databaseName",
                "spring.datasource.tomcat.url",
                "spring.datasource.reports.url",
                "spring.data.redis.masterreplica.nodes",
                "spring.redis.redisson.file"
            })
    void unknownSettingOfAClient_isRefused(String key) throws IOException {
        assertRefusedUntilIgnored((key.contains("redis") ? REDIS : DATABASE) + key + "=s3cret", Map.of(), key);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hikari.connection-init-sql=SET search_path TO b",
                "dbcp2.connection-init-sqls[0]=USE b",
                "hikari.connection-init-sql=SET TIME ZONE 'UTC'; SET search_path TO b",
                "tomcat.default-catalog=b",
                "hikari.data-source-properties.options=-c search_path=b"
            })
    void sessionSettingOfThePool_needsTheSchema(String line) throws IOException {
        String text = DATABASE + "spring.datasource." + line;

        assertThatThrownBy(() -> read(text, Map.of()).part("locks")).hasMessageContaining("coordkit.locks.schema=NAME");
        assertThat(read(text + "\ncoordkit.locks.schema=b", Map.of())
                        .part("locks")
                        .text("schema"))
                .contains("b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgresql://db/a                 | data-source-properties.currentSchema=b,c | ?currentSchema=b%2Cc | none
            postgresql://db/a?currentSchema=u | data-source-properties.currentSchema=b   | ''                   | none
            postgresql://db/a                 | schema=b                                 | ''                   | b
            postgresql://db/a                 | catalog=b                                | ''                   | none
            mysql://db/a                      | schema=b                                 | ''                   | none
            mysql://db/a                      | catalog=b                                | ''                   | b
            mysql://db/a                      | connection-init-sql=SET NAMES utf8mb4    | ''                   | none
            mysql://db/a                      | data-source-properties.cachePrepStmts=1  | ''                   | none
            mysql://db/a                      | maximum-pool-size=20                     | ''                   | none
            """)
    void settingOfHikari_isFollowedAsItsDriverDoes(String url, String line, String added, String schema)
            throws IOException {
        Settings locks = read(
                        DATABASE + "spring.datasource.url=jdbc:" + url + "\nspring.datasource.hikari." + line, Map.of())
                .part("locks");

        assertThat(locks.text("uri")).contains("jdbc:" + url + added);
        assertThat(locks.text("schema").orElse("none")).isEqualTo(schema);
    }

    @Test
    void schemaOfThePool_doesNotReachTheDatabasesOfTwoPhaseCommit() throws IOException {
        Settings twoPhase = read(DATABASE + """
                        spring.datasource.hikari.schema=b
                        coordkit.two-phase.log=app:database
                        coordkit.two-phase.databases.stock.jdbc-url=jdbc:postgresql://stock/a
                        """, Map.of()).part("two-phase");

        assertThat(twoPhase.text("schema")).isEmpty();
        assertThat(twoPhase.text("log")).contains("jdbc:postgresql://db/shop?currentSchema=%22b%22");
    }

    @Test
    void placeholderInUpperCase_meansNoKeyOfAFile() throws IOException {
        ApplicationSettings application = read(REDIS + "shop.prefix=a\ncoordkit.key-prefix=${SHOP_PREFIX:b}", Map.of());

        assertThat(application.part("locks").text("key-prefix")).contains("b");
    }
}
