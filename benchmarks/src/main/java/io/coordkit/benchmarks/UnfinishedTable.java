package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Work;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Shows how a coordinator's work grows with the number of unfinished transactions. A participant accepts tries, but all
 * its confirms fail. Then the coordinator is closed, and the next one completes the transactions from the log.
 */
final class UnfinishedTable {
    private static final List<String> PARTICIPANT = List.of("stock");
    private static final long MAX_WAIT_MINUTES = 5;

    private final List<String> rows = new ArrayList<>();

    /** Takes about a minute. */
    static UnfinishedTable measure() throws Exception {
        UnfinishedTable table = new UnfinishedTable();
        for (int transactions : new int[] {1_000, 10_000, 100_000}) {
            Path directory = Files.createTempDirectory("coordkit-unfinished");
            try {
                long deciding = leaveUnfinished(directory, transactions);
                long completing = complete(directory, transactions);
                table.rows.add(String.format(
                        Locale.ROOT,
                        "%,24d %18d %18d",
                        transactions,
                        TimeUnit.NANOSECONDS.toMicros(deciding / transactions),
                        TimeUnit.NANOSECONDS.toMicros(completing / transactions)));
            } finally {
                Directories.delete(directory);
            }
        }
        return table;
    }

    /** Returns the nanoseconds that one thread needs to commit the transactions, while the confirms are retried. */
    private static long leaveUnfinished(Path directory, int transactions) throws Exception {
        BranchEndpoint failing = call -> call.operation() == Operation.TRY
                ? CompletableFuture.completedFuture(new BranchReply.Done())
                : CompletableFuture.failedFuture(new IOException("the participant is down"));
        try (TxnLog log = FileTxnLog.open(directory);
                Tcc tcc = open(log, failing)) {
            Work commit = TccRates.coordkit(tcc, PARTICIPANT).of(0);
            long begun = System.nanoTime();
            for (int i = 0; i < transactions; i++) {
                commit.once();
            }
            return System.nanoTime() - begun;
        }
    }

    /** Returns the nanoseconds from the opening of the log until each transaction is confirmed. */
    private static long complete(Path directory, int transactions) throws InterruptedException {
        Set<String> confirmed = ConcurrentHashMap.newKeySet();
        CountDownLatch left = new CountDownLatch(transactions);
        BranchEndpoint repaired = call -> {
            if (confirmed.add(call.gid())) {
                left.countDown();
            }
            return CompletableFuture.completedFuture(new BranchReply.Done());
        };
        long begun = System.nanoTime();
        try (TxnLog log = FileTxnLog.open(directory)) {
            Tcc tcc = open(log, repaired);
            try (tcc) {
                if (!left.await(MAX_WAIT_MINUTES, TimeUnit.MINUTES)) {
                    throw new IllegalStateException(left.getCount() + " transactions were not confirmed");
                }
                return System.nanoTime() - begun;
            }
        }
    }

    private static Tcc open(TxnLog log, BranchEndpoint participant) {
        return TccCoordinator.builder()
                .log(log)
                .participant(PARTICIPANT.get(0), participant)
                .open();
    }

    void print() {
        System.out.printf("%n%24s %18s %18s%n", "unfinished transactions", "us to commit one", "us to recover one");
        rows.forEach(System.out::println);
    }
}
