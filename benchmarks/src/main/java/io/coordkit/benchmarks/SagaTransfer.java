package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Codec;
import io.coordkit.txn.saga.SqlSagas;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** A transfer as a saga of Coordkit with three local steps. The caller waits until it has completed. Thread-safe. */
final class SagaTransfer implements AutoCloseable {
    /** The other programs run their steps on the callers' threads, so only the pool limits them. */
    private static final int THREADS = 32;

    private static final Saga<Accounts> TRANSFER = Saga.named("transfer", 1, Accounts.CODEC)
            .step(SagaStep.<Accounts>local(
                    "freeze",
                    (step, accounts) -> accounts.freeze(step.connection()),
                    (step, accounts) -> Bank.update(step.connection(), Bank.CANCEL, accounts.from())))
            .step(SagaStep.<Accounts>local(
                    "credit",
                    (step, accounts) -> accounts.credit(step.connection()),
                    (step, accounts) -> Bank.update(
                            step.connection(), "UPDATE account SET balance = balance - 1 WHERE id = ?", accounts.to())))
            .step(SagaStep.<Accounts>local(
                    "confirm",
                    (step, accounts) -> accounts.confirm(step.connection()),
                    (step, accounts) -> Bank.update(
                            step.connection(),
                            "UPDATE account SET frozen = frozen + 1, balance = balance - 1 WHERE id = ?",
                            accounts.from())));

    private final Bank bank;
    private final Sagas sagas;

    /** The input of a transfer, and the three steps that all programs run. They add 2 to the sum of the balances. */
    record Accounts(int from, int to) {
        static final Codec<Accounts> CODEC = Codec.of(
                accounts -> ByteBuffer.allocate(8)
                        .putInt(accounts.from)
                        .putInt(accounts.to)
                        .array(),
                bytes -> new Accounts(
                        ByteBuffer.wrap(bytes).getInt(0), ByteBuffer.wrap(bytes).getInt(4)));

        static Accounts any() {
            return new Accounts(Bank.anyAccount(), Bank.anyAccount());
        }

        void freeze(Connection connection) throws SQLException {
            Bank.update(connection, Bank.TRY, from);
        }

        void credit(Connection connection) throws SQLException {
            Bank.update(connection, Bank.CREDIT, to);
        }

        void confirm(Connection connection) throws SQLException {
            Bank.update(connection, Bank.CONFIRM, from);
        }
    }

    SagaTransfer(Bank bank, CoordObserver observer) {
        this(
                bank,
                SqlSagas.builder(bank.pool())
                        .threads(THREADS)
                        .observer(observer)
                        .open());
    }

    private SagaTransfer(Bank bank, Sagas sagas) {
        this.bank = bank;
        this.sagas = sagas.register(TRANSFER);
    }

    static SagaTransfer withDefaults(Bank bank) {
        return new SagaTransfer(bank, SqlSagas.builder(bank.pool()).open());
    }

    Sagas sagas() {
        return sagas;
    }

    Workers workers() {
        return bank.repeating(() -> {
            SagaStatus end =
                    sagas.start(TRANSFER, bank.newGid(), Accounts.any()).await(Duration.ofMinutes(1));
            if (!end.state().equals(SagaState.COMPLETED)) {
                throw new IllegalStateException(
                        "Saga " + end.id() + " is " + end.state() + ". The measurement is not valid");
            }
        });
    }

    @Override
    public void close() {
        sagas.close();
    }
}
