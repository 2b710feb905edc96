package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.txn.OneProcessLog;
import io.coordkit.testkit.txn.TxnLogContract;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract. In addition, the log is opened again from its files when a rule opens another one, and after each rule
 * its state in memory must match its files.
 */
class FileTxnLogTest extends TxnLogContract {
    @TempDir
    private Path directory = Path.of("unset");

    private final OneProcessLog process = new OneProcessLog(() -> FileTxnLog.open(directory));

    @Override
    protected TxnLog openLog() {
        TxnLog log = process.share();
        process.restart();
        return log;
    }

    @Test
    void recovery_takesTimeInProportionToTheUnfinishedTransactions() {
        int transactions = 300;
        try (TxnLog log = process.share()) {
            Instant deadline = log.now().plus(Duration.ofHours(1));
            List<TxnBranch> branches = List.of(new TxnBranch("1", "stock", Payload.of(new byte[1])));
            for (int i = 0; i < transactions; i++) {
                log.decide(new TxnProposal("left-" + i, Decision.COMMIT, deadline, "dead-" + i % 2 + "/1", branches));
            }
            String successor = log.join("successor", Duration.ofHours(1)).coordinator();
            AtomicInteger read = new AtomicInteger();
            List<TxnRecord> claimed = Stream.generate(
                            () -> log.claim(successor, "tcc", any -> read.incrementAndGet() > 0, 10))
                    .takeWhile(some -> !some.isEmpty())
                    .flatMap(List::stream)
                    .toList();

            assertThat(claimed)
                    .extracting(TxnRecord::gid)
                    .doesNotHaveDuplicates()
                    .hasSize(transactions);
            assertThat(read).as("transactions that the claims have read").hasValueLessThanOrEqualTo(2 * transactions);
        }
    }

    @AfterEach
    void comesBackFromItsFilesAsItWas() {
        try (TxnLog log = process.share()) {
            Map<TxnStatus, List<Record>> was = everything(log);
            process.restart();
            assertThat(everything(log)).isEqualTo(was);
        }
    }

    private static Map<TxnStatus, List<Record>> everything(TxnLog log) {
        Map<TxnStatus, List<Record>> all = new HashMap<>();
        log.list(EnumSet.allOf(TxnState.class), Duration.ZERO, Integer.MAX_VALUE)
                .forEach(status -> all.put(
                        status,
                        List.of(
                                log.find(status.gid()).orElseThrow(),
                                log.facts(status.gid()).orElseThrow())));
        return all;
    }
}
