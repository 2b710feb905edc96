package io.coordkit.product.facade;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.Mutex;
import io.coordkit.product.facade.Event.Action;
import io.coordkit.sql.SqlFence;
import io.coordkit.txn.Codec;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc.TccBody;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jdbi.v3.core.Handle;

/**
 * The application under test, written as a newcomer would after reading the README. It locks both accounts, reads a
 * balance, computes the new one, and writes it. Its tables have no unique key that would hide a duplicate.
 */
final class Bank {
    private static final Duration LOCK_WAIT = Duration.ofSeconds(5);
    private static final int LINES = 300;
    private static final SqlFence FENCE = new SqlFence("ledger_account", "id", 1);
    private static final ParticipantType<String, Void> DEBIT = ParticipantType.of("debit", Codec.text());
    private static final ParticipantType<String, Void> CREDIT = ParticipantType.of("credit", Codec.text());

    private final Mode mode;
    private final Journal journal;
    private final Coordkit kit;

    /** @param pool the database {@code north}, which also has the transaction log and the IDs */
    Bank(
            Mode mode,
            Stack stack,
            Journal journal,
            String lockUri,
            DataSource pool,
            XADataSource north,
            XADataSource south) {
        this.mode = mode;
        this.journal = journal;
        CoordkitSetup setup = Coordkit.on(pool)
                .set("coordkit.locks.uri", lockUri)
                .set("coordkit.ids.reference.type", "snowflake")
                .participant(DEBIT, steps(true))
                .participant(CREDIT, steps(false))
                .xaDatabase("north", north)
                .xaDatabase("south", south);
        Map<String, String> settings = new HashMap<>(mode.settings);
        settings.putAll(stack.settings());
        settings.forEach(setup::set);
        this.kit = setup.open();
    }

    /** Confirms and cancels run after the caller's unlock. So a try reads with FOR UPDATE, and they only add. */
    private static TccSteps<String, Void> steps(boolean isDebit) {
        String add = "UPDATE ledger_account SET balance = balance + ?, reserved = reserved - ? WHERE id = ?";
        return TccSteps.of(
                (step, request) -> {
                    Transfer transfer = Transfer.parse(request);
                    int account = isDebit ? transfer.from() : transfer.to();
                    long reserved = read(step.handle(), "reserved", account, " FOR UPDATE") + transfer.cents();
                    if (isDebit && reserved > read(step.handle(), "balance", account, " FOR UPDATE")) {
                        throw new RefusedException("account " + account + " has too little money");
                    }
                    step.handle().execute("UPDATE ledger_account SET reserved = ? WHERE id = ?", reserved, account);
                    return null;
                },
                (step, request, none) -> {
                    Transfer transfer = Transfer.parse(request);
                    int account = isDebit ? transfer.from() : transfer.to();
                    step.handle().execute(add, transfer.changeOf(account), transfer.cents(), account);
                    book(step.handle(), transfer, account);
                },
                (step, request, none) -> {
                    Transfer transfer = Transfer.parse(request);
                    step.handle().execute(add, 0, transfer.cents(), isDebit ? transfer.from() : transfer.to());
                });
    }

    private static long read(Handle db, String column, int account, String locking) {
        return db.select("SELECT " + column + " FROM ledger_account WHERE id = ?" + locking, account)
                .mapTo(Long.class)
                .one();
    }

    /** The account's row is locked by now, so its entries are in the order of its changes. */
    private static void book(Handle db, Transfer transfer, int account) {
        db.execute(
                "INSERT INTO ledger_entry (transfer, account, cents, balance)"
                        + " SELECT ?, id, ?, balance FROM ledger_account WHERE id = ?",
                transfer.number(),
                transfer.changeOf(account),
                account);
    }

    /** Also draws many IDs for the lines of a statement. So segments run out, and are fetched during each fault. */
    Transfer order(Transfer.Kind kind, int from, int to, long cents) {
        long[] lines = LongStream.generate(kit.ids("line")::next).limit(LINES).toArray();
        Transfer transfer = new Transfer(
                kind, kit.ids("transfer").next(), kit.ids("reference").next(), from, to, cents);
        journal.write(Action.ORDERED, transfer, IdRange.text(lines));
        return transfer;
    }

    /**
     * The answer goes into the journal at once, because an unlock may throw afterwards.
     *
     * @param afterWrites runs at the end of a two-phase commit's body
     */
    Outcome<String> transfer(Transfer transfer, boolean isLeased, Runnable afterWrites) throws InterruptedException {
        return locked(
                transfer.accounts().get(0),
                isLeased,
                first -> locked(transfer.accounts().get(1), isLeased, second -> {
                    String how = isLeased ? "with leases" : "with the watchdog";
                    journal.write(
                            Action.LOCKED, transfer, how + ", tokens " + first.token() + " and " + second.token());
                    Outcome<String> outcome = transfer.kind() == Transfer.Kind.TCC
                            ? tcc(transfer)
                            : twoPhase(transfer, first, second, afterWrites);
                    journal.write(Action.of(outcome), transfer, outcome.toString());
                    return outcome;
                }));
    }

    private interface Work {
        Outcome<String> run(Hold hold) throws InterruptedException;
    }

    private Outcome<String> locked(int account, boolean isLeased, Work work) throws InterruptedException {
        Mutex mutex = kit.locks().mutex("account:" + account);
        if (isLeased) {
            try (Hold hold = mutex.withLease(mode.lease).acquire(LOCK_WAIT)) {
                return work.run(hold);
            }
        }
        FencedLock lock = mutex.asReentrantLock();
        if (!lock.tryLock(LOCK_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("account " + account + " stayed busy");
        }
        try {
            return work.run(lock.hold());
        } finally {
            lock.unlock();
        }
    }

    private Outcome<String> tcc(Transfer transfer) throws InterruptedException {
        TccBody<String> body = tx -> {
            tx.call(CREDIT, transfer.text());
            tx.call(DEBIT, transfer.text());
            return "moved";
        };
        var transaction = kit.tcc().begin(transfer.gid());
        return transfer.hasReceipt() ? transaction.run(body, receipt(transfer)) : transaction.run(body);
    }

    private Outcome<String> twoPhase(Transfer transfer, Hold north, Hold south, Runnable afterWrites)
            throws InterruptedException {
        TwoPhaseBody<String> body = tx -> {
            XaDatabase.jdbi(tx, "north")
                    .useHandle(db -> change(db, transfer, transfer.accounts().get(0), north));
            XaDatabase.jdbi(tx, "south")
                    .useHandle(db -> change(db, transfer, transfer.accounts().get(1), south));
            afterWrites.run();
            return "moved";
        };
        var transaction = kit.twoPhase().begin(transfer.gid());
        return transfer.hasReceipt() ? transaction.run(body, receipt(transfer)) : transaction.run(body);
    }

    private static LocalWork<String> receipt(Transfer transfer) {
        return (connection, moved) -> {
            try (PreparedStatement insert =
                    connection.prepareStatement("INSERT INTO ledger_receipt (transfer) VALUES (?)")) {
                insert.setLong(1, transfer.number());
                insert.executeUpdate();
            }
        };
    }

    private void change(Handle db, Transfer transfer, int account, Hold hold) throws SQLException {
        if (mode == Mode.FENCED && !FENCE.enter(db.getConnection(), Integer.toString(account), hold)) {
            throw new IllegalStateException("the fence of account " + account + " has rejected " + hold.token());
        }
        long balance = read(db, "balance", account, "");
        long changed = balance + transfer.changeOf(account);
        if (changed < 0) {
            throw new IllegalStateException("account " + account + " has too little money");
        }
        db.execute("UPDATE ledger_account SET balance = ? WHERE id = ?", changed, account);
        book(db, transfer, account);
        journal.write(Action.WROTE, transfer, "account " + account + " from " + balance + " to " + changed);
    }
}
