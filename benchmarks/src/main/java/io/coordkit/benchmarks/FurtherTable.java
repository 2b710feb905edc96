package io.coordkit.benchmarks;

import static io.coordkit.benchmarks.PeerTable.twice;

import io.coordkit.benchmarks.PeerTable.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The rows that only the manual's page has: further kinds of transaction, and the extras. */
final class FurtherTable {
    static final List<Row> ROWS = List.of(
            new Row("Tcc", "Local TCC on MySQL, 16 threads", "minimal JDBC", twice(LocalTccTable::besideMinimal, 25)),
            new Row(
                    "Chain",
                    "A call chain over gRPC on MySQL, 4 threads",
                    "a root that calls all three services",
                    twice(ChainTable::besideFlat, 30)),
            new Row("OwnLocks", "MySQL, 8 threads with their own locks", "ShedLock", twice(SqlTable::ownLocks, 5)),
            new Row("BusyLock", "MySQL, 8 clients that compete for one lock", "ShedLock", twice(SqlTable::busyLock, 3)),
            new Row(
                    "Atomikos",
                    "`@Transactional` with JPA on two MySQL servers, 16 threads",
                    "Atomikos",
                    FurtherTable::besideAtomikos),
            new Row(
                    "Saga",
                    "A saga with three local steps on PostgreSQL, 16 threads",
                    "DBOS Transact",
                    twice(SagaTable::besideDbos, 17)),
            new Row(
                    "Signal",
                    "From a signal of another process to the saga's next step, on PostgreSQL",
                    "DBOS Transact",
                    twice(SignalTable::fromAnotherProcess, 15)),
            new Row(
                    "Messages",
                    "Messages without keys on PostgreSQL, 16 threads",
                    "Spring Modulith",
                    twice(MessageTable::besideModulith, 14)));

    private FurtherTable() {}

    private static PeerTable.Results besideAtomikos() throws IOException {
        String libraries = Files.readString(Path.of(System.getProperty("bench.provided")));
        return new PeerTable.Results(
                Comparison.ofProcess(AtomikosTable.class, "direct", libraries),
                Comparison.ofProcess(AtomikosTable.class, "delayed", libraries));
    }
}
