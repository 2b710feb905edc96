package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.internal.assembly.PartKey;
import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator finds the child that blocks a transaction, and follows the advice of coordctl. */
@Tag("slow")
@Tag("extended")
class BlockedChainTest extends BranchCases {
    private static final ParticipantType<String, Void> CARD = ParticipantType.of("card", Codec.text());
    private static final ParticipantType<String, Void> BANK = ParticipantType.of("bank", Codec.text());

    private final List<Operation> atBank = new CopyOnWriteArrayList<>();
    private volatile boolean isRepaired;

    BlockedChainTest() {
        super("reservation");
    }

    @Override
    void assertData(int sales) {
        assertThat(atBank.contains(Operation.CONFIRM)).isEqualTo(isRepaired);
    }

    private CompletionStage<BranchReply> bank(BranchCall call) {
        if (call.operation() != Operation.TRY && !isRepaired) {
            return CompletableFuture.failedStage(new IOException("connection refused"));
        }
        atBank.add(call.operation());
        return CompletableFuture.completedStage(new BranchReply.Done());
    }

    private Coordkit blocked() throws InterruptedException {
        Map<String, String> ofParent =
                Map.of("coordkit.tcc.log", Store.H2.create(), "coordkit.tcc.participants.bank", "app:bank");
        Map<String, BranchEndpoint> clients = Map.of("bank", this::bank);
        PartOpener parent = new PartOpener(new PartSettings(
                new ServiceBuilder(null).addSettings(ofParent, clients).build()));
        opened.push(parent.open(PartKey.TCC)::close);
        TccSteps<String, Void> steps =
                TccSteps.of((step, order) -> step.callChild(BANK, order), (_, _, _) -> {}, (_, _, _) -> {});
        Coordkit kit = start("tcc", (BranchEndpoint) parent.openParticipant(
                database(Store.H2), CARD, steps, Map.of("default", _ -> new CompletableFuture<>())));
        kit.tcc().begin("order").run(tx -> tx.call(CARD, "atlas")).orElseThrow();
        Patiently.await(
                "both need attention",
                () -> !kit.tcc().admin().needingAttention(1).isEmpty()
                        && ctl("reservation ls --state attention").out().contains("order/1"));
        return kit;
    }

    @Test
    void theChildIsNamed_untilItIsRepaired() throws Exception {
        Coordkit kit = blocked();
        assertThat(ctl("txn show order").out()).contains("Start or repair the child 'bank' of branch order/1");
        assertRootNamesTheChild_withoutTheParentsDatabase();
        Ctl shown = listed();
        assertThat(shown.out()).contains("child order/1.1.", "connection refused", "Child 'bank' has not acknowledged");

        isRepaired = true;
        follow(shown, "Afterwards");

        Patiently.await(
                "the parent has finished", () -> ctl("reservation ls").out().isEmpty());
        assertEnded(kit, Operation.CONFIRM);
    }

    private void assertRootNamesTheChild_withoutTheParentsDatabase() throws SQLException {
        Map<String, String> ofRoot = new HashMap<>(settings);
        ofRoot.put("spring.datasource.url", Store.H2.create());
        for (int mark = 0; mark <= 1; mark++) { // while the coordinator retries, and when it has given up
            TxnShop.execute(
                    pool.getJdbcUrl(), "UPDATE coordkit_txn_log SET attention = " + mark + " WHERE gid = 'order'");
            assertThat(Ctl.with(ofRoot, "txn", "show", "order").out())
                    .contains("may still confirm itself", "connection refused")
                    .containsPattern("what to do: +Start or repair the child 'bank' of branch order/1");
        }
    }

    @Test
    void aLostChild_isSettledByHand() throws Exception {
        Coordkit kit = blocked();

        assertEnds(kit, follow(listed(), "lost for ever"), Operation.CONFIRM);
    }
}
