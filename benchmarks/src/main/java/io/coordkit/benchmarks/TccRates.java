package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import jakarta.transaction.TransactionManager;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Compares how many transactions per second Coordkit and Narayana commit. The participants do nothing, and both programs
 * force their decision to the same disk.
 */
final class TccRates {
    private static final int MAX_BRANCHES = 20;
    private static final List<String> PARTICIPANTS =
            IntStream.range(0, MAX_BRANCHES).mapToObj(i -> "participant" + i).toList();

    private TccRates() {}

    /** Takes about half a minute. */
    static RateTable measure() throws Exception {
        Path directory = Files.createTempDirectory("coordkit-rates");
        TccCoordinator.Builder builder = TccCoordinator.builder();
        PARTICIPANTS.forEach(name -> builder.participant(name, new IdleParticipant()));
        try (TxnLog log = FileTxnLog.open(directory.resolve("coordkit"));
                Tcc tcc = builder.log(log).open()) {
            TransactionManager narayana = Narayana.start();
            RateTable table = new RateTable("TCC, transactions per second");
            Rounds.warmUp(4, programs(tcc, narayana, 2), TimeUnit.SECONDS.toNanos(4));
            for (int threads : new int[] {160, 16, 1}) {
                table.measure("2 branches, threads: " + threads, threads, programs(tcc, narayana, 2));
            }
            table.measure(MAX_BRANCHES + " branches, threads: 16", 16, programs(tcc, narayana, MAX_BRANCHES));
            return table;
        } finally {
            Directories.delete(directory);
        }
    }

    private static Map<String, Workers> programs(Tcc tcc, TransactionManager narayana, int branches) {
        return RateTable.programs(
                coordkit(tcc, PARTICIPANTS.subList(0, branches)), "Narayana", narayana(narayana, branches));
    }

    /** Commits transactions that have a branch at each of these participants. */
    static Workers coordkit(Tcc tcc, List<String> participants) {
        String run = UUID.randomUUID().toString();
        AtomicLong number = new AtomicLong();
        return thread -> () -> {
            Outcome<Integer> outcome = tcc.begin(run + number.incrementAndGet()).run(tx -> {
                participants.forEach(
                        participant -> tx.enlist(ParticipantType.of(participant, Codec.bytes()), new byte[100]));
                return participants.size();
            });
            if (!(outcome instanceof Outcome.Committed)) {
                throw new IllegalStateException("Not committed: " + outcome);
            }
        };
    }

    private static Workers narayana(TransactionManager manager, int branches) {
        return thread -> () -> {
            manager.begin();
            for (int i = 0; i < branches; i++) {
                manager.getTransaction().enlistResource(new IdleResource());
            }
            manager.commit();
        };
    }
}
