package io.coordkit.ctl;

import static io.coordkit.ctl.TxnShop.await;
import static io.coordkit.ctl.TxnShop.awaitState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.ctl.TxnShop.Store;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnOperatorView;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Operators retry and end transactions, from outside and in the application's own console. */
@Tag("slow")
@Tag("extended")
class TxnActionsTest {
    private final TxnShop shop = new TxnShop();

    private static Section live(Coordkit kit) {
        return LiveSections.of(LiveParts.of(kit)).get(0);
    }

    private static TxnOperatorView operatorView(Coordkit kit) {
        return ((TxnOperatorView.Source) kit.tcc().admin()).operatorView();
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void retryAndForce_workWhileTheOwnerLives(Store store) {
        try (Coordkit kit = shop.with("tcc", store.create()).start()) {
            shop.stuck(kit, "order-1", "stock");
            shop.stuck(kit, "order-2", "bank");
            shop.stuck(kit, "order-3", "stock");
            shop.down.clear();
            Ctl shown = shop.ctl("txn", "show", "order-1").expect(ExitCode.DONE);
            assertThat(shown.out())
                    .contains("(stock): 2 attempts", "coordctl txn retry order-1")
                    .containsPattern("stock +open +9")
                    .containsPattern("bank +acknowledged +9")
                    .doesNotContain("hush", TxnShop.PAYLOAD);

            Ctl retried = shop.ctl("txn", "retry", "--participant", "stock").expect(ExitCode.DONE);
            assertThat(retried.err()).contains("wait for participant 'stock': 2");
            awaitState(kit.tcc(), "order-1", TxnState.COMMITTED);
            awaitState(kit.tcc(), "order-3", TxnState.COMMITTED);
            assertThat(shop.done).contains("CONFIRM order-1 stock", "CONFIRM order-3 stock");
            assertThat(shop.ctl("txn", "retry", "order-1")
                            .expect(ExitCode.FAILED)
                            .err())
                    .contains("needs no retry");
            shop.ctl("txn", "retry", "order-9").expect(ExitCode.NOT_FOUND);

            assertThat(shop.ctl("txn", "force", "order-2", "--abort", "--reason=x")
                            .expect(ExitCode.FAILED)
                            .err())
                    .contains("A decision cannot be changed", "force order-2 --commit");
            shop.ctl("txn", "force", "order-2", "--commit", "--reason=x", "--if-version=old")
                    .expect(ExitCode.BUSY);
            String version = TxnShop.values(shop.ctl("txn", "show", "order-2", "-o", "json"), "version")
                    .get(0);
            shop.ctl("txn", "force", "order-2", "--commit", "--reason=票 7", "--operator=ann", "--if-version=" + version)
                    .expect(ExitCode.DONE);
            assertThat(kit.tcc().outcome("order-2").orElseThrow().note())
                    .startsWith("ended by hand: ann: 票 7; open: ")
                    .contains("(bank)")
                    .doesNotContain("hush");
            assertThat(shop.done).doesNotContain("CONFIRM order-2 bank");
        }
    }

    @Test
    void retry_afterTheOwnerHasGone_callsNobody_andTheNextStartCompletesIt() {
        shop.with("tcc", Store.H2.create());
        try (Coordkit kit = shop.start()) {
            shop.stuck(kit, "order-1", "stock");
        }
        shop.down.clear();
        shop.ctl("txn", "retry", "order-1").expect(ExitCode.DONE);
        assertThat(shop.ctl("txn", "show", "order-1").out()).contains("waits for a coordinator");
        assertThat(shop.done).doesNotContain("CONFIRM order-1 stock");
        try (Coordkit kit = shop.start()) {
            awaitState(kit.tcc(), "order-1", TxnState.COMMITTED);
        }
        assertThat(shop.done).contains("CONFIRM order-1 stock");
    }

    @Test
    void force_whileTheOwnerRepeatsItsCalls_stopsThem() throws Exception {
        shop.with("tcc", Store.H2.create()).set("tcc.max-attempts", "1000000").set("tcc.retry-max", "PT0.2S");
        shop.down.add("stock");
        try (Coordkit kit = shop.start()) {
            shop.order(kit, "order-1");
            TxnEntry before = operatorView(kit).log().find("order-1").orElseThrow();
            TxnOperatorView.Owner owner = operatorView(kit).owners().get(0);
            assertThat(owner.progress(before)).isPresent();
            shop.ctl("txn", "force", "order-1", "--commit", "--reason=done by hand")
                    .expect(ExitCode.DONE);
            await("the end of the calls", () -> owner.progress(before).isEmpty());
        }
    }

    @Test
    void forceAbort_ofARunningTransaction_preventsItsCommit() throws Exception {
        try (Coordkit kit =
                shop.with("tcc", Store.H2.create()).set("tcc.lease", "PT1M").start()) {
            Outcome<String> outcome = kit.tcc()
                    .begin("order-1")
                    .timeout(TxnShop.LONG)
                    .run(tx -> {
                        shop.ctl("txn", "force", "order-1", "--commit", "--reason=x")
                                .expect(ExitCode.NOT_FOUND);
                        Ctl inOneLog = shop.ctl("txn", "force", "order-1", "--abort", "--reason=x", "--log=tcc");
                        assertThat(inOneLog.expect(ExitCode.NOT_FOUND).err()).contains("must see all logs");
                        shop.ctl("txn", "force", "order-1", "--abort", "--reason=it hangs", "--operator=ann")
                                .expect(ExitCode.DONE);
                        return tx.enlist(TxnShop.type("stock"), new byte[1]);
                    });
            assertThat(outcome).isEqualTo(new Outcome.Aborted<>("order-1", "forced: ann: it hangs"));
            await("the cancel", () -> shop.done.contains("CANCEL order-1 stock"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void liveSection_showsTheAttempts_andRefusesWhatHasChanged(boolean inFiles, @TempDir Path directory)
            throws Exception {
        shop.with("tcc", inFiles ? directory.toUri().toString() : Store.H2.create());
        try (Coordkit kit = shop.start()) {
            Section section = live(kit);
            shop.stuck(kit, "order-1", "stock");
            ItemDetail first = section.show("order-1").orElseThrow();
            TxnEntry stale = operatorView(kit).log().find("order-1").orElseThrow();
            Map<String, Object> stock = first.parts().get(0).rows().get(1);
            assertThat(stock).containsEntry("attempts", 2).doesNotContainKey("next attempt");
            assertThat(String.valueOf(stock.get("last error")))
                    .contains("no answer")
                    .doesNotContain("hush");
            assertThat(first.row().actions()).containsExactly("retry", "force-commit");

            ActionRequest retry =
                    new ActionRequest("retry", "order-1", first.row().seen(), "ann", "repaired");
            assertThat(section.act(retry).kind()).isEqualTo(ActionResult.Kind.DONE);
            await(
                    "the second mark",
                    () -> operatorView(kit).log().find("order-1").orElseThrow().isMarked());
            assertThat(section.attention().count()).isOne();
            assertThat(section.act(retry).kind()).isEqualTo(ActionResult.Kind.CHANGED);
            assertThat(section.act(new ActionRequest("force-commit", "order-1", retry.seen(), "bob", "lost"))
                            .kind())
                    .isEqualTo(ActionResult.Kind.CHANGED);

            // The same if the change comes between the section's check and its write.
            LogAccess log = operatorView(kit).log();
            assertThat(log.retry(List.of(stale))).isEmpty();
            assertThat(log.finish(stale, "too late")).isFalse();
            assertThat(log.find("order-1").orElseThrow().isMarked()).isTrue();
        }
    }

    @Test
    void liveSection_showsWhenTheNextAttemptIsDue() {
        shop.with("tcc", Store.H2.create()).set("tcc.retry-first", "PT1H").set("tcc.retry-max", "PT1H");
        shop.down.add("stock");
        try (Coordkit kit = shop.start()) {
            shop.order(kit, "order-1");
            await(
                    "a planned attempt",
                    () -> nextAttempt(kit).isAfter(Instant.now().plusSeconds(600)));
        }
    }

    private static Instant nextAttempt(Coordkit kit) {
        try {
            ItemDetail detail = live(kit).show("order-1").orElseThrow();
            return (Instant) detail.parts().get(0).rows().get(1).getOrDefault("next attempt", Instant.EPOCH);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void commandsInMessages_canBePastedIntoAShell() throws Exception {
        List<String> gids = List.of("-x", "--", "@file", "it's;$(echo${IFS}a)`b`*\\!#~\"");
        try (Coordkit kit = shop.with("tcc", Store.H2.create()).start()) {
            gids.forEach(gid -> shop.stuck(kit, gid, "stock"));
        }
        for (String gid : gids) {
            for (String command :
                    List.of(TxnCommands.show(gid), TxnCommands.retry(gid), TxnCommands.force(gid, true))) {
                Process shell =
                        new ProcessBuilder("sh", "-c", "coordctl() { printf '%s\\n' \"$@\"; }; " + command).start();
                String[] words = new String(shell.getInputStream().readAllBytes(), UTF_8)
                        .lines()
                        .toArray(String[]::new);
                assertThat(shop.ctl(words).expect(ExitCode.DONE).out()).contains(gid);
            }
        }
    }

    @Test
    void wrongCalls_areRefused() {
        shop.with("tcc", Store.H2.create());
        for (String call : List.of(
                "retry",
                "retry a --participant b",
                "force a --reason x",
                "force a --commit --abort --reason x",
                "force a --commit",
                "force a --commit --reason " + "x".repeat(301),
                "ls --state lost",
                "ls --log saga",
                "show " + "x".repeat(65))) {
            assertThat(shop.ctl(("txn " + call).split(" ", -1))
                            .expect(ExitCode.CALLED_WRONGLY)
                            .err())
                    .doesNotContain("does not exist");
        }
    }
}
