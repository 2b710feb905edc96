package io.coordkit.samples.scenarios;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.jspecify.annotations.Nullable;

/**
 * An amount in an embedded database of its own, such as the units of a product or the money of a customer. Transactions
 * by Try-Confirm-Cancel reserve a part of the amount first. Thread-safe.
 */
final class Account implements TccSteps<Long, Void> {
    private static final Codec<Long> AMOUNT = Codec.of(Account::payload, Account::amount);
    static final ParticipantType<Long, Void> STOCK = ParticipantType.of("stock", AMOUNT);
    static final ParticipantType<Long, Void> MONEY = ParticipantType.of("money", AMOUNT);

    private static final String USE =
            "UPDATE account SET available = available - ?, used = used + ? WHERE available >= ?";

    private final String name;
    private final String usedWord;
    private final JdbcDataSource database = newDatabase();
    private final Jdbi jdbi = Jdbi.create(database);

    /** The row in the database. */
    record State(long initial, long available, long reserved, long used) {
        boolean isBalanced() {
            return initial == available + reserved + used && available >= 0;
        }
    }

    /** @param usedWord what has happened to a used part, for the ledger, such as "sold" */
    Account(String name, long initial, String usedWord) {
        this.name = name;
        this.usedWord = usedWord;
        jdbi.useHandle(db -> {
            db.execute("CREATE TABLE account (initial BIGINT, available BIGINT, reserved BIGINT, used BIGINT)");
            db.execute("INSERT INTO account VALUES (?, ?, 0, 0)", initial, initial);
        });
    }

    /** Creates an empty database in memory. It exists until this process ends. */
    static JdbcDataSource newDatabase() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0;LOCK_TIMEOUT=10000");
        return database;
    }

    /** Writes an amount as the payload of a transaction. */
    private static byte[] payload(long amount) {
        return Long.toString(amount).getBytes(StandardCharsets.US_ASCII);
    }

    /** Reads an amount from the payload of a transaction. */
    static Long amount(byte[] payload) {
        return Long.valueOf(new String(payload, StandardCharsets.US_ASCII));
    }

    @Override
    public @Nullable Void onTry(StepContext step, Long amount) {
        requireEnough(step.handle()
                .execute(
                        "UPDATE account SET available = available - ?, reserved = reserved + ? WHERE available >= ?",
                        amount,
                        amount,
                        amount));
        return null;
    }

    @Override
    public void onConfirm(StepContext step, Long amount, @Nullable Void none) {
        step.handle().execute("UPDATE account SET reserved = reserved - ?, used = used + ?", amount, amount);
    }

    @Override
    public void onCancel(StepContext step, Long amount, @Nullable Void none) {
        step.handle().execute("UPDATE account SET reserved = reserved - ?, available = available + ?", amount, amount);
    }

    /** Uses an amount without a reservation. This is for two-phase commit, where the database can roll it back. */
    void use(Handle db, BranchCall call, Long amount) {
        requireEnough(db.execute(USE, amount, amount, amount));
    }

    /** Uses an amount in a step of a saga. Its compensation passes the negative amount. */
    void spend(Connection connection, long amount) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(USE)) {
            update.setLong(1, amount);
            update.setLong(2, amount);
            update.setLong(3, amount);
            requireEnough(update.executeUpdate());
        }
    }

    private void requireEnough(int updatedRows) {
        if (updatedRows == 0) {
            throw new RefusedException("out of " + name);
        }
    }

    /** Reads the committed state. */
    State state() {
        return jdbi.withHandle(db -> db.createQuery("SELECT * FROM account")
                .map((row, context) -> new State(
                        row.getLong("initial"), row.getLong("available"), row.getLong("reserved"), row.getLong("used")))
                .one());
    }

    /** Whether an unfinished transaction keeps the row locked. */
    boolean isLocked() {
        try {
            jdbi.useHandle(db -> {
                db.execute("SET LOCK_TIMEOUT 50");
                db.execute("UPDATE account SET available = available");
            });
            return false;
        } catch (JdbiException e) {
            return true;
        }
    }

    JdbcDataSource database() {
        return database;
    }

    Jdbi jdbi() {
        return jdbi;
    }

    /** The state as a line of the ledger. */
    @Override
    public String toString() {
        State state = state();
        return name + ": " + state.initial() + " = " + state.available() + " available + " + state.reserved()
                + " reserved + " + state.used() + " " + usedWord;
    }
}
