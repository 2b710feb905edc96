package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.saga.SagaState;
import io.coordkit.txn.TxnState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that {@code docs/production/runbook.md} shows for what needs attention. */
@Tag("extended")
class OperationsPageTest {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

    @Test
    void walkThrough_resolvesTheTransactions(@TempDir Path folder) throws IOException {
        String log = TxnShop.Store.POSTGRESQL.create();
        Path file = config(folder, log, "tcc:\n    log");
        TxnShop shop = new TxnShop().with("tcc", log);
        try (Coordkit kit = shop.start()) {
            shop.stuck(kit, "order-17", "stock");
            shop.stuck(kit, "order-18", "bank");
            shop.down.clear();

            assertThat(run("### A transaction needs attention", file, text -> text))
                    .allMatch(out -> out.contains("order-1"))
                    .anyMatch(out -> out.contains("See docs/production/runbook.md#a-transaction-needs-attention"));

            TxnShop.awaitState(kit.tcc(), "order-17", TxnState.COMMITTED);
            assertThat(shop.done).contains("CONFIRM order-17 stock");
            assertThat(kit.tcc().admin().needingAttention(1)).isEmpty();
        }
    }

    @Test
    void walkThrough_resolvesTheSagasAndMessages(@TempDir Path folder) throws IOException, SQLException {
        String url = TxnShop.Store.POSTGRESQL.create();
        try (SagaShop shop = new SagaShop(url)) {
            List.of("order-21", "order-22", "order-23", "order-24").forEach(id -> shop.stuck(shop.checkout, id, "pay"));
            shop.waiting("order-25");
            String poison = shop.blocked("a", "poison");
            shop.send("mail", "a", "behind");
            shop.blocked("b", "other");
            shop.down.retainAll(List.of("poison"));

            List<String> sagas = run(
                    "## Sagas",
                    config(folder, url, "sagas:\n    database"),
                    text -> text.replace(
                            "$REVISION",
                            shop.kit
                                    .sagas()
                                    .admin()
                                    .show(text.contains("order-25") ? "order-25" : "order-24")
                                    .orElseThrow()
                                    .revision()));
            List<String> messages = run(
                    "## Messages", config(folder, url, "outbox:\n    database"), text -> text.replace("$ID", poison));

            assertThat(sagas).anyMatch(out -> out.contains("runbook.md#a-saga-needs-attention"));
            assertThat(messages).anyMatch(out -> out.contains("runbook.md#a-message-is-stuck"));
            shop.awaitState("order-21", SagaState.COMPLETED);
            shop.awaitState("order-22", SagaState.COMPENSATED);
            shop.awaitState("order-23", SagaState.ABANDONED);
            shop.awaitState("order-24", SagaState.COMPLETED);
            shop.awaitState("order-25", SagaState.COMPLETED);
            shop.awaitDelivery("behind");
            shop.awaitDelivery("other");
        }
    }

    private static Path config(Path folder, String url, String setting) throws IOException {
        return Files.writeString(
                folder.resolve("application.yml"),
                "spring.datasource.url: " + url + "\ncoordkit:\n  " + setting + ": app:database\n");
    }

    /** Runs the commands below a heading, and returns their outputs. */
    private static List<String> run(String heading, Path config, UnaryOperator<String> shell) throws IOException {
        String page = Files.readString(Path.of("../../docs/production/runbook.md"));
        String level = heading.substring(0, heading.indexOf(' ') + 1);
        String section = page.split("\n" + heading + "\n", -1)[1].split("\n" + level, -1)[0];
        List<String> outputs = section.lines()
                .filter(line -> line.startsWith("coordctl "))
                .map(command -> WORD.matcher(shell.apply(command))
                        .results()
                        .skip(1)
                        .map(word -> word.group(word.group(1) == null ? 2 : 1))
                        .toArray(String[]::new))
                .map(words -> Ctl.run(Map.of("COORDCTL_CONFIG", config.toString()), words)
                        .expect(ExitCode.DONE)
                        .out())
                .toList();
        assertThat(outputs).hasSizeGreaterThan(3);
        return outputs;
    }
}
