package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class XaHookTest {
    private static final ThreadLocal<String> USER = new ThreadLocal<>();

    @Test
    void work_runsInsideTheHook_andWithoutItTheBranchDoesNotVote() throws Exception {
        try (TestShop shop = new TestShop(TestShop.Kind.H2)) {
            XaParticipant<byte[]> participant = shop.open(XaParticipant.on(
                            XaDatabase.of("shop", shop.source()),
                            ParticipantType.of("shop", Codec.bytes()),
                            (step, request) -> step.handle().execute(insert(USER.get())))
                    .hook((call, work) -> {
                        if (!call.id().equals("skipped") && call.input() instanceof byte[]) {
                            USER.set("user of " + call.id());
                            work.run();
                            USER.remove();
                        }
                    })
                    .asks("home", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided())));

            assertThatThrownBy(() -> call(participant, "skipped", Operation.TRY))
                    .hasMessageContaining("work.run()");
            assertThat(call(participant, "first", Operation.TRY)).isEqualTo(new BranchReply.Done());
            assertThat(call(participant, "first", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
            assertThat(shop.items()).containsExactly("user of first");
        }
    }
}
