package io.coordkit.txn.tcc.bank;

import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.ConfirmList;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccListSteps;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/**
 * Accounts in one database. A try reserves an outgoing amount or announces an incoming one; a confirm makes it final. A
 * payload contains {@code out} or {@code in}, the account, and the amount.
 */
final class BankAccounts implements TccListSteps<String[], Void> {
    static final int FUNDS = 1_000;
    /** States of branches as the guard stores them. */
    static final int TRIED = 1;

    static final int CONFIRMED = 2;
    static final int CANCELLED = 3;

    private final Jdbi jdbi;

    /** The accounts of that database. They are created with their funds if they do not exist. */
    BankAccounts(Jdbi jdbi, int accounts) {
        this.jdbi = jdbi;
        jdbi.useHandle(handle -> {
            handle.execute("CREATE TABLE IF NOT EXISTS account (id INT NOT NULL PRIMARY KEY, balance BIGINT NOT NULL,"
                    + " frozen BIGINT NOT NULL, coming BIGINT NOT NULL)");
            for (int id = 0; id < accounts; id++) {
                handle.execute(
                        "INSERT INTO account SELECT ?, ?, 0, 0 FROM (SELECT 1) one_row WHERE NOT EXISTS"
                                + " (SELECT 1 FROM account WHERE id = ?)",
                        id,
                        FUNDS,
                        id);
            }
        });
    }

    static byte[] payload(String direction, int account, int amount) {
        return (direction + " " + account + " " + amount).getBytes(StandardCharsets.US_ASCII);
    }

    static String[] read(byte[] payload) {
        return new String(payload, StandardCharsets.US_ASCII).split(" ", -1);
    }

    @Override
    public @Nullable Void onTry(StepContext step, String[] payload) {
        if (isIn(payload)) {
            change(step.handle(), payload, "coming = coming + :amount");
        } else if (change(step.handle(), payload, "balance = balance - :amount, frozen = frozen + :amount") == 0) {
            throw new RefusedException("account " + payload[1] + " has no " + payload[2] + " left");
        }
        return null;
    }

    @Override
    public void onConfirm(StepContext step, String[] payload, @Nullable Void none) {
        confirm(step.handle(), payload);
    }

    @Override
    public void onConfirmList(ConfirmList<String[], Void> list) {
        list.items().forEach(item -> confirm(list.handle(), item.request()));
    }

    private static void confirm(Handle handle, String[] payload) {
        change(
                handle,
                payload,
                isIn(payload) ? "coming = coming - :amount, balance = balance + :amount" : "frozen = frozen - :amount");
    }

    @Override
    public void onCancel(StepContext step, String[] payload, @Nullable Void none) {
        change(
                step.handle(),
                payload,
                isIn(payload) ? "coming = coming - :amount" : "frozen = frozen - :amount, balance = balance + :amount");
    }

    private static boolean isIn(String[] payload) {
        return payload[0].equals("in");
    }

    private static int change(Handle handle, String[] payload, String what) {
        String funded = what.startsWith("balance") ? " AND balance >= :amount" : "";
        return handle.createUpdate("UPDATE account SET " + what + " WHERE id = :id" + funded)
                .bind("id", Integer.parseInt(payload[1]))
                .bind("amount", Integer.parseInt(payload[2]))
                .execute();
    }

    /** Whether nothing is reserved or announced. */
    boolean isSettled() {
        return sum("frozen") + sum("coming") == 0;
    }

    long sum(String column) {
        return number("SELECT SUM(" + column + ") FROM account");
    }

    long lowest(String column) {
        return number("SELECT MIN(" + column + ") FROM account");
    }

    private long number(String question) {
        return jdbi.withHandle(
                handle -> handle.createQuery(question).mapTo(Long.class).one());
    }

    /** The states of the branches that have changed since then and whose gid has that prefix, by gid. */
    Map<String, Integer> branches(String prefix, Instant since) {
        return jdbi.withHandle(handle -> handle.createQuery(
                        "SELECT gid, state FROM coordkit_tcc_guard WHERE gid LIKE ? AND updated_ms >= ?")
                .bind(0, prefix + "%")
                .bind(1, since.toEpochMilli())
                .map((rows, context) -> Map.entry(rows.getString("gid"), rows.getInt("state")))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }
}
