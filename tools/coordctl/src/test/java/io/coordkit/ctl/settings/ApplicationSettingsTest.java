package io.coordkit.ctl.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as applications have them. */
class ApplicationSettingsTest {
    private final Path folder;

    ApplicationSettingsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private static ApplicationSettings read(Path file, @Nullable String profiles, Map<String, String> variables) {
        return ApplicationSettings.read(List.of(file), profiles, null, List.of(), List.of(), variables);
    }

    private ApplicationSettings properties(String... lines) throws IOException {
        return read(file("app.properties", String.join("\n", lines)), null, Map.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF"})
    void byteOrderMarkAndLineEnds_makeNoDifference(String mark) throws IOException {
        Map<String, String> texts = Map.of(
                "a.properties", "coordkit.locks.password = grün€ \n#---\ncoordkit.locks.ttl=5s\n",
                "a.yml", "coordkit:\n  locks:\n    password: grün€\n---\ncoordkit.locks.ttl: 5000\n",
                "a.txt", "coordkit:\n  locks: {password: grün€, ttl: pt5s}\n");
        for (Map.Entry<String, String> text : texts.entrySet()) {
            String saved = mark + text.getValue().replace("\n", "\r\n");
            Path file = file(text.getKey(), saved);

            Settings locks = read(file, null, Map.of()).part("locks");

            assertThat(locks.text("password")).contains("grün€");
            assertThat(locks.duration("ttl")).contains(Duration.ofSeconds(5));
        }
    }

    /** Spring Boot reads a properties file as ISO 8859-1, so applications have such files. */
    @Test
    void otherEncoding_inACommentOrAnUnusedValue_doesNoHarm() throws IOException {
        Path file = Files.writeString(
                folder.resolve("a.properties"),
                "# Größe\nshop.title=Bücher\ncoordkit.locks.password=gr\\u00fcn",
                StandardCharsets.ISO_8859_1);

        assertThat(read(file, null, Map.of()).part("locks").text("password")).contains("grün");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.profiles: prod", "spring.config.activate.on-profile: prod\nsite: s3cret"})
    void refusalOfSpringBoot_namesTheFileAndTheKey(String document) throws IOException {
        Path file = Files.writeString(
                folder.resolve("a.yml"), "spring.config.import: optional:./${site:b}.yml\n---\n" + document);

        assertThatThrownBy(() -> read(file, null, Map.of()))
                .hasMessageContainingAll(
                        "Spring Boot rejects", "a.yml", document.contains("site") ? "'site'" : "'spring.profiles'")
                .hasMessageNotContaining("s3cret")
                .message()
                .doesNotContainPattern("[0-9a-f-]{36}");
    }

    @ParameterizedTest
    @CsvSource({"UTF-16,s3cret", "UTF-16LE,s3cret", "UTF-16BE,s3cret", "ISO-8859-1,s3cretü"})
    void otherEncoding_isRejectedWithItsCause(Charset charset, String password) throws IOException {
        for (String name : List.of("a.properties", "a.yml")) {
            Path file = Files.writeString(folder.resolve(name), "coordkit.locks.password: " + password, charset);

            assertThatThrownBy(() -> read(file, null, Map.of()).part("locks"))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll(name, "is not UTF-8")
                    .hasMessageNotContaining("s3cret");
        }
    }

    @Test
    void numberInYaml_hasTheValueThatTheApplicationGets() throws IOException {
        Path file = file("a.yml", "coordkit.locks: {schema: 010, key-prefix: '010'}");

        Settings locks = read(file, null, Map.of()).part("locks");

        assertThat(locks.text("schema")).contains("8");
        assertThat(locks.text("key-prefix")).contains("010");
    }

    @Test
    void fileWithTheSyntaxOfALocationInItsName_isReadWithItsImports() throws IOException {
        Files.createDirectory(folder.resolve("a,b;%41 #*"));
        file("a,b;%41 #*/more.yml", "coordkit.tcc.home: imported");
        Path file = file("a,b;%41 #*/${x}", "spring.config.import=more.yml");

        assertThat(read(file, null, Map.of()).part("tcc").text("home")).contains("imported");
    }

    @Test
    void jsonOfAVariable_keepsItsNumbersAndLists() throws IOException {
        Map<String, String> variables = Map.of("SPRING_APPLICATION_JSON", """
                {"a": {"port": 6379, "nodes": ["x", "y"]}}""");

        ApplicationSettings application = read(file("a.yml", "a.kept: file"), null, variables);

        assertThat(List.of("a.port", "a.nodes", "a.kept"))
                .map(key -> application.property(key).orElseThrow())
                .containsExactly("6379", "x,y", "file");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            spring.profiles=s3cret                              | spring.config.activate.on-profile
            spring.config.activate.on-cloud-platform=s3cret     | on-cloud-platform
            spring.config.activate.on-cloud-platform=heroku     | --set spring.main.cloud-platform=heroku
            'spring.config.activate.on-profile=a & b | c'       | profile expression
            spring.config.import=optional:/${DIR}/s3cret.yml    | Set the variable DIR
            spring.profiles.active=${STAGE}                     | Set the variable STAGE
            spring.profiles.active=@stage@                      | --profile
            coordkit.locks.password=${MISSING}                  | Set the variable MISSING
            coordkit.locks.password=a${s3cret}                  | may be part of a password
            coordkit.locks.uri=redis://app:a${s3cret}b@cache    | may be part of a password
            coordkit.locks.uri=redis://app:${MISSING}@cache     | Set the variable MISSING
            coordkit.locks.password=s3cret${coordkit.locks.password} | circle
            coordkit.locks.password=s3cret\\user               | Unicode escape
            """)
    void settingThatSpringCannotFollow_isRejectedWithoutItsValue(String line, String cause) {
        assertThatThrownBy(() -> properties(line).part("locks"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("s3cret")
                .hasNoCause();
    }

    @Test
    void yamlOfASpringApplication_givesTheStoresAndTheirAccounts() throws IOException {
        Path file = file("application.yml", """
                info.version: @project.version@
                account: &account {username: shop, password: "${DB_PASSWORD}"}
                spring:
                  datasource:
                    <<: *account
                    url: jdbc:postgresql://${DB_HOST:db}:${db.port:${PORT:5432}}/shop
                coordkit:
                  keyPrefix: shop
                  http.secret: ${ONLY_THE_APPLICATION_HAS_IT}
                  locks: {uri: "${MISSING}"}
                  ids.orderNumber: {type: snowflake, worker_store: "app:dataSource", workerUser: ops}
                  tcc:
                    log: app:database
                    name: ${POD_NAME}
                    participants.stock: ${STOCK_URL}
                  twoPhase: {onePhase: yes, replaces: "0123"}
                """);
        ApplicationSettings application = read(file, null, Map.of("DB_PASSWORD", "s3cret", "DB_PORT", "6432"));

        Settings tcc = application.part("tcc");
        assertThat(tcc.text("log")).contains("jdbc:postgresql://db:6432/shop");
        assertThat(tcc.text("user")).contains("shop");
        assertThat(tcc.text("password")).contains("s3cret");
        Settings ids = application.part("ids.orderNumber");
        assertThat(ids.text("worker-user")).contains("ops");
        assertThat(ids.text("worker-password")).contains("s3cret");
        assertThat(ids.text("worker-key-prefix")).contains("shop");
        assertThat(application.part("two-phase").flag("one-phase")).contains(true);
        assertThat(application.part("two-phase").text("replaces")).contains("0123");
        assertThatThrownBy(() -> application.part("locks")).hasMessageContainingAll("coordkit.locks.uri", "MISSING");
    }

    @ParameterizedTest
    @CsvSource({",dev", "other,plain", "prod,prod", "'prod,eu',plain", "live,prod", "'prod,test',sibling"})
    void profiles_chooseDocumentsAndFiles(@Nullable String profiles, String expected) throws IOException {
        Path file = file("application.yml", """
                spring.profiles: {active: dev, group.live: [prod, audit]}
                coordkit.tcc.home: plain
                ---
                spring.config.activate.on-profile: dev
                coordkit.tcc.home: dev
                ---
                spring.config.activate.on-profile: prod & !(eu | us)
                coordkit.tcc.home: prod
                ---
                """);
        file("application-test.properties", "coordkit.tcc.home=sibling");

        assertThat(read(file, profiles, Map.of()).part("tcc").text("home")).contains(expected);
    }

    @Test
    void imports_winOverTheFileThatNamesThem() throws IOException {
        file("more.yml", "coordkit.tcc: {home: imported}\nspring.config.import: app.properties");
        Files.createDirectory(folder.resolve("secrets"));
        file("secrets/coordkit.tcc.password", "s3cret\n");

        Settings tcc = properties(
                        "coordkit.tcc.home=own",
                        "spring.config.import=more.yml,optional:none.yml,configtree:" + folder.resolve("secrets"))
                .part("tcc");

        assertThat(tcc.text("home")).contains("imported");
        assertThat(tcc.text("password")).contains("s3cret");
    }

    @Test
    void commandLine_winsOverVariables_whichWinOverFiles() throws IOException {
        Path first = file("a.properties", "coordkit.tcc.jdbc-url=old\ncoordkit.tcc.schema=a\ncoordkit.tcc.user=a");
        Path second = file("b.properties", "coordkit.tcc.schema=b\ncoordkit.ids.orderLine.type=segment");
        Map<String, String> variables = Map.of(
                "COORDCTL_CONFIG", first + "," + second,
                "COORDCTL_URI", "jdbc:h2:new",
                "COORDKIT_TCC_USER", "variable",
                "COORDKIT_TCC_HOME", "variable",
                "COORDKIT_IDS_ORDER_LINE_PASSWORD", "s3cret",
                "COORDKIT_TWO_PHASE_SERVICE_HOST", "of Kubernetes");

        ApplicationSettings application =
                ApplicationSettings.read(List.of(), null, null, List.of("coordkit.tcc.home=set"), List.of(), variables);

        Settings tcc = application.part("tcc");
        assertThat(List.of("log", "jdbc-url", "schema", "user", "home"))
                .map(key -> tcc.text(key).orElse("none"))
                .containsExactly("jdbc:h2:new", "none", "b", "variable", "set");
        assertThat(application.names("ids")).containsExactly("orderLine");
        assertThat(application.part("ids.orderLine").text("password")).contains("s3cret");
        assertThat(application.has("two-phase")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host=r database=2 ssl.enabled=true                             | rediss://r:6379/2
            host=::1 port=7                                                | redis://[::1]:7/0
            url=redis://u:p@r:1 host=other                                 | redis://u:p@r:1
            sentinel.master=m sentinel.nodes[0]=a:1 sentinel.nodes[1]=b:2  | redis+sentinel://a:1,b:2/m/0
            cluster.nodes=a:1,b:2                                          | redis+cluster://a:1,b:2
            """)
    void redisOfSpring_becomesAnAddress(String springs, String uri) throws IOException {
        Settings locks = properties(
                        "coordkit.locks.uri=app:redis",
                        "coordkit.locks.client=lettuce",
                        (" " + springs).replace(" ", "\nspring.data.redis."))
                .part("locks");

        assertThat(locks.text("uri")).contains(uri);
        assertThat(locks.text("client")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"redis, spring.data.redis.host", "database, spring.datasource.url", "ownPool, that bean"})
    void clientWithoutAddress_namesTheCauseAndTheRemedy(String bean, String cause) {
        assertThatThrownBy(() -> properties("coordkit.locks.uri=app:" + bean).part("locks"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(cause, "COORDKIT_LOCKS_URI");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a: 1;password: *s3cret             | line 2
            a: 1;password: "s3cret;b: 2        | not valid YAML
            password: s3cret;password: s3cret  | appears twice
            password: !!int s3cret             | not valid YAML
            password: !!map s3cret             | not valid YAML
            null: s3cret                       | empty or null
            a: &a {s3cret: *a}                 | contains itself
            coordkit.locks.password=s3cret     | keys with values
            """)
    void malformedYaml_isRefusedWithoutItsText(String lines, String cause) throws IOException {
        Path file =
                Files.write(folder.resolve("a.yml"), lines.replace(';', '\n').getBytes(UTF_8));

        assertThatThrownBy(() -> read(file, null, Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("a.yml", cause)
                .hasMessageNotContaining("s3cret")
                .hasNoCause();
    }
}
