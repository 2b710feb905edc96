package io.coordkit.txn.twophase.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.TooLate;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.WatchedSource;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A coordinator whose databases answer slowly when it starts keeps its lease, and claims each transaction once. */
@Timeout(120)
class SlowStartTest {
    private static final Duration LEASE = Duration.ofMillis(500);
    private static final Duration SLOW = Duration.ofSeconds(2);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    /** More transactions than are claimed at once. */
    private static final int LEFT = 600;

    private static JdbcDataSource database() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return source;
    }

    /** Opens the first connection slowly. */
    private static XADataSource slow(XADataSource source) {
        AtomicBoolean slow = new AtomicBoolean(true);
        return WatchedSource.of(source, () -> {
            if (slow.getAndSet(false)) {
                LockSupport.parkNanos(SLOW.toNanos());
            }
        });
    }

    @Test
    void whatOthersLeft_isClaimedOnce_andFinished() throws Exception {
        TxnLog log = SqlTxnLog.using(database());
        String dead = log.join("dead", Duration.ofMinutes(1)).coordinator();
        JdbcDataSource shop = database();
        String owner;
        try (Connection connection = shop.getConnection()) {
            owner = TestShop.owner(connection, StoredLogId.of(log, dead));
        }
        for (int i = 0; i < LEFT; i++) {
            String gid = "left-" + i;
            Instant deadline = log.now().plusSeconds(3600);
            BranchXid xid =
                    BranchXid.of(gid, "1", deadline, 1, 1, "default", dead).ownedBy(owner);
            TxnBranch branch = new TxnBranch(xid.branch(), "shop", xid.payload());
            log.decide(new TxnProposal(gid, Decision.COMMIT, deadline, dead, List.of(branch)));
        }
        log.leave(dead);
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(log)
                .name("slow")
                .lease(LEASE)
                .database(XaDatabase.of("shop", slow(shop)).withMaxConnections(4))
                .open()) {
            long end = System.nanoTime() + MAX_WAIT.toNanos();
            while (!coordinator.unfinished(1).isEmpty()) {
                TooLate.check(end, "unfinished %s", coordinator.unfinished(1));
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
            for (int i = 0; i < LEFT; i++) {
                assertThat(log.find("left-" + i).map(TxnRecord::epoch))
                        .as("claimed once")
                        .hasValue(2L);
            }
        }
    }

    @Test
    void whatCouldNotStart_canBeStartedAgain() throws Exception {
        TxnLog log = SqlTxnLog.using(database());
        AtomicBoolean silent = new AtomicBoolean(true);
        TxnLog failingOnce = (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(), new Class<?>[] {TxnLog.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("claim") && silent.getAndSet(false)) {
                        throw new TxnException("no answer", null);
                    }
                    return method.invoke(log, arguments);
                });
        TwoPhaseCoordinator.Builder builder =
                TwoPhaseCoordinator.builder().log(failingOnce).database(XaDatabase.of("shop", database()));
        assertThatThrownBy(builder::open).isInstanceOf(TxnException.class);
        builder.open().close();
    }
}
