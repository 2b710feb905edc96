package io.coordkit.txn.core;

import static io.coordkit.testkit.Patiently.await;
import static io.coordkit.testkit.internal.RawType.raw;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.SimulatedDisk.Remains;
import io.coordkit.txn.core.internal.files.DirectoryDisk;
import io.coordkit.txn.core.internal.files.LogDisk;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A coordinator with a failing log acknowledges no decision that is not on disk, and continues without a restart. */
@Tag("extended")
@Tag("slow")
class LogFailuresTest {
    private static final long SEGMENT_BYTES = 700;
    private static final int TRANSACTIONS = 4;

    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final Set<String> cancelled = ConcurrentHashMap.newKeySet();

    /** The outcomes that callers got, by gid. */
    private final Map<String, Outcome<String>> told = new TreeMap<>();

    private TxnLog open(LogDisk disk) {
        return FileTxnLog.open("test", () -> disk, InstantSource.system(), SEGMENT_BYTES);
    }

    private Tcc coordinator(TxnLog log) {
        BranchEndpoint endpoint = call -> CompletableFuture.completedStage(answer(call));
        return TccCoordinator.builder()
                .log(log)
                .retry(RetrySchedule.DEFAULTS.withWaits(ofMillis(5), ofMillis(50)))
                .participant("left", endpoint)
                .participant("right", endpoint)
                .open();
    }

    private BranchReply answer(BranchCall call) {
        String branch = call.gid() + "/" + call.branch();
        if (call.operation() == Operation.CONFIRM) {
            confirmed.add(branch);
        } else if (call.operation() == Operation.CANCEL) {
            cancelled.add(branch);
        }
        return new BranchReply.Done();
    }

    private Outcome<String> run(Tcc tcc, String gid) throws InterruptedException {
        Outcome<String> outcome = tcc.begin(gid).timeout(Duration.ofMinutes(1)).run(tx -> {
            tx.enlist(raw("left"), new byte[10]);
            return tx.enlist(raw("right"), new byte[10]);
        });
        told.put(gid, outcome);
        return outcome;
    }

    private static void awaitFinished(Tcc tcc, String gid) {
        await(
                gid + " is finished",
                () -> tcc.outcome(gid)
                        .map(status -> status.state().isFinished())
                        .orElse(false));
    }

    /** Checks that acknowledged decisions are on the remaining disk, and that no branch was told otherwise. */
    private void assertOnDisk(LogDisk left) {
        try (TxnLog log = open(left)) {
            told.forEach((gid, outcome) -> {
                Optional<TxnStatus> status = log.status(gid);
                if (outcome instanceof Outcome.Committed) {
                    assertThat(status.orElseThrow().state().isCommit()).as(gid).isTrue();
                }
            });
            for (String branch : confirmed) {
                String gid = branch.substring(0, branch.indexOf('/'));
                assertThat(log.status(gid).orElseThrow().state().isCommit())
                        .as(gid)
                        .isTrue();
            }
            assertThat(cancelled).doesNotContainAnyElementsOf(confirmed);
        }
    }

    @ParameterizedTest
    @EnumSource(DiskFault.class)
    void aWriteThatFailsOnce(DiskFault fault) throws Exception {
        for (int failing = 1, operations = failing; failing <= operations; failing++) {
            SimulatedDisk disk = new SimulatedDisk();
            disk.failAt(failing, fault);
            try (TxnLog log = openAgainIfRefused(disk);
                    Tcc tcc = coordinator(log)) {
                for (int i = 1; i <= TRANSACTIONS; i++) {
                    String gid = "f" + failing + "-" + i;
                    assertThat(run(tcc, gid)).as("operation %s", failing).isInstanceOf(Outcome.Committed.class);
                    awaitFinished(tcc, gid);
                }
                operations = disk.operations();
                assertOnDisk(disk.afterPowerLoss(Remains.NOTHING));
            }
            told.clear();
            confirmed.clear();
        }
    }

    private TxnLog openAgainIfRefused(SimulatedDisk disk) {
        try {
            return open(disk);
        } catch (BackendUnreachableException e) {
            return open(disk);
        }
    }

    @Test
    void aFullDisk() throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        try (TxnLog log = open(disk);
                Tcc tcc = coordinator(log)) {
            assertThat(run(tcc, "before")).isInstanceOf(Outcome.Committed.class);
            awaitFinished(tcc, "before");
            disk.capacity(0);
            for (int i = 1; i <= TRANSACTIONS; i++) {
                assertThat(run(tcc, "full-" + i)).isInstanceOf(Outcome.Unknown.class);
            }
            assertThat(Stream.concat(confirmed.stream(), cancelled.stream()))
                    .as("nobody is told of what is not on disk")
                    .noneMatch(branch -> branch.startsWith("full"));
            assertOnDisk(disk.afterPowerLoss(Remains.EVERYTHING));
            disk.capacity(Long.MAX_VALUE);
            for (int i = 1; i <= TRANSACTIONS; i++) {
                awaitFinished(tcc, "full-" + i);
            }
            assertThat(run(tcc, "after")).isInstanceOf(Outcome.Committed.class);
            awaitFinished(tcc, "after");
            assertOnDisk(disk.afterPowerLoss(Remains.NOTHING));
        }
    }

    @Test
    void anInterruptAtEachWrite_ofTheCallerAndOfTheLogsOwnThread(@TempDir Path directory) throws Exception {
        for (int at = 1, operations = at; at <= operations; at++) {
            Path home = directory.resolve("log-" + at);
            InterruptingDisk disk = new InterruptingDisk(DirectoryDisk.take(home), at, Thread.currentThread());
            try (TxnLog log = open(disk);
                    Tcc tcc = coordinator(log)) {
                int committed = 0;
                for (int i = 1; i <= TRANSACTIONS; i++) {
                    String gid = "i" + at + "-" + i;
                    committed += isCommitted(tcc, gid) ? 1 : 0;
                    awaitFinished(tcc, gid);
                    boolean unusedFlag = Thread.interrupted();
                }
                assertThat(committed)
                        .as("all but the one whose tries were interrupted at operation %s", at)
                        .isGreaterThanOrEqualTo(TRANSACTIONS - 1);
                operations = disk.operations();
            }
            boolean unusedLate = Thread.interrupted();
            assertOnDisk(DirectoryDisk.take(home));
            told.clear();
            confirmed.clear();
            cancelled.clear();
        }
    }

    private boolean isCommitted(Tcc tcc, String gid) {
        try {
            return run(tcc, gid) instanceof Outcome.Committed;
        } catch (InterruptedException e) {
            assertThat(tcc.outcome(gid).orElseThrow().state().isCommit()).isFalse();
            return false;
        }
    }
}
