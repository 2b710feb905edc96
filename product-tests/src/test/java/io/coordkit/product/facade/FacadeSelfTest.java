package io.coordkit.product.facade;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.product.facade.BankProcess.Command;
import io.coordkit.product.facade.Finding.Check;
import io.coordkit.testkit.server.TcpProxy;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Plants mistakes in a running bank, mostly by deleting the rows with which Coordkit prevents them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class FacadeSelfTest {
    /** The second process begins there. Its transfers stay apart from the duplicate segment. */
    private static final long SECOND_SEGMENT = 1_001;

    private static final Pattern GID = Pattern.compile("transfer-(\\d+)");

    private final Set<Long> forgotten = ConcurrentHashMap.newKeySet();
    private Transfer doubled;
    private Stage before;
    private Stage stage;

    @BeforeAll
    void plantMistakes() {
        try (Stores stores = new Stores(Stack.MARIADB_REDIS, true);
                Deployment bank = new Deployment(stores, Mode.FENCED, Round.emptyFolder("planted"), new Random(1))) {
            assertThat(bank.worksAfter("its start")).isTrue();
            new LostAnswers(decision -> forget(bank, decision)).cause(bank, 20);
            before = bank.finish();
            doubled = before.histories().stream()
                    .filter(history -> history.told() == History.Told.COMMITTED)
                    .map(History::transfer)
                    .filter(transfer -> transfer.kind() == Transfer.Kind.TCC && transfer.number() >= SECOND_SEGMENT)
                    .filter(transfer -> !forgotten.contains(transfer.number()))
                    .findFirst()
                    .orElseThrow();
            bank.machines.forEach(Machine::close);
            bank.machines.clear();

            Jdbi.create(bank.urls.get(0)).useHandle(db -> {
                db.execute("DELETE FROM id_generator");
                db.execute("DELETE FROM coordkit_tcc_guard WHERE gid = ? AND participant = 'credit'", doubled.gid());
                db.execute("CREATE TABLE note (id INT)");
                List.of("XA START 'left'", "INSERT INTO note VALUES (1)", "XA END 'left'", "XA PREPARE 'left'")
                        .forEach(db::execute);
            });
            bank.startMachine();
            Machine machine = bank.anyMachine();
            machine.process.tell(Command.RESEND + " " + doubled.text());
            assertThat(bank.worksAfter("its start")).isTrue();
            assertThat(bank.expect(() -> entriesOfDoubled(bank) == 3, "")).isTrue();

            machine.network.forEach(TcpProxy::cut);
            bank.limit = Duration.ofSeconds(1);
            bank.worksAfter("a partition without end");
            stage = bank.finish();
        }
    }

    /** The coordinator then finds no decision, and rolls back. */
    private void forget(Deployment bank, String decision) {
        GID.matcher(decision).results().forEach(gid -> {
            forgotten.add(Long.valueOf(gid.group(1)));
            Jdbi.create(bank.urls.get(0))
                    .useHandle(db -> db.execute("DELETE FROM coordkit_txn_log WHERE gid = ?", gid.group()));
        });
    }

    private long entriesOfDoubled(Deployment bank) {
        return Books.read(bank.urls).entries().stream()
                .filter(entry -> entry.transfer() == doubled.number())
                .count();
    }

    private List<String> found(Check check) {
        return stage.findings().stream()
                .filter(finding -> finding.check() == check)
                .map(Finding::text)
                .toList();
    }

    @Test
    void aRollbackAfterALostAnswer_isFound_andNoOtherTransferIsBlamed() {
        assertThat(before.findings())
                .anyMatch(finding -> finding.text().endsWith(" receipts"))
                .allMatch(finding -> forgotten.containsAll(finding.transfers()));
    }

    @Test
    void aDuplicateSegment_isFound() {
        assertThat(found(Check.UNIQUE_IDS))
                .contains("transfer-1 has a segment ID that was issued twice")
                .anyMatch(text -> text.contains("shares the segment ID 1 with"));
    }

    @Test
    void aDoubledConfirm_isFound() {
        assertThat(found(Check.OUTCOMES))
                .contains(doubled.gid() + " was told COMMITTED, and has 1 debits and 2 credits");
        assertThat(found(Check.BALANCES)).anyMatch(text -> text.endsWith(" instead of " + Books.SUM));
    }

    @Test
    void aTransactionThatStaysPrepared_isFound() {
        assertThat(found(Check.NOTHING_OPEN)).contains("left is still prepared");
    }

    @Test
    void aProcessThatDoesNotRecover_isFound() {
        assertThat(found(Check.RECOVERY)).anyMatch(text -> text.contains("after a partition without end"));
    }

    @Test
    void aFailure_tellsTheHistoryOfTheWrongTransfer() {
        List<Finding> ofDoubled = stage.findings().stream()
                .filter(finding -> finding.text().startsWith(doubled.gid() + " was told"))
                .toList();

        assertThat(Report.explain(stage, ofDoubled))
                .containsSubsequence(
                        "The first wrong transfer: " + doubled.gid(),
                        "ORDERED",
                        "LOCKED",
                        "COMMITTED",
                        "fenced-4 " + doubled.gid() + " CALLED",
                        "In the books: " + doubled.gid() + " changed account " + doubled.to());
    }
}
