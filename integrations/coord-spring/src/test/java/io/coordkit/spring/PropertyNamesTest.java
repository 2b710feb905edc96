package io.coordkit.spring;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Names that the application chooses, such as tags of IDs, inside the names of properties. */
class PropertyNamesTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class));

    @ParameterizedTest
    @ValueSource(strings = {"order_item", "orderItem"})
    void tagOfIds_staysAsItIsWritten(String tag) {
        runner.withPropertyValues(
                        "coordkit.ids." + tag + ".type=segment",
                        "coordkit.ids." + tag + ".store="
                                + Servers.shared().h2().createDatabase("names"))
                .run(context ->
                        assertThat(context.getBean(IdGenerator.class).tag()).isEqualTo(tag));
    }

    @Test
    void participant_keepsItsName() {
        BranchEndpoint done = call -> CompletableFuture.completedFuture(new BranchReply.Done());
        runner.withBean("stock", BranchEndpoint.class, () -> done)
                .withPropertyValues(
                        "coordkit.tcc.log=" + Servers.shared().h2().createDatabase("participants"),
                        "coordkit.tcc.participants.stock_EU=app:stock")
                .run(context -> assertThat(context.getBean(Tcc.class)
                                .begin("named")
                                .run(tx -> tx.enlist(raw("stock_EU"), new byte[0])))
                        .isInstanceOf(Outcome.Committed.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"COORDKIT_KEY_PREFIX", "COORDKIT_LOCKS_PASSWORD_FILE"})
    void environmentVariables_setWhatTheTypedPropertiesLack(String variable) {
        runner.withPropertyValues("coordkit.locks.uri=" + Servers.shared().h2().createDatabase("untyped"))
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                                Map.of(variable, "/no such value"))))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageFindingMatch("coordkit.key-prefix must be|password-file names cannot be read"));
    }

    @Test
    void environmentVariables_setThem_andTheSchemas() throws SQLException {
        String url = Servers.shared().h2().createDatabase("variables");
        execute(url, "CREATE SCHEMA everything; CREATE SCHEMA logs");
        Map<String, Object> variables = Map.of(
                "COORDKIT_IDS_ORDER_TYPE", "segment",
                "COORDKIT_IDS_ORDER_STORE", url,
                "COORDKIT_SCHEMA", "everything",
                "COORDKIT_TCC_LOG", url,
                "COORDKIT_TCC_SCHEMA", "logs");
        runner.withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .replace(
                                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                                new SystemEnvironmentPropertySource(
                                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables)))
                .run(context ->
                        assertThat(context.getBean(IdGenerator.class).tag()).isEqualTo("order"));
        assertThatNoException()
                .isThrownBy(() -> execute(url, "SELECT 1 FROM everything.id_generator, logs.coordkit_txn_log"));
    }

    @Test
    void keyPrefix_reachesEveryPart() {
        try (RedisServer redis = RedisServer.start()) {
            runner.withPropertyValues("coordkit.key-prefix=shop", "coordkit.locks.uri=" + redis.uri())
                    .run(context -> {
                        try (Hold hold =
                                context.getBean(LockClient.class).mutex("a").acquire(Duration.ofMinutes(1))) {
                            assertThat(String.valueOf(redis.command("KEYS", "shop*")))
                                    .contains("shop", hold.name());
                        }
                    });
        }
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
