package io.coordkit.txn.tcc.chains;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a parent ends its children by itself, while the root's log never answers. */
class ParentEndsTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> CHILD = ParticipantType.of("child", Codec.text());
    private static final TccSteps.Try<String, Void> CALLS_CHILD = (step, book) -> step.callChild(CHILD, book);

    private final String url = Servers.shared()
            .mariaDb()
            .createDatabase("parent_" + UUID.randomUUID().toString().replace('-', '_'));
    private final TxnOrigin root =
            new TxnOrigin("home", "root/1", 1, Instant.now().plus(MAX_WAIT));
    private final List<BranchCall> atChild = new CopyOnWriteArrayList<>();

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    @BeforeEach
    void connect() {
        pool.setJdbcUrl(url);
    }

    private ParentService open(TccSteps<String, Void> steps) {
        BranchEndpoint child = call -> {
            atChild.add(call);
            return CompletableFuture.completedStage(new BranchReply.Done());
        };
        return ParentService.open(
                pool,
                pool,
                "only",
                ParticipantType.of("parent", Codec.text()),
                steps,
                Map.of("child", child),
                Map.of("home", _ -> new CompletableFuture<>()));
    }

    private CompletionStage<BranchReply> send(ParentService parent, String gid, Operation operation) {
        return parent.call(new BranchCall(gid, "1", "parent", operation, 1, root, Payload.of(new byte[0]), ""));
    }

    private void succeed(ParentService parent, List<String> gids, Operation operation) {
        assertThat(gids.stream().map(gid -> send(parent, gid, operation)).toList())
                .allSatisfy(
                        answer -> assertThat(answer).succeedsWithin(MAX_WAIT).isEqualTo(new BranchReply.Done()));
    }

    private int count(String rows) {
        return Jdbi.create(url)
                .withHandle(db -> db.select("SELECT COUNT(*) FROM " + rows)
                        .mapTo(int.class)
                        .one());
    }

    @Test
    void aRefusedTry_cancelsItsChild_andCannotBeRetried() {
        try (ParentService parent = open(ParentService.trying((step, book) -> {
            step.callChild(CHILD, book);
            throw new RefusedException("no room");
        }))) {
            assertThat(send(parent, "order", TRY))
                    .succeedsWithin(MAX_WAIT)
                    .isEqualTo(new BranchReply.Refused(BranchReply.Code.BUSINESS, "no room"));
            assertThat(send(parent, "order", TRY))
                    .succeedsWithin(MAX_WAIT)
                    .isInstanceOfSatisfying(
                            BranchReply.Refused.class,
                            late -> assertThat(late.code()).isEqualTo(BranchReply.Code.LATE_TRY));

            Patiently.await("the child is cancelled", () -> atChild.size() > 1);
            assertThat(atChild).extracting(BranchCall::operation).containsExactly(TRY, CANCEL);
        }
    }

    /** Another process confirms, so it knows the children only from the table. Its confirms queue up, and form batches. */
    @ParameterizedTest
    @CsvSource({
        "true, TRANSACTION_REPEATABLE_READ, 10",
        "false, TRANSACTION_READ_COMMITTED, 4",
        "false, TRANSACTION_SERIALIZABLE, 4"
    })
    void batchConfirms_reachEachChild_onAnyPool(boolean autoCommit, String isolation, int connections) {
        pool.setAutoCommit(autoCommit);
        pool.setTransactionIsolation(isolation);
        pool.setMaximumPoolSize(connections);
        List<String> gids =
                IntStream.range(0, 40).mapToObj(order -> "order-" + order).toList();
        TccSteps<String, Void> steps = TccSteps.of(CALLS_CHILD, (_, _, _) -> {}, (_, _, _) -> {}, _ -> {});
        try (ParentService first = open(steps)) {
            succeed(first, gids, TRY);
        }

        try (ParentService second = open(steps)) {
            succeed(second, gids, CONFIRM);
            assertThat(atChild)
                    .filteredOn(call -> call.operation() == CONFIRM)
                    .extracting(BranchCall::gid)
                    .containsAll(gids);
        }

        assertThat(List.of(count("coordkit_tcc_child"), count("coordkit_tcc_guard WHERE due_ms IS NOT NULL")))
                .containsOnly(0);
    }
}
