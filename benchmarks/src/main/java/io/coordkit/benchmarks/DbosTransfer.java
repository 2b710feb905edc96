package io.coordkit.benchmarks;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.context.WorkflowOptions;
import dev.dbos.transact.txstep.JdbcStepFactory;
import dev.dbos.transact.workflow.Workflow;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.benchmarks.SagaTransfer.Accounts;
import java.sql.SQLException;

/**
 * A transfer as a workflow of DBOS Transact with three transactional steps. The workflow runs on the caller's thread.
 * Thread-safe.
 */
final class DbosTransfer implements AutoCloseable {
    private final Bank bank;
    private final DBOS dbos;
    private final Transfers transfers;

    /** Public, because DBOS calls it by reflection. */
    public interface Transfers {
        void transfer(int from, int to) throws SQLException;
    }

    /** Public, because DBOS calls it by reflection. */
    public record Steps(JdbcStepFactory steps) implements Transfers {
        @Override
        @Workflow
        public void transfer(int from, int to) throws SQLException {
            Accounts accounts = new Accounts(from, to);
            steps.txStep(accounts::freeze, "freeze");
            steps.txStep(accounts::credit, "credit");
            steps.txStep(accounts::confirm, "confirm");
        }
    }

    DbosTransfer(Bank bank) {
        this.bank = bank;
        this.dbos = new DBOS(DBOSConfig.defaults("bank").withAppVersion("1").withDataSource(bank.pool()));
        this.transfers = dbos.registerProxy(Transfers.class, new Steps(new JdbcStepFactory(dbos, bank.pool())));
        dbos.launch();
    }

    @SuppressWarnings("try") // the context applies to the thread
    Workers workers() {
        return bank.repeating(() -> {
            try (var _ = new WorkflowOptions(bank.newGid()).setContext()) {
                transfers.transfer(Bank.anyAccount(), Bank.anyAccount());
            }
        });
    }

    @Override
    public void close() {
        dbos.close();
    }
}
