package io.coordkit.participants;

import static io.coordkit.txn.spi.Operation.TRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.spring.Libraries;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.spring.ParticipantAutoConfiguration;
import io.coordkit.spring.Participants;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.http.TxnServer;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TryReply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.flywaydb.core.api.migration.BaseJavaMigration;
import org.flywaydb.core.api.migration.Context;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.TransactionTemplate;

/** How participants find their databases, codecs and logs. */
class BeanStartTest {
    private static final String SECRET = "a-secret-of-the-shop";

    private final DataSource source = database();
    private final ApplicationContextRunner runner = withDatabase(source);

    static DataSource database() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
    }

    static ApplicationContextRunner withoutLog() {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(CoordkitAutoConfiguration.class, ParticipantAutoConfiguration.class));
    }

    static ApplicationContextRunner withoutDatabase() {
        InquiryEndpoint undecided = inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided());
        return withoutLog()
                .withBean("log", InquiryEndpoint.class, () -> undecided)
                .withPropertyValues("coordkit.participants.logs.home.url=app:log");
    }

    static ApplicationContextRunner withDatabase(DataSource source) {
        return withoutDatabase()
                .withBean("first", DataSource.class, () -> source)
                .withBean("firstManager", JdbcTransactionManager.class, () -> new JdbcTransactionManager(source));
    }

    /** Returns its request. */
    abstract static class Echo<T> {
        final CompletableFuture<T> ended = new CompletableFuture<>();
        Consumer<BranchCall> onTry = call -> {};

        @OnTry
        T reserve(T request, BranchCall call) {
            onTry.accept(call);
            return request;
        }

        @OnConfirm
        void sell(T request, T result) {
            ended.complete(result);
        }

        @OnCancel
        void giveBack(T request) {
            ended.complete(request);
        }
    }

    @Participant(name = "stock")
    static class Plain extends Echo<String> {}

    @Participant(name = "messages")
    static class Messages extends Echo<StringValue> {}

    @Participant(name = "numbers")
    static class Numbers extends Echo<Long> {}

    @Participant(name = "other", transactionManager = "secondManager", dataSource = "second")
    static class InSecond extends Echo<String> {}

    @Participant(name = "stock", transactionManager = "firstManager")
    static class InFirst extends Echo<String> {}

    private static Calls calls(ConfigurableApplicationContext context, String name) {
        return new Calls(context.getBean(Participants.class).endpoint(name), "home");
    }

    @Test
    void theConsole_findsTheParticipants() {
        runner.withBean(Plain.class).run(context -> {
            List<BranchAdmin> admins = BranchAdmins.of(
                    context.getBeanProvider(BranchAdmins.class).stream().toList());
            assertThat(admins)
                    .singleElement()
                    .matches(admin -> admin.list("", 1).isEmpty());
        });
    }

    private static <T> void assertEchoes(
            ConfigurableApplicationContext context, ParticipantType<T, T> type, T value, byte[] bytes) {
        Calls calls = calls(context, type.name());
        assertThat(type.request().write(value)).isEqualTo(bytes);
        assertThat(calls.participant()
                        .tryForResult(calls.of(TRY, bytes))
                        .toCompletableFuture()
                        .join())
                .isEqualTo(TryReply.done(Payload.of(bytes)));
    }

    @Test
    void callerAndParticipant_chooseTheSameCodecs() {
        runner.withBean(Plain.class)
                .withBean(Messages.class)
                .withBean(Numbers.class)
                .run(context -> {
                    Participants participants = context.getBean(Participants.class);
                    StringValue tea = StringValue.of("tea");
                    assertEchoes(
                            context,
                            participants.type("stock", String.class, String.class),
                            "tea",
                            "tea".getBytes(UTF_8));
                    assertEchoes(
                            context,
                            participants.type("messages", StringValue.class, StringValue.class),
                            tea,
                            tea.toByteArray());
                    assertEchoes(
                            context, participants.type("numbers", Long.class, Long.class), 17L, "17".getBytes(UTF_8));
                    assertThat(participants.type("stock", String.class).result())
                            .isEmpty();
                });
    }

    @Test
    void beanOfItsType_choosesTheCodecs() {
        Codec<Long> oneByte = Codec.of(value -> new byte[] {value.byteValue()}, bytes -> (long) bytes[0]);
        ParticipantType<Long, Long> type = ParticipantType.of("numbers", oneByte, oneByte);
        runner.withBean(Numbers.class)
                .withBean(ParticipantType.class, () -> type)
                .run(context -> assertEchoes(context, type, 17L, new byte[] {17}));
    }

    @Test
    void eachParticipant_hasItsGuardInItsOwnDatabase() {
        DataSource second = database();
        runner.withBean("second", DataSource.class, () -> second)
                .withBean("secondManager", JdbcTransactionManager.class, () -> new JdbcTransactionManager(second))
                .withBean(InFirst.class)
                .withBean(InSecond.class)
                .run(context -> Map.of("stock", source, "other", second).forEach((name, database) -> {
                    assertThat(calls(context, name).call(TRY)).isEqualTo(Calls.DONE);
                    assertThat(new JdbcTemplate(database)
                                    .queryForList("SELECT participant FROM coordkit_tcc_guard", String.class))
                            .containsExactly(name);
                }));
    }

    /** Spring does not roll back after its own exceptions, and switching auto-commit on would then commit. */
    @Test
    void transactionExceptionOfAListener_commitsNothing() {
        assertCommitsNothing("too slow", () -> {
            throw new TransactionTimedOutException("too slow");
        });
    }

    /** This manager would commit, and only then report the mark. */
    @Test
    void markForRollbackByAListener_commitsNothing() {
        assertCommitsNothing(
                "marked as rollback-only",
                () -> new TransactionTemplate(new JdbcTransactionManager(source))
                        .executeWithoutResult(status -> status.setRollbackOnly()));
    }

    private void assertCommitsNothing(String message, Runnable listener) {
        Tables tables = new Tables(source);
        tables.create("");
        runner.withBean(Plain.class).run(context -> {
            context.getBean(Plain.class).onTry = call -> {
                tables.write(call);
                BeanStepsTest.beforeCommit(listener);
            };
            Calls calls = calls(context, "stock");
            assertThatThrownBy(() -> calls.call(TRY)).hasMessageContaining(message);
            assertThat(tables.effects(calls.gid(), "1", TRY)).isZero();
        });
    }

    @Test
    void openReservation_isEndedByTheOwnLog() {
        withoutLog()
                .withBean(DataSource.class, () -> source)
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source))
                .withBean(Plain.class)
                .withPropertyValues(
                        "coordkit.tcc.log=app:database",
                        "coordkit.tcc.home=home",
                        "coordkit.participants.reservation-ttl=100ms")
                .run(context -> {
                    Calls calls = calls(context, "stock");
                    context.getBean(Tcc.class).resolve(calls.gid());
                    assertThat(calls.call(TRY)).isEqualTo(Calls.DONE);
                    assertThat(context.getBean(Plain.class).ended).succeedsWithin(Duration.ofMinutes(1));
                });
    }

    /** Calls the participant when the application ends. */
    record LastCaller(Participants participants, CompletableFuture<BranchReply> answer) implements AutoCloseable {
        @Override
        public void close() {
            answer.complete(new Calls(participants.endpoint("stock"), "home").call(TRY));
        }
    }

    @Test
    void participant_closesAfterItsCallers() {
        CompletableFuture<BranchReply> answer = new CompletableFuture<>();
        AtomicReference<Calls> later = new AtomicReference<>();
        runner.withBean(Plain.class)
                .withBean("answer", CompletableFuture.class, () -> answer)
                .withBean(LastCaller.class)
                .run(context -> later.set(calls(context, "stock")));

        assertThat(answer).isCompletedWithValue(Calls.DONE);
        assertThatThrownBy(() -> Objects.requireNonNull(later.get()).call(TRY)).hasMessageContaining("is closed");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Plain.class, OnlyParticipants.V1__Schema.class})
    static class OnlyParticipants {
        @SuppressWarnings("IdentifierName") // Flyway reads the version from the name
        static class V1__Schema extends BaseJavaMigration {
            @Override
            public void migrate(Context context) throws SQLException {
                try (Statement statement = context.getConnection().createStatement()) {
                    statement.execute("CREATE SCHEMA guards");
                }
            }
        }
    }

    @Test
    void lazyServiceWithoutALog_opensAfterFlyway_andAsksOverHttp() throws IOException {
        InquiryEndpoint log = inquiry -> CompletableFuture.completedStage(new InquiryReply.Confirm(1));
        try (TxnServer shop = TxnServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        TxnHandler.inquiries(Map.of("home", log), HttpAccess.secret(SECRET)));
                ConfigurableApplicationContext context = new SpringApplicationBuilder(OnlyParticipants.class)
                        .web(WebApplicationType.NONE)
                        .lazyInitialization(true)
                        .properties(
                                Libraries.only(Libraries.FLYWAY),
                                "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0",
                                "coordkit.participants.schema=guards",
                                "coordkit.participants.reservation-ttl=100ms",
                                "coordkit.participants.logs.home.url=http://localhost:" + shop.port(),
                                "coordkit.participants.logs.home.secret=" + SECRET)
                        .run()) {
            assertThat(new Tables(context.getBean(DataSource.class))
                            .number("SELECT COUNT(*) FROM guards.coordkit_tcc_guard"))
                    .isZero();
            assertThat(calls(context, "stock").call(TRY)).isEqualTo(Calls.DONE);
            assertThat(context.getBean(Plain.class).ended).succeedsWithin(Duration.ofMinutes(1));
        }
    }
}
