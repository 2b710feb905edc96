package io.coordkit.txn.coordinator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.time.ManualScheduler;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.TxnLog;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class TransactionRecoveryTest {
    private final ManualScheduler time = new ManualScheduler();

    /** A log with more old transactions than can be deleted. Each deletion takes one second. */
    private TxnLog fullLog() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        TxnLog log = SqlTxnLog.using(database);
        return (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(), new Class<?>[] {TxnLog.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("purge")) {
                        time.pause(Duration.ofSeconds(1));
                        return arguments[1];
                    }
                    return method.invoke(log, arguments);
                });
    }

    /** A claim is skipped if the deletion after the previous claim is still running. */
    @Test
    void purge_endsLongBeforeTheNextClaim() {
        CoordinatorThreads threads = new CoordinatorThreads(time, Duration.ofMinutes(1));
        try {
            CoordinatorRuntime runtime = UnknownOutcomeResolverTest.runtime(fullLog(), threads);
            TransactionRecovery recovery = new TransactionRecovery(runtime, new SecondPhases(runtime));
            for (int i = 0; i < 100_000; i++) {
                recovery.began();
            }

            recovery.purge();
            assertThat(Duration.ofNanos(time.nanoTime()))
                    .isEqualTo(runtime.membership().renewalInterval().dividedBy(2));
        } finally {
            threads.close(Duration.ofMinutes(1));
        }
    }

    @Test
    void purge_withoutNewTransactions_leavesABacklogForLater() {
        CoordinatorThreads threads = new CoordinatorThreads(time, Duration.ofMinutes(1));
        try {
            CoordinatorRuntime runtime = UnknownOutcomeResolverTest.runtime(fullLog(), threads);

            new TransactionRecovery(runtime, new SecondPhases(runtime)).purge();

            assertThat(Duration.ofNanos(time.nanoTime()))
                    .isLessThanOrEqualTo(runtime.membership().renewalInterval().dividedBy(10));
        } finally {
            threads.close(Duration.ofMinutes(1));
        }
    }
}
