package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import java.sql.SQLException;
import org.apache.seata.core.exception.TransactionException;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.core.rpc.netty.RmNettyRemotingClient;
import org.apache.seata.core.rpc.netty.TmNettyRemotingClient;
import org.apache.seata.integration.tx.api.util.ProxyUtil;
import org.apache.seata.rm.RMClient;
import org.apache.seata.rm.fence.SpringFenceConfig;
import org.apache.seata.tm.TMClient;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/** The transfer as a transaction of Seata. The participants run in this process. Thread-safe. */
final class SeataTransfer implements AutoCloseable {
    private static final String GROUP = "benchmarks";
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Bank bank;
    private final SeataParticipants participants;

    /** Connects to the server. Each process can do that only once, because Seata keeps its client in static fields. */
    SeataTransfer(Bank bank, SeataServer server) {
        this.bank = bank;
        System.setProperty("config.type", "file");
        System.setProperty("config.file.name", "none");
        System.setProperty("registry.type", "file");
        System.setProperty("service.vgroupMapping." + GROUP, "default");
        System.setProperty("service.default.grouplist", "127.0.0.1:" + server.port());
        TMClient.init(GROUP, GROUP);
        RMClient.init(GROUP, GROUP);
        new SpringFenceConfig(bank.pool(), new DataSourceTransactionManager(bank.pool())).afterPropertiesSet();
        participants = ProxyUtil.createProxy(new SeataParticipants(new JdbcTemplate(bank.pool())));
    }

    Workers workers() {
        return bank.repeating(this::transfer);
    }

    /** Seata answers when both participants have confirmed. */
    private void transfer() throws TransactionException {
        GlobalTransaction transaction = GlobalTransactionContext.createNew();
        transaction.begin(TIMEOUT_MILLIS);
        boolean tried = participants.tryFrom(null, Bank.anyAccount()) && participants.tryTo(null, Bank.anyAccount());
        transaction.commit();
        if (!tried || transaction.getLocalStatus() != GlobalStatus.Committed) {
            throw new IllegalStateException("Not committed: " + transaction.getLocalStatus());
        }
    }

    /** Checks that the fence has recorded each confirm. */
    void checkFence() throws SQLException {
        long confirmed = bank.number("SELECT COUNT(*) FROM tcc_fence_log WHERE status = 2");
        if (confirmed != 2 * bank.transfers()) {
            throw new IllegalStateException("After " + bank.transfers() + " transfers, Seata's fence has " + confirmed
                    + " confirms. The measurement is not valid");
        }
    }

    @Override
    public void close() {
        TmNettyRemotingClient.getInstance().destroy();
        RmNettyRemotingClient.getInstance().destroy();
    }
}
