package io.coordkit.txn.tcc.chains;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** A child that does not answer takes only one thread of its parent. */
class SilentChildTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> CHILD = ParticipantType.of("child", Codec.text());

    private final Map<String, CompletableFuture<BranchReply>> atChild = new ConcurrentHashMap<>();

    private static CompletionStage<BranchReply> reserve(ParentService parent, String gid, Duration timeout) {
        TxnOrigin origin = new TxnOrigin("home", "root/1", 1, Instant.now().plus(timeout));
        return parent.call(new BranchCall(gid, "1", "parent", Operation.TRY, 1, origin, Payload.of(new byte[0]), ""));
    }

    @Test
    void afterATimeout_oneTryWaits_untilTheChildAnswers() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        BranchEndpoint child = call -> atChild.computeIfAbsent(call.gid(), _ -> new CompletableFuture<>());
        try (ParentService parent = ParentService.open(
                database,
                database,
                "only",
                ParticipantType.of("parent", Codec.text()),
                ParentService.trying((step, request) -> step.callChild(CHILD, request)),
                Map.of("child", child),
                Map.of("home", _ -> new CompletableFuture<>()))) {
            assertThat(reserve(parent, "first", Duration.ofSeconds(3)))
                    .failsWithin(MAX_WAIT)
                    .withThrowableThat()
                    .withMessageContaining("no answer within");
            CompletionStage<BranchReply> probe = reserve(parent, "probe", MAX_WAIT);
            Patiently.await("one try waits", () -> atChild.containsKey("probe"));

            assertThat(reserve(parent, "third", MAX_WAIT))
                    .failsWithin(MAX_WAIT)
                    .withThrowableThat()
                    .withMessageContaining("has stopped answering");

            requireNonNull(atChild.get("probe")).complete(new BranchReply.Done());
            assertThat(probe).succeedsWithin(MAX_WAIT);
            List.of("fourth", "fifth").forEach(gid -> reserve(parent, gid, MAX_WAIT));
            Patiently.await("two tries wait", () -> atChild.keySet().containsAll(List.of("fourth", "fifth")));
            atChild.values().forEach(answer -> answer.complete(new BranchReply.Done()));
        }
    }
}
