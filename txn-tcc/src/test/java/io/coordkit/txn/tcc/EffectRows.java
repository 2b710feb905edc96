package io.coordkit.txn.tcc;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;
import org.jspecify.annotations.Nullable;

/**
 * Business code that inserts one row for each operation and counts in two of a few rows. Some branches lock the two
 * rows in one order, some in the other, so they deadlock as real business code does.
 */
public final class EffectRows implements TccSteps<String, Void> {
    private static final Map<String, String> EARLY = Map.of(
            "STATEMENT", "CREATE TABLE IF NOT EXISTS early (id INT); COMMIT", "PROCEDURE", "CALL commit_early()");

    private final Jdbi jdbi;
    private final String refusal;
    private final BooleanSupplier mustFail;
    private final Supplier<?> mustCommitEarly;
    private final int counters;

    /**
     * @param binary the clause that makes a column of this database case-sensitive
     * @param refusal the prefix of payloads whose try is refused
     * @param mustCommitEarly the name of a key of {@link #EARLY}; empty for none
     */
    public EffectRows(
            DataSource dataSource,
            String binary,
            String refusal,
            BooleanSupplier mustFail,
            Supplier<?> mustCommitEarly) {
        this(dataSource, binary, refusal, mustFail, mustCommitEarly, 2);
    }

    /** @param counters the number of rows that the branches count in, 2 or more */
    public EffectRows(
            DataSource dataSource,
            String binary,
            String refusal,
            BooleanSupplier mustFail,
            Supplier<?> mustCommitEarly,
            int counters) {
        this.counters = counters;
        this.jdbi = Jdbi.create(dataSource);
        this.refusal = refusal;
        this.mustFail = mustFail;
        this.mustCommitEarly = mustCommitEarly;
        jdbi.useHandle(handle -> {
            handle.execute("CREATE TABLE IF NOT EXISTS effects (gid VARCHAR(64) " + binary
                    + " NOT NULL, branch VARCHAR(32) " + binary + " NOT NULL, operation VARCHAR(10) NOT NULL)");
            handle.execute("CREATE TABLE IF NOT EXISTS total (id INT NOT NULL PRIMARY KEY, tries INT NOT NULL)");
            if (handle.createQuery("SELECT COUNT(*) FROM total")
                            .mapTo(Integer.class)
                            .one()
                    == 0) {
                for (int id = 0; id < counters; id++) {
                    handle.execute("INSERT INTO total VALUES (?, 0)", id);
                }
            }
        });
    }

    @Override
    public @Nullable Void onTry(StepContext step, String payload) {
        if (payload.startsWith(refusal)) {
            throw new RefusedException(payload.substring(refusal.length()));
        }
        count(step.handle(), step.call(), 1);
        effect(step.handle(), step.call());
        return null;
    }

    @Override
    public void onConfirm(StepContext step, String payload, @Nullable Void none) {
        effect(step.handle(), step.call());
    }

    @Override
    public void onCancel(StepContext step, String payload, @Nullable Void none) {
        count(step.handle(), step.call(), -1);
        effect(step.handle(), step.call());
    }

    /** Returns this business code as a participant whose tries return results. */
    public GuardedParticipantBuilder<String> withResults(
            DataSource dataSource, Supplier<byte[]> nextResult, Consumer<byte @Nullable []> received) {
        return GuardedParticipant.on(
                dataSource,
                ParticipantType.of("participant-" + UUID.randomUUID(), Codec.text(), Codec.bytes()),
                TccSteps.of(
                        (step, payload) -> {
                            onTry(step, payload);
                            return nextResult.get();
                        },
                        (step, payload, result) -> {
                            received.accept(result);
                            onConfirm(step, payload, null);
                        },
                        (step, payload, result) -> {
                            received.accept(result);
                            onCancel(step, payload, null);
                        }));
    }

    private void count(Handle handle, BranchCall call, int change) {
        int hash = (call.gid() + call.branch()).hashCode();
        int first = Math.floorMod(hash, counters);
        int distance = 1 + Math.floorMod(hash / counters, counters - 1);
        for (int id : new int[] {first, (first + distance) % counters}) {
            handle.execute("UPDATE total SET tries = tries + ? WHERE id = ?", change, id);
        }
    }

    void effect(Handle handle, BranchCall call) {
        handle.execute(
                "INSERT INTO effects VALUES (?, ?, ?)",
                call.gid(),
                call.branch(),
                call.operation().name());
        String early = EARLY.get(String.valueOf(mustCommitEarly.get()));
        if (early != null) {
            handle.execute(early);
        }
        if (mustFail.getAsBoolean()) {
            throw new IllegalStateException("business fails, as asked");
        }
    }

    /**
     * Locks the guard's row of that branch, and nothing else. At REPEATABLE READ, MySQL also locks the gap before the row
     * if that row is the first in its page. No other branch could then insert a row there.
     */
    public Runnable lock(String gid, String branch) {
        Handle other = jdbi.open();
        other.setTransactionIsolationLevel(TransactionIsolationLevel.READ_COMMITTED);
        other.begin();
        other.createQuery("SELECT seen FROM coordkit_tcc_guard WHERE gid = ? AND branch = ? FOR UPDATE")
                .bind(0, gid)
                .bind(1, branch)
                .mapTo(Integer.class)
                .one();
        return () -> {
            other.rollback();
            other.close();
        };
    }

    public int count(String gid, String branch, Operation operation) {
        return jdbi.withHandle(handle -> handle.createQuery(
                        "SELECT COUNT(*) FROM effects WHERE gid = ? AND branch = ? AND operation = ?")
                .bind(0, gid)
                .bind(1, branch)
                .bind(2, operation.name())
                .mapTo(Integer.class)
                .one());
    }
}
