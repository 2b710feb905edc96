package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Locks around the work of a participant. {@code StepLocksTest} of txn-tcc has the cases that both kinds share. */
class XaLocksTest {
    private final TestShop shop = new TestShop(TestShop.Kind.H2);
    private final MemoryLocks store = MemoryLocks.create();
    private final LockClient locks = store.connect();

    @AfterEach
    void close() {
        shop.close();
        locks.close();
    }

    private XaParticipant<byte[]> open(LockClient client, Duration wait, Consumer<Hold> action) {
        return shop.open(XaParticipant.on(
                        XaDatabase.of("shop", shop.source()),
                        ParticipantType.of("shop", Codec.bytes()),
                        (step, request) -> {
                            step.handle().execute(insert(step.call().gid()));
                            action.accept(step.hold("a"));
                        })
                .locking(client, wait, request -> List.of("a"))
                .endsAlone(Duration.ofHours(1))
                .asks("home", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided())));
    }

    @ParameterizedTest
    @EnumSource(names = {"TRY", "CAN_COMMIT"})
    void onlyTheVote_needsTheLock(Operation vote) throws Exception {
        List<Hold> holds = new CopyOnWriteArrayList<>();
        XaParticipant<byte[]> participant = open(locks, Duration.ZERO, holds::add);
        assertThat(call(participant, "first", vote)).isEqualTo(new BranchReply.Done());

        try (Hold later = locks.mutex("a").acquire(MAX_WAIT)) {
            assertThat(holds).hasSize(1).allMatch(hold -> hold.token() < later.token());
            assertThat(call(participant, "second", vote))
                    .isInstanceOfSatisfying(
                            BranchReply.Refused.class,
                            refused -> assertThat(refused.businessCode()).isEqualTo("busy"));
            assertThat(call(participant, "first", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
        }
        assertThat(shop.items()).containsExactly("first");
    }

    @Test
    void lostLock_rollsTheWorkBack() {
        try (LockClient brief =
                store.connect(LockOptions.DEFAULTS.withTtl(Duration.ofSeconds(1)), CoordObserver.NONE)) {
            XaParticipant<byte[]> participant = open(brief, MAX_WAIT, hold -> {
                store.forget("a");
                Patiently.await("the lock is lost", MAX_WAIT, () -> !hold.isHeld());
            });

            assertThatThrownBy(() -> call(participant, "lost", Operation.TRY))
                    .cause()
                    .hasCauseInstanceOf(LockLostException.class);
            assertThat(shop.query("SELECT transaction_name FROM information_schema.in_doubt"))
                    .isEmpty();
            assertThat(shop.items()).isEmpty();
        }
    }
}
