package io.coordkit.compatibility;

import static io.coordkit.compatibility.Backlog.MAX_WAIT;
import static io.coordkit.compatibility.Shop.PIECE;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.product.fixtures.Database;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The guard table of release 2 has no column for results. It has open tries of the gids "committed" and "aborted". */
@Tag("compatibility")
class StoredGuardTest {
    private static final ParticipantType<String, String> WITH_RESULT =
            ParticipantType.of("stock", Codec.text(), Codec.text());
    private static final BranchReply DONE = new BranchReply.Done();

    /** The confirms and cancels of the current participant, with the results that they got. */
    private final Queue<String> ends = new ConcurrentLinkedQueue<>();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void closeOpened() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void guardTable_getsTheColumn_andOpenTriesEndWithoutAResult(Database kind) throws Exception {
        DataSource stock = stored(kind, pool(kind.createUrl()));

        BranchEndpoint current = currentParticipant(stock);

        assertThat(tryForResult(current, "committed")).isEqualTo(TryReply.of(DONE));
        deliver(current, "committed", CONFIRM);
        deliver(current, "aborted", CANCEL);
        TryReply first = tryForResult(current, "new");
        assertThat(first.result()).contains(payload("number of new"));
        deliver(current, "new", CONFIRM);
        assertThat(tryForResult(current, "new")).isEqualTo(first);
        assertThat(ends).containsExactly("confirm: null", "cancel: null", "confirm: number of new");
        assertThat(Shop.number(stock, "sold")).isEqualTo(3);
    }

    /** H2 cannot add the column safely. On the servers, the participant's account may not. */
    @ParameterizedTest
    @EnumSource
    void columnThatCannotBeAdded_stopsTheParticipant_andTheMessageHasTheStatement(Database kind) throws Exception {
        String url = kind == Database.H2 ? "" : kind.createUrl();
        DataSource owner = stored(kind, kind == Database.H2 ? kind.create() : pool(url));
        DataSource account = kind == Database.H2 ? owner : accountWithoutAlter(kind, owner, url);

        Throwable failure = catchThrowable(() -> currentParticipant(account));

        assertThat(failure)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'stock'", "ALTER TABLE");
        assertThatThrownBy(GuardedParticipant.on(account, Shop.STOCK, Shop.pieces())
                        .asksNobody()::open)
                .isInstanceOf(ConfigurationException.class);

        String message = String.valueOf(failure.getMessage());
        Database.execute(owner, message.substring(message.lastIndexOf("ALTER TABLE")));
        BranchEndpoint current = currentParticipant(account);
        assertThat(tryForResult(current, "new").result()).contains(payload("number of new"));
        deliver(current, "aborted", CANCEL);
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

    private static DataSource stored(Database kind, DataSource empty) throws Exception {
        return SqlDump.load(empty, Released.data(2, kind.prefix() + ".sql"));
    }

    private BranchEndpoint currentParticipant(DataSource stock) {
        TccSteps<String, Void> pieces = Shop.pieces();
        TccSteps<String, String> steps = TccSteps.of(
                (step, request) -> {
                    pieces.onTry(step, request);
                    return "number of " + step.gid();
                },
                (step, request, result) -> {
                    pieces.onConfirm(step, request, null);
                    ends.add("confirm: " + result);
                },
                (step, request, result) -> {
                    pieces.onCancel(step, request, null);
                    ends.add("cancel: " + result);
                });
        return closeLater(GuardedParticipant.on(stock, WITH_RESULT, steps)
                .threads(1)
                .asksNobody()
                .open());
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
