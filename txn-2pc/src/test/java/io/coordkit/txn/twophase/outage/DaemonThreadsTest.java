package io.coordkit.txn.twophase.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.WatchedSource;
import io.coordkit.txn.twophase.XaDatabase;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** No thread of a coordinator keeps the JVM alive, also while a database hangs at the start. */
class DaemonThreadsTest {
    /** All threads that were seen: name, and whether it is a daemon. */
    private final ConcurrentHashMap<String, Boolean> seen = new ConcurrentHashMap<>();

    private static JdbcDataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        return database;
    }

    private void look() {
        Set<Thread> running = Thread.getAllStackTraces().keySet();
        running.stream()
                .filter(thread -> thread.getName().matches("coordkit-(2pc|xa|txn|inquiry).*"))
                .forEach(thread -> seen.put(thread.getName(), thread.isDaemon()));
    }

    @Test
    void allThreadsAreDaemons_fromTheFirstConnectionOn() throws InterruptedException {
        XADataSource watched = WatchedSource.of(database(), this::look);
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(database()))
                .database(XaDatabase.of("watched", watched))
                .open()) {
            assertThat(coordinator
                            .begin("gid")
                            .timeout(Duration.ofMinutes(1))
                            .run(tx -> tx.connection("watched") != null))
                    .isInstanceOf(Outcome.Committed.class);
            look();
        }
        assertThat(seen).containsKey("coordkit-2pc-open-watched").doesNotContainValue(false);
    }
}
