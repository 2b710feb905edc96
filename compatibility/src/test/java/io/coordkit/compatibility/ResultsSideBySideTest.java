package io.coordkit.compatibility;

import static io.coordkit.compatibility.ShopCommands.MAX_WAIT;
import static io.coordkit.compatibility.ShopCommands.PIECE;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.compatibility.ShopCommands.Command;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccParticipant;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Release 2 has no results. Its coordinators, participants and guard tables meet those with results. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("compatibility")
class ResultsSideBySideTest {
    private static final ParticipantType<String, String> WITH_RESULT =
            ParticipantType.of("stock", Codec.text(), Codec.text());
    private static final ParticipantType<String, Void> WITHOUT_RESULT = ParticipantType.of("stock", Codec.text());
    private static final BranchReply DONE = new BranchReply.Done();

    /** The confirms and cancels of the current participant, with the results that they got. */
    private final Queue<String> ends = new ConcurrentLinkedQueue<>();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private Path directory;
    private ChildJvm released;

    @BeforeAll
    void startReleased(@TempDir Path answers) {
        directory = answers;
        released = ChildJvm.startOn(
                Released.classPath(Released.SECOND), ShopCommands.class, answers.resolve("output"), answers.toString());
    }

    @AfterEach
    void closeOpened() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
        ends.clear();
    }

    @AfterAll
    void stopReleased() {
        released.close();
    }

    @Test
    void releasedParticipant_servesTheCurrentCoordinator_andRefusesResultsBeforeTheTry() throws Exception {
        String url = Database.POSTGRESQL.createUrl();
        DataSource stock = filled(pool(url));
        BranchEndpoint old = releasedParticipant(url);
        Tcc tcc = closeLater(ShopCommands.coordinator(old));

        tcc.begin("enlisted")
                .timeout(MAX_WAIT)
                .run(tx -> tx.enlist(WITH_RESULT, PIECE))
                .orElseThrow();
        tcc.begin("called")
                .timeout(MAX_WAIT)
                .run(tx -> {
                    tx.call(WITHOUT_RESULT, PIECE);
                    return "called";
                })
                .orElseThrow();
        Outcome<String> refused = tcc.begin("refused").timeout(MAX_WAIT).run(tx -> tx.call(WITH_RESULT, PIECE));

        assertThat(refused)
                .isInstanceOfSatisfying(
                        Outcome.Aborted.class,
                        aborted -> assertThat(aborted.reason()).contains("'stock'", "does not support"));
        assertThat(tryForResult(old, "direct").toString()).contains("UNSUPPORTED", "Upgrade the participant");
        Patiently.await("three ended branches", MAX_WAIT, () -> number(stock, "COUNT(*)", "state <> 1") == 3);
        assertThat(number(stock, "COUNT(*)", "gid = 'direct'"))
                .as("rows of a try")
                .isZero();
        assertStock(stock, 2);
    }

    @Test
    void releasedCoordinator_usesACurrentParticipantWithResults() throws Exception {
        Server server = ShopCommands.serve(currentParticipant(filled(Database.H2.create())));
        opened.push(server::shutdownNow);

        assertThat(ask(Command.BUY, Integer.toString(server.getPort()))).startsWith("Committed");

        Patiently.await("the confirm", MAX_WAIT, () -> !ends.isEmpty());
        assertThat(ends).containsExactly("confirm: number of bought");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void guardTable_getsTheColumn_whileAReleasedParticipantUsesIt(Database kind) throws Exception {
        String url = kind.createUrl();
        DataSource stock = filled(pool(url));
        BranchEndpoint old = releasedParticipant(url);
        for (int i = 0; i < 6; i++) { // PostgreSQL's driver prepares a statement on the server at its fifth use
            deliver(old, "before-" + i, TRY, TRY, CANCEL);
        }
        deliver(old, "old-sale", TRY);
        deliver(old, "old-return", TRY);

        BranchEndpoint current = currentParticipant(stock);

        assertThat(number(stock, "COUNT(*)", "state = 1 AND result IS NULL")).isEqualTo(2);
        assertThat(tryForResult(current, "old-sale")).isEqualTo(TryReply.of(DONE));
        deliver(current, "old-sale", CONFIRM);
        deliver(current, "old-return", CANCEL);
        deliver(old, "after", TRY);
        deliver(current, "after", CONFIRM);
        assertThat(ends).containsExactly("confirm: null", "cancel: null", "confirm: null");

        TryReply first = tryForResult(current, "new");
        assertThat(first.result()).contains(payload("number of new"));
        deliver(old, "new", TRY, CONFIRM);
        assertThat(tryForResult(current, "new")).isEqualTo(first);
        assertStock(stock, 3);
    }

    /** H2 cannot add the column safely. On the servers, the participant's account may not. */
    @ParameterizedTest
    @EnumSource
    void columnThatCannotBeAdded_stopsOnlyAParticipantWithResults_andTheMessageHasTheStatement(Database kind)
            throws Exception {
        DataSource owner;
        DataSource account;
        if (kind == Database.H2) {
            owner = SqlDump.load(kind, Released.data(Released.SECOND, "h2.sql"));
            account = owner;
        } else {
            String url = kind.createUrl();
            owner = filled(pool(url));
            releasedParticipant(url);
            account = accountWithoutAlter(kind, owner, url);
        }

        Throwable failure = catchThrowable(() -> currentParticipant(account));

        assertThat(failure)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'stock'", "ALTER TABLE");
        try (GuardedParticipant plain = GuardedParticipant.on(account, Shop.pieces(), bytes -> bytes)
                .name("stock")
                .asksNobody()
                .open()) {
            deliver(plain, "plain", TRY, TRY, CONFIRM);
            deliver(plain, "open", TRY);
        }

        String message = String.valueOf(failure.getMessage());
        Database.execute(owner, message.substring(message.lastIndexOf("ALTER TABLE")));
        BranchEndpoint current = currentParticipant(account);
        assertThat(tryForResult(current, "new").result()).contains(payload("number of new"));
        deliver(current, "open", CANCEL);
        assertThat(ends).containsExactly("cancel: null");
    }

    private DataSource accountWithoutAlter(Database kind, DataSource owner, String url) throws SQLException {
        boolean onPostgreSql = kind == Database.POSTGRESQL;
        String user = "clerk_" + UUID.randomUUID().toString().substring(0, 8);
        Database.execute(
                owner, "CREATE USER " + user + (onPostgreSql ? " PASSWORD" : " IDENTIFIED BY") + " 'of-the-clerk'");
        Database.execute(
                owner,
                "GRANT SELECT, INSERT, UPDATE, DELETE ON " + (onPostgreSql ? "ALL TABLES IN SCHEMA public" : "*")
                        + " TO " + user);
        return pool(url.replaceFirst("user=[^&]*(&password=[^&]*)?", "user=" + user + "&password=of-the-clerk"));
    }

    private BranchEndpoint releasedParticipant(String url) throws IOException {
        return closeLater(ShopCommands.connect(Integer.parseInt(ask(Command.SERVE, url))));
    }

    private BranchEndpoint currentParticipant(DataSource stock) {
        TccParticipant<byte[]> pieces = Shop.pieces();
        TccSteps<String, String> steps = TccSteps.of(
                (step, request) -> {
                    pieces.onTry(step.handle(), step.call(), new byte[0]);
                    return "number of " + step.gid();
                },
                (step, request, result) -> {
                    pieces.onConfirm(step.handle(), step.call(), new byte[0]);
                    ends.add("confirm: " + result);
                },
                (step, request, result) -> {
                    pieces.onCancel(step.handle(), step.call(), new byte[0]);
                    ends.add("cancel: " + result);
                });
        return closeLater(GuardedParticipant.on(stock, WITH_RESULT, steps)
                .threads(1)
                .asksNobody()
                .open());
    }

    private String ask(Command command, String argument) throws IOException {
        String name = UUID.randomUUID().toString();
        Path answer = directory.resolve(name);
        released.tell(name + " " + command + " " + argument);
        Patiently.await(
                "an answer of the released process", MAX_WAIT, () -> Files.exists(answer) || !released.isAlive());
        assertThat(answer)
                .as("%s", Files.readString(directory.resolve("output")))
                .exists();
        return Files.readString(answer);
    }

    private static void deliver(BranchEndpoint participant, String gid, Operation... operations) {
        for (Operation operation : operations) {
            assertThat(participant
                            .call(call(gid, operation))
                            .toCompletableFuture()
                            .join())
                    .as("%s of %s", operation, gid)
                    .isEqualTo(DONE);
        }
    }

    private static TryReply tryForResult(BranchEndpoint participant, String gid) {
        return participant.tryForResult(call(gid, TRY)).toCompletableFuture().join();
    }

    private static BranchCall call(String gid, Operation operation) {
        TxnOrigin origin = new TxnOrigin("orders", "today", 1, Instant.now().plus(MAX_WAIT));
        return new BranchCall(gid, "1", "stock", operation, 1, origin, payload(PIECE), "");
    }

    private static Payload payload(String text) {
        return Payload.of(Codec.text().write(text));
    }

    private static int number(DataSource stock, String column, String condition) {
        return Jdbi.create(stock)
                .withHandle(db -> db.createQuery("SELECT " + column + " FROM coordkit_tcc_guard WHERE " + condition)
                        .mapTo(Integer.class)
                        .one());
    }

    private static void assertStock(DataSource stock, int sold) throws SQLException {
        assertThat(Shop.number(stock, "reserved")).isZero();
        assertThat(Shop.number(stock, "sold")).isEqualTo(sold);
        assertThat(Shop.number(stock, "available")).isEqualTo(Shop.PIECES - sold);
    }

    private static DataSource filled(DataSource stock) throws SQLException {
        Shop.fill(stock);
        return stock;
    }

    private DataSource pool(String url) {
        HikariDataSource pool = closeLater(new HikariDataSource());
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
        return pool;
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }
}
