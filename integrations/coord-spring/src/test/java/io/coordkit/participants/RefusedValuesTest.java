package io.coordkit.participants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.CoordkitSetup;
import io.coordkit.config.internal.DeclaredSettings;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.SpringSetting;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Each declared setting is read, and a refusal of its value names the full key. */
@Tag("one-boot")
class RefusedValuesTest {
    private static final DataSource DATABASE = BeanStartTest.database();

    /** Any text is valid here, or only a server can tell. */
    private static final String FREE_TEXTS = ".*(user|password|schema|replaces)";

    /** The settings without which a key is not read. Each line applies to the keys that match its first word. */
    private static final List<String> OTHERS = List.of(
            "locks.* uri=rediss://SERVER",
            "locks.(era-file|require|fair) uri=memory:refused-values",
            "locks.(max-ttl|node-timeout) uri=redlock://SERVER,SECOND,THIRD",
            "ids.x.(?!worker|datacenter|layout|epoch|window|borrow|horizon).* type=segment",
            "ids.x.(?!worker|datacenter|layout|epoch|window|borrow|horizon|jdbc-url).* store=rediss://SERVER floor=app:database",
            "ids.x.floor..+ floor=rediss://SERVER floor.floor=app:database",
            "ids.x.(table|databases) store=jdbc:h2:mem:",
            "ids.x.floor.(table|databases) floor=jdbc:h2:mem:",
            "ids.x.worker-.* type=snowflake worker-store=rediss://SERVER",
            "ids.x.(worker|datacenter|layout|epoch|window|borrow|horizon) type=snowflake worker=1",
            "(tcc|two-phase).(?!jdbc-url).* log=jdbc:h2:mem:",
            "two-phase.databases.* databases.x.jdbc-url=jdbc:h2:mem:",
            "(sagas|outbox).* database=jdbc:h2:mem:",
            "(tcc|two-phase|sagas).endpoints.* participants.x=https://SERVER",
            "outbox.endpoints.* destinations.x=https://SERVER",
            "participants.* logs.x.url=https://SERVER");

    static Stream<Arguments> wrongValues() {
        // Spring starts slowly. So it gets only the first key of each type in each component.
        Set<String> kinds = new HashSet<>();
        Stream<Arguments> declared = DeclaredSettings.all().entrySet().stream()
                .filter(row -> !row.getKey().matches(FREE_TEXTS))
                .filter(row -> !SpringSetting.TABLE.rows().containsKey(row.getKey()))
                .map(row -> Arguments.of(
                        row.getKey().replaceAll("<\\w+>", "x"),
                        wrongValue(row.getValue()),
                        kinds.add(part(row.getKey()) + row.getValue().help().type())));
        Stream<Arguments> wellFormed = Stream.of(
                        "tcc.retry-max=50ms",
                        "sagas.retry-max=50ms",
                        "locks.node-timeout=20s",
                        "locks.require=SURVIVES_NODE_LOSS",
                        "ids.x.reserve=1",
                        "ids.x.epoch=1960-01-01T00:00:00Z",
                        "tcc.log=app:absent",
                        "sagas.participants.x=app:absent")
                .map(pair -> pair.split("=", 2))
                .map(pair -> Arguments.of("coordkit." + pair[0], pair[1], false));
        return Stream.concat(declared, wellFormed);
    }

    private static String wrongValue(Setting<?> setting) {
        Object least = setting.least();
        if (least instanceof Duration time) {
            return time.minusMillis(1).toString();
        }
        return least instanceof Number number ? String.valueOf(number.longValue() - 1) : "no such/value";
    }

    @ParameterizedTest
    @MethodSource("wrongValues")
    void refusal_namesTheFullKey(String key, String value, boolean inSpring) throws Exception {
        try (ServerSocket server = silentServer();
                ServerSocket second = silentServer();
                ServerSocket third = silentServer()) {
            Map<String, String> settings = others(key);
            settings.replaceAll((any, text) -> text.replace("SERVER", address(server))
                    .replace("SECOND", address(second))
                    .replace("THIRD", address(third)));
            settings.put(key, value);
            CoordkitConfig config = CoordkitConfig.fromMap(settings).withClients(Map.of("database", DATABASE));
            CoordkitSetup setup = Coordkit.on(DATABASE).settings(config);
            ApplicationContextRunner spring = BeanStartTest.withDatabase(DATABASE)
                    .withConfiguration(AutoConfigurations.of(
                            Class.forName("io.coordkit.spring.SagaAutoConfiguration"),
                            Class.forName("io.coordkit.spring.OutboxAutoConfiguration")))
                    .withPropertyValues("coordkit.require-server=false")
                    .withPropertyValues(
                            settings.entrySet().stream().map(Object::toString).toArray(String[]::new));
            if (key.startsWith("coordkit.participants.")) {
                setup.serve(ParticipantType.of("stock", Codec.text(), Codec.text()), new NoSteps())
                        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), HttpAccess.open());
                spring = spring.withBean(BeanStartTest.Plain.class);
            } else {
                assertNames(key, catchThrowable(() -> Coordkit.open(config).close()));
            }
            assertNames(key, catchThrowable(() -> setup.open().close()));
            if (inSpring) {
                spring.run(context -> assertThat(
                                Stream.iterate(context.getStartupFailure(), Objects::nonNull, Throwable::getCause))
                        .anyMatch(failure -> names(key, failure)));
            }
        }
    }

    private static String part(String key) {
        return key.replaceFirst("(coordkit\\.(ids\\.)?[^.]+\\.).*", "$1");
    }

    private static Map<String, String> others(String key) {
        Map<String, String> settings = new HashMap<>();
        OTHERS.stream()
                .map(line -> line.split(" ", -1))
                .filter(words -> key.matches("coordkit." + words[0]))
                .flatMap(words -> Stream.of(words).skip(1))
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> settings.put(part(key) + pair[0], pair[1]));
        return settings;
    }

    private static void assertNames(String key, Throwable refusal) {
        assertThat(refusal).as(key).isInstanceOf(ConfigurationException.class).matches(failure -> names(key, failure));
    }

    private static boolean names(String key, Throwable failure) {
        return String.valueOf(failure.getMessage()).matches("(?s)(?!.*Unknown setting).*\\Q" + key + "\\E[ :')].*");
    }

    private static ServerSocket silentServer() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static String address(ServerSocket server) {
        return "localhost:" + server.getLocalPort();
    }

    private static final class NoSteps implements TccSteps<String, String> {
        @Override
        public String onTry(StepContext step, String request) {
            return request;
        }

        @Override
        public void onConfirm(StepContext step, String request, @Nullable String result) {}

        @Override
        public void onCancel(StepContext step, String request, @Nullable String result) {}
    }
}
