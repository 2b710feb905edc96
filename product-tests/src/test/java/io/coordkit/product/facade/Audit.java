package io.coordkit.product.facade;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.coordkit.product.facade.Books.Account;
import io.coordkit.product.facade.Event.Action;
import io.coordkit.product.facade.Finding.Check;
import io.coordkit.product.facade.History.Told;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Judges the bank only by its business tables, and by what its callers were told. It never asks Coordkit. */
final class Audit {
    private final List<Finding> findings = new ArrayList<>();

    private Audit() {}

    static List<Finding> of(Books books, List<History> histories) {
        Audit audit = new Audit();
        audit.checkIds(histories);
        audit.checkLineIds(histories);
        audit.checkOutcomes(books, histories);
        audit.checkReceipts(books, histories);
        audit.checkBalances(books);
        audit.checkNothingIsOpen(books);
        return audit.findings;
    }

    private void checkIds(List<History> histories) {
        Map<Long, Transfer> byReference = new HashMap<>();
        for (History history : histories) {
            Transfer transfer = history.transfer();
            if (history.count(Action.ORDERED) > 1) {
                findings.add(
                        new Finding(Check.UNIQUE_IDS, transfer.number(), "has a segment ID that was issued twice"));
            }
            Transfer other = byReference.put(transfer.reference(), transfer);
            if (other != null) {
                findings.add(new Finding(Check.UNIQUE_IDS, transfer.number(), "has the Snowflake ID of " + other.gid())
                        .beside(other.number()));
            }
        }
    }

    private record Lines(IdRange ids, Transfer transfer) {}

    private void checkLineIds(List<History> histories) {
        List<Lines> ascending = histories.stream()
                .flatMap(history -> history.events().stream())
                .filter(event -> event.action() == Action.ORDERED)
                .flatMap(event -> IdRange.parse(event.detail()).map(ids -> new Lines(ids, event.transfer())))
                .sorted(Comparator.comparingLong(lines -> lines.ids().first()))
                .toList();
        for (int i = 1; i < ascending.size(); i++) {
            Lines lower = ascending.get(i - 1);
            Lines higher = ascending.get(i);
            if (higher.ids().first() <= lower.ids().last()) {
                String shared = "shares the segment ID " + higher.ids().first() + " with "
                        + lower.transfer().gid();
                findings.add(new Finding(Check.UNIQUE_IDS, higher.transfer().number(), shared)
                        .beside(lower.transfer().number()));
            }
        }
    }

    private void checkOutcomes(Books books, List<History> histories) {
        Map<Long, List<Books.Entry>> unexplained =
                new HashMap<>(books.entries().stream().collect(groupingBy(Books.Entry::transfer)));
        for (History history : histories) {
            Transfer transfer = history.transfer();
            List<Books.Entry> entries = unexplained.getOrDefault(transfer.number(), List.of());
            unexplained.remove(transfer.number());
            Told told = history.told();
            if (told == Told.COMMITTED && history.count(Action.ABORTED) > 0) {
                findings.add(new Finding(Check.OUTCOMES, transfer.number(), "was told both COMMITTED and ABORTED"));
            } else if (!agree(told, transfer, entries)) {
                String found = "was told %s, and has %d debits and %d credits"
                        .formatted(
                                told,
                                count(entries, transfer, transfer.from()),
                                count(entries, transfer, transfer.to()));
                findings.add(new Finding(Check.OUTCOMES, transfer.number(), found));
            }
        }
        unexplained.keySet().forEach(number -> findings.add(new Finding(Check.OUTCOMES, number, "was never ordered")));
    }

    /** Local work commits if and only if its transfer does, also if the customer has never learnt the outcome. */
    private void checkReceipts(Books books, List<History> histories) {
        Set<Long> booked = books.entries().stream().map(Books.Entry::transfer).collect(toSet());
        Map<Long, Long> receipts = books.receipts().stream().collect(groupingBy(number -> number, counting()));
        for (History history : histories) {
            long number = history.transfer().number();
            long found = receipts.getOrDefault(number, 0L);
            boolean isBooked = booked.contains(number);
            if (found != (isBooked && history.transfer().hasReceipt() ? 1 : 0)) {
                String money = isBooked ? "has moved money" : "has moved no money";
                findings.add(new Finding(Check.OUTCOMES, number, money + ", and has " + found + " receipts"));
            }
        }
    }

    private static boolean agree(Told told, Transfer transfer, List<Books.Entry> entries) {
        boolean isWhole = entries.size() == 2
                && transfer.accounts().stream().allMatch(account -> count(entries, transfer, account) == 1);
        return switch (told) {
            case COMMITTED -> isWhole;
            case ABORTED, EXCEPTION -> entries.isEmpty();
            case UNKNOWN -> isWhole || entries.isEmpty();
        };
    }

    private static long count(List<Books.Entry> entries, Transfer transfer, int account) {
        return entries.stream()
                .filter(entry -> entry.account() == account && entry.cents() == transfer.changeOf(account))
                .count();
    }

    /** Two lost updates can cancel out in the sum. So each entry must also continue the one before it. */
    private void checkBalances(Books books) {
        for (Account account : books.accounts()) {
            Books.Entry last = new Books.Entry(0, account.id(), 0, Books.OPENING_BALANCE);
            for (Books.Entry entry : books.entries()) {
                if (entry.account() == account.id()) {
                    long before = entry.balance() - entry.cents();
                    if (before != last.balance()) {
                        String lost =
                                "lost an update of account " + account.id() + ": it began with " + before + but(last);
                        findings.add(new Finding(Check.BALANCES, entry.transfer(), lost).beside(last.transfer()));
                    }
                    last = entry;
                }
            }
            if (account.balance() != last.balance()) {
                findings.add(new Finding(
                        Check.BALANCES, "Account " + account.id() + " has " + account.balance() + but(last)));
            }
        }
        long sum = books.accounts().stream().mapToLong(Account::balance).sum();
        if (sum != Books.SUM) {
            findings.add(new Finding(Check.BALANCES, "All accounts have " + sum + " instead of " + Books.SUM));
        }
    }

    private static String but(Books.Entry last) {
        return ", but " + (last.transfer() == 0 ? "the opening" : "transfer-" + last.transfer()) + " had left "
                + last.balance();
    }

    private void checkNothingIsOpen(Books books) {
        for (Account account : books.accounts()) {
            if (account.reserved() != 0) {
                findings.add(new Finding(
                        Check.NOTHING_OPEN,
                        "Account " + account.id() + " still has " + account.reserved() + " reserved"));
            }
        }
        books.prepared().forEach(xid -> findings.add(new Finding(Check.NOTHING_OPEN, xid + " is still prepared")));
    }
}
