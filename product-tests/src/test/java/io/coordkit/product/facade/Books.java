package io.coordkit.product.facade;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;

/**
 * The business tables of both databases, and the prepared transactions that their servers list.
 *
 * @param entries those of each account in the order of its changes
 * @param receipts the numbers of their transfers
 */
record Books(List<Account> accounts, List<Entry> entries, List<Long> receipts, List<String> prepared) {
    /** The numbers of the accounts in each database. They are few, so that transfers compete for them. */
    static final List<Integer> NORTH = IntStream.rangeClosed(1, 8).boxed().toList();

    static final List<Integer> SOUTH = IntStream.rangeClosed(9, 12).boxed().toList();
    static final long OPENING_BALANCE = 1_000_000;
    static final long SUM = OPENING_BALANCE * (NORTH.size() + SOUTH.size());

    record Account(int id, long balance, long reserved) {}

    /** @param balance that of the account after this entry */
    record Entry(long transfer, int account, long cents, long balance) {}

    /** The names sort behind Coordkit's tables. So a dump locks the transaction log first, which is the hard case. */
    static void create(String url, List<Integer> accounts) {
        Jdbi.create(url).useHandle(db -> {
            db.execute("CREATE TABLE ledger_account (id INT PRIMARY KEY, balance BIGINT, reserved BIGINT,"
                    + " fence_era INT NOT NULL DEFAULT 0, fence_token BIGINT NOT NULL DEFAULT 0)");
            db.execute("CREATE TABLE ledger_entry"
                    + " (id SERIAL PRIMARY KEY, transfer BIGINT, account INT, cents BIGINT, balance BIGINT)");
            db.execute("CREATE TABLE ledger_receipt (id SERIAL PRIMARY KEY, transfer BIGINT)");
            for (int account : accounts) {
                db.execute(
                        "INSERT INTO ledger_account (id, balance, reserved) VALUES (?, ?, 0)",
                        account,
                        OPENING_BALANCE);
            }
        });
    }

    /** Lists prepared transactions first. If there are none, and no teller works, the databases agree. */
    static Books read(List<String> urls) {
        Books books = new Books(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        List<String> withTimeouts = urls.stream().map(Mode.FENCED::adapt).toList();
        withTimeouts.forEach(url -> books.prepared.addAll(preparedAt(url)));
        withTimeouts.forEach(
                url -> Jdbi.create(url).useTransaction(TransactionIsolationLevel.REPEATABLE_READ, books::add));
        return books;
    }

    private static List<String> preparedAt(String url) {
        boolean isPostgreSql = url.startsWith("jdbc:postgresql:");
        return Jdbi.create(url)
                .withHandle(db -> db.select(isPostgreSql ? "SELECT gid FROM pg_prepared_xacts" : "XA RECOVER")
                        .map((row, context) -> row.getString(isPostgreSql ? "gid" : "data"))
                        .list());
    }

    private void add(Handle db) {
        db.select("SELECT id, balance, reserved FROM ledger_account ORDER BY id")
                .map((row, context) -> new Account(row.getInt(1), row.getLong(2), row.getLong(3)))
                .forEach(accounts::add);
        db.select("SELECT transfer, account, cents, balance FROM ledger_entry ORDER BY id")
                .map((row, context) -> new Entry(row.getLong(1), row.getInt(2), row.getLong(3), row.getLong(4)))
                .forEach(entries::add);
        db.select("SELECT transfer FROM ledger_receipt").mapTo(Long.class).forEach(receipts::add);
    }

    boolean isSettled() {
        return prepared.isEmpty() && accounts.stream().allMatch(account -> account.reserved() == 0);
    }
}
