package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.LockClient;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import javax.sql.DataSource;
import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.migration.Context;
import org.flywaydb.core.api.migration.JavaMigration;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;

/** Coordkit creates its tables after the application has initialized its database. */
@Tag("slow")
@Tag("extended")
class MigrationsFirstTest {
    private final JdbcDataSource database = new JdbcDataSource();
    private final JdbcTemplate sql = new JdbcTemplate(database);

    MigrationsFirstTest() {
        database.setURL(Servers.shared()
                .h2()
                .createDatabase("first" + UUID.randomUUID().toString().replace("-", "")));
    }

    /** The names of the auto-configuration are those in Spring Boot 3 and 4, below its own package. */
    private ApplicationContextRunner with(String inBoot3, String inBoot4) {
        String name =
                "org.springframework.boot." + (SpringBootVersion.getVersion().startsWith("3.") ? inBoot3 : inBoot4);
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CoordkitAutoConfiguration.class,
                        ClassUtils.resolveClassName(name, getClass().getClassLoader())))
                .withBean(DataSource.class, () -> database);
    }

    private ApplicationContextRunner withFlyway() {
        return with("autoconfigure.flyway.FlywayAutoConfiguration", "flyway.autoconfigure.FlywayAutoConfiguration")
                .withPropertyValues("spring.flyway.locations=classpath:none");
    }

    static class Orders implements JavaMigration {
        @Override
        public MigrationVersion getVersion() {
            return MigrationVersion.fromVersion("1");
        }

        @Override
        public String getDescription() {
            return "orders";
        }

        @Override
        public @Nullable Integer getChecksum() {
            return null;
        }

        @Override
        public boolean canExecuteInTransaction() {
            return true;
        }

        @Override
        public void migrate(Context context) throws Exception {
            try (var statement = context.getConnection().createStatement()) {
                statement.execute("CREATE TABLE orders (id BIGINT)");
            }
        }
    }

    record NeedsLocks(LockClient locks) {}

    record NeedsIds(IdGenerator ids) {}

    record NeedsTcc(Tcc tcc) {}

    @ParameterizedTest
    @ValueSource(classes = {NeedsLocks.class, NeedsIds.class, NeedsTcc.class})
    void flyway_findsAnEmptySchema(Class<?> firstBean) {
        withFlyway()
                .withBean(firstBean)
                .withBean(Orders.class)
                .withPropertyValues(
                        "coordkit.locks.uri=app:database",
                        "coordkit.ids.order.type=segment",
                        "coordkit.ids.order.store=app:database",
                        "coordkit.tcc.log=app:database")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(sql.queryForList("SELECT * FROM orders")).isEmpty();
    }

    @Test
    void flyway_alsoRunsBeforeTheApplicationsOwnParticipant() {
        var stock = ParticipantType.of("stock", Codec.text(), Codec.text());
        TccSteps<String, String> steps = TccSteps.of((step, text) -> text, (step, a, b) -> {}, (step, a, b) -> {});
        withFlyway()
                .withBean(
                        GuardedParticipant.class,
                        () -> GuardedParticipant.on(database, stock, steps)
                                .asksNobody()
                                .open())
                .withBean(Orders.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(sql.queryForList("SELECT * FROM orders, coordkit_tcc_guard")).isEmpty();
    }

    static final class OrdersWithLocks extends Orders {
        OrdersWithLocks(LockClient locks) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Object.class, NeedsLocks.class})
    void migrationThatNeedsLocks_getsThem(Class<?> firstBean) {
        withFlyway()
                .withBean(firstBean)
                .withBean(OrdersWithLocks.class)
                .withPropertyValues("coordkit.locks.uri=memory:migration")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(sql.queryForList("SELECT * FROM orders")).isEmpty();
    }

    @Test
    void sqlScripts_runFirst(@TempDir Path folder) throws Exception {
        Path script = Files.writeString(folder.resolve("schema.sql"), "CREATE SCHEMA ids");
        with(
                        "autoconfigure.sql.init.SqlInitializationAutoConfiguration",
                        "jdbc.autoconfigure.DataSourceInitializationAutoConfiguration")
                .withBean(NeedsIds.class)
                .withPropertyValues(
                        "spring.sql.init.mode=always",
                        "spring.sql.init.schema-locations=" + script.toUri(),
                        "coordkit.schema=ids",
                        "coordkit.ids.order.type=segment",
                        "coordkit.ids.order.store=app:database")
                .run(context ->
                        assertThat(context.getBean(IdGenerator.class).next()).isPositive());
    }
}
