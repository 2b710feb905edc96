package io.coordkit.product.facade;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.product.facade.Books.Account;
import io.coordkit.product.facade.Event.Action;
import io.coordkit.product.facade.Finding.Check;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditTest {
    private static final Transfer TRANSFER = new Transfer(Transfer.Kind.TWO_PHASE, 1, 101, 1, 9, 70);

    private final List<Event> events = new ArrayList<>();
    private final List<Books.Entry> entries = new ArrayList<>();
    private final Map<Integer, Long> balances = new TreeMap<>();
    private final List<Long> receipts = new ArrayList<>();
    private long reserved;

    private void tell(Transfer transfer, String actions) {
        Stream.of(("ORDERED " + actions).split(" ", -1))
                .forEach(action ->
                        events.add(new Event(Instant.EPOCH, "process", Action.valueOf(action), transfer, "")));
    }

    private void book(Transfer transfer, List<Integer> accounts) {
        for (int account : accounts) {
            balances.put(account, balanceOf(account) + transfer.changeOf(account));
            entries.add(new Books.Entry(transfer.number(), account, transfer.changeOf(account), balanceOf(account)));
        }
    }

    private long balanceOf(int account) {
        return balances.getOrDefault(account, Books.OPENING_BALANCE);
    }

    private List<Finding> audit() {
        List<Account> accounts = Stream.concat(Books.NORTH.stream(), Books.SOUTH.stream())
                .map(id -> new Account(id, balanceOf(id), id == 1 ? reserved : 0))
                .toList();
        return Audit.of(new Books(accounts, entries, receipts, List.of()), History.of(events));
    }

    @ParameterizedTest
    @CsvSource({
        "CALLED COMMITTED,                2",
        "CALLED COMMITTED THREW,          2",
        "CALLED UNKNOWN CALLED COMMITTED, 2",
        "CALLED ABORTED,                  0",
        "CALLED UNKNOWN CALLED ABORTED,   0",
        "CALLED THREW CALLED THREW,       0",
        "CALLED UNKNOWN THREW,            0 2",
        "CALLED THREW CALLED,             0 2",
        "CALLED COMMITTED CALLED ABORTED, none"
    })
    void theAnswers_allowOnlyTheseNumbersOfSides(String answers, String allowed) {
        tell(TRANSFER, answers);

        for (int sides = 0; sides <= 4; sides++) {
            assertThat(audit().stream().noneMatch(finding -> finding.check() == Check.OUTCOMES))
                    .as("%d sides", sides)
                    .isEqualTo(allowed.contains(Integer.toString(sides)));
            book(TRANSFER, List.of(TRANSFER.accounts().get(sides % 2)));
        }
    }

    @Test
    void twoEntriesOnOneSide_areNoWholeTransfer() {
        tell(TRANSFER, "CALLED COMMITTED");
        book(TRANSFER, List.of(1, 1));

        assertThat(audit()).extracting(Finding::check).containsExactly(Check.OUTCOMES, Check.BALANCES);
    }

    @Test
    void lostUpdatesThatCancelOut_areFound() {
        Transfer second = new Transfer(Transfer.Kind.TWO_PHASE, 2, 102, 1, 9, 5);
        receipts.add(second.number());
        for (Transfer transfer : List.of(TRANSFER, second)) {
            balances.clear();
            tell(transfer, "CALLED COMMITTED");
            book(transfer, transfer.accounts());
        }

        assertThat(audit())
                .extracting(Finding::text)
                .containsExactly(
                        "transfer-2 lost an update of account 1: it began with 1000000, but transfer-1 had left 999930",
                        "transfer-2 lost an update of account 9: it began with 1000000, but transfer-1 had left 1000070");
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 1", "true, 1, 0", "true, 2, 1", "false, 0, 0", "false, 1, 1"})
    void localWork_existsOnceIfMoneyHasMoved_andOtherwiseNot(boolean hasMoved, int stored, int findings) {
        Transfer withReceipt = new Transfer(Transfer.Kind.TWO_PHASE, 2, 102, 1, 9, 5);
        tell(withReceipt, "CALLED UNKNOWN");
        book(withReceipt, hasMoved ? withReceipt.accounts() : List.of());
        receipts.addAll(Collections.nCopies(stored, withReceipt.number()));

        assertThat(audit()).hasSize(findings).allMatch(finding -> finding.check() == Check.OUTCOMES);
    }

    @Test
    void aMoveWithoutEntries_isFound() {
        balances.put(1, Books.OPENING_BALANCE - 1);
        balances.put(2, Books.OPENING_BALANCE + 1);

        assertThat(audit()).extracting(Finding::check).containsExactly(Check.BALANCES, Check.BALANCES);
    }

    @Test
    void aTransferThatNobodyOrdered_isFound() {
        book(TRANSFER, TRANSFER.accounts());

        assertThat(audit()).extracting(Finding::text).containsExactly("transfer-1 was never ordered");
    }

    @Test
    void aDuplicateSnowflakeId_isFound() {
        tell(TRANSFER, "CALLED ABORTED");
        tell(new Transfer(Transfer.Kind.TCC, 2, TRANSFER.reference(), 1, 2, 5), "CALLED ABORTED");

        assertThat(audit()).extracting(Finding::text).containsExactly("transfer-2 has the Snowflake ID of transfer-1");
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "8, 0", "3, 1", "7, 1"})
    void theIdsOfLines_mustNotOverlap(long other, int findings) {
        Transfer second = new Transfer(Transfer.Kind.TCC, 2, 102, 1, 2, 5);
        events.add(new Event(Instant.EPOCH, "a", Action.ORDERED, TRANSFER, IdRange.text(new long[] {1, 2, 3, 7, 9})));
        events.add(new Event(Instant.EPOCH, "b", Action.ORDERED, second, IdRange.text(new long[] {other})));

        assertThat(audit()).hasSize(findings).allMatch(finding -> finding.check() == Check.UNIQUE_IDS);
    }

    @Test
    void anOpenReservation_isFound() {
        reserved = 70;

        assertThat(audit()).extracting(Finding::text).containsExactly("Account 1 still has 70 reserved");
    }
}
