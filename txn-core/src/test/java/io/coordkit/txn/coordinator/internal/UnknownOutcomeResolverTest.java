package io.coordkit.txn.coordinator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.observe.CoordObserver;
import io.coordkit.time.SystemScheduler;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.LogMembership;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class UnknownOutcomeResolverTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    /** A coordinator without participants, whose lease lasts a minute. */
    static CoordinatorRuntime runtime(TxnLog log, CoordinatorThreads threads) {
        return new CoordinatorRuntime(
                LogOfKind.of(log, "", Set.of()),
                "default",
                "",
                Set.of(),
                LogMembership.join(log, "first", LONG, threads.scheduler(), threads::onLogThread),
                Map.of(),
                threads,
                new BranchCaller(threads, CoordObserver.NONE, 1, InstantSource.system()),
                CoordObserver.NONE,
                RetrySchedule.DEFAULTS,
                LONG,
                1,
                LONG,
                () -> 0,
                () -> {},
                false);
    }

    /** Otherwise, new transactions would wait for an attempt that is never made. */
    @Test
    void anOutcomeThatIsFoundWhenTheLogIsBack_needsNoFurtherAttempt() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        TxnLog log = SqlTxnLog.using(database);
        CoordinatorThreads threads = new CoordinatorThreads(new SystemScheduler("unknown-timer"), LONG);
        try {
            CompletableFuture<String> found = new CompletableFuture<>();
            TxnProposal abort = new TxnProposal(
                    "gid", Decision.abort("no answer"), log.now().plus(LONG), "first/1", List.of());
            UnknownOutcomeResolver.Resolution resolution = new UnknownOutcomeResolver(runtime(log, threads))
            .new Resolution(abort, entry -> {}, () -> found.complete("the outcome"));
            resolution.attempt();
            found.get(LONG.toSeconds(), TimeUnit.SECONDS);
            assertThat(resolution.attemptNow()).isCompleted();
        } finally {
            threads.close(LONG);
        }
    }
}
