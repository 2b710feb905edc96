package io.coordkit.txn.core;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.Addresses;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.DecisionLimit;
import io.coordkit.txn.core.internal.LogArguments;
import io.coordkit.txn.core.internal.TakeoverClaim;
import io.coordkit.txn.core.internal.files.DirectoryDisk;
import io.coordkit.txn.core.internal.files.LogClock;
import io.coordkit.txn.core.internal.files.LogDisk;
import io.coordkit.txn.core.internal.files.LogEntry;
import io.coordkit.txn.core.internal.files.LogFiles;
import io.coordkit.txn.core.internal.files.LogLeases;
import io.coordkit.txn.core.internal.files.LogTransactions;
import io.coordkit.txn.core.internal.files.LogWriter;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A transaction log in files, for one process with any number of coordinators. It needs no database. Decisions that are
 * made at the same time share one forced write to disk. {@code docs/how-it-works/transaction-log.md} describes the files.
 *
 * <p><b>Promised:</b> everything that the log has confirmed is on disk. It survives crashes of the process and the
 * machine, if the disk keeps what it has reported as written. A failed write is never confirmed. The log then continues
 * in a new file, without a restart. If it cannot create one, for example because the disk is full, decisions have an
 * unknown outcome, and each call tries again. An interrupted caller still gets its answer, and its thread stays
 * interrupted.
 *
 * <p><b>Not promised:</b> only one process can use the log, and others are rejected. If the disk is lost, the log is
 * lost. The log also keeps all its transactions in memory until their retention is over. This takes about 500 bytes for
 * each transaction, plus its payloads.
 *
 * <p>One kind of damage is not detected. If the process crashes, and the disk also damages the very last write, that
 * write looks as if it was interrupted, and is ignored. If the log was closed normally, such damage is detected.
 *
 * <p>Leases are only kept in memory. When the log is opened, no earlier coordinator has a lease. Thread-safe.
 */
public final class FileTxnLog implements TxnLog {
    private static final long SEGMENT_BYTES = 16 << 20;

    private final LogWriter writer;
    private final LogTransactions transactions;
    private final LogLeases leases;
    private final LogClock clock;

    private FileTxnLog(LogWriter writer) {
        this.writer = writer;
        this.leases = writer.files().leases();
        this.clock = writer.files().clock();
        this.transactions = new LogTransactions(writer.files().state(), leases, clock);
    }

    /**
     * Opens the log in a directory. Creates the directory if it does not exist. The directory must contain nothing
     * else.
     *
     * @throws ConfigurationException if this or another process has the log open
     * @throws BackendUnreachableException if the directory cannot be read or written
     * @throws io.coordkit.txn.TxnException if the log is damaged or has an unknown format; nothing has been changed
     */
    public static TxnLog open(Path directory) {
        return open(directory.toString(), () -> DirectoryDisk.take(directory), InstantSource.system(), SEGMENT_BYTES);
    }

    /**
     * Opens the log in the directory of a URI, like {@link #open(Path)}.
     *
     * @param uri for example {@code file:/var/lib/shop/txn}
     * @throws ConfigurationException if this or another process has the log open, or the URI has another form
     */
    public static TxnLog open(URI uri) {
        try {
            return open(Path.of(uri));
        } catch (IllegalArgumentException | FileSystemNotFoundException e) {
            throw new ConfigurationException(
                    "A transaction log in files needs a URI such as file:/var/lib/shop/txn, was '"
                            + LogText.excerpt(Addresses.masked(uri.toString())) + "'",
                    e);
        }
    }

    /** Opens the directory of the log. */
    @FunctionalInterface
    interface Disks {
        LogDisk take() throws IOException;
    }

    static TxnLog open(String location, Disks disks, InstantSource source, long segmentBytes) {
        try {
            return new FileTxnLog(LogWriter.start(() -> LogFiles.open(disks.take(), source, segmentBytes)));
        } catch (IOException e) {
            throw new BackendUnreachableException(
                    "The transaction log in " + location + " could not be opened: " + e, e);
        }
    }

    @Override
    public CoordinatorLease join(String name, Duration lease) {
        TxnNames.coordinatorName(name);
        LogArguments.lease(lease);
        return ask("joining of coordinator '" + name + "'", () -> transactions.join(name, lease));
    }

    @Override
    public Optional<CoordinatorLease> renew(String coordinator, Duration lease) {
        TxnNames.coordinator(coordinator);
        LogArguments.lease(lease);
        return ask("renewal of coordinator '" + coordinator + "'", () -> leases.renew(coordinator, lease));
    }

    @Override
    public void leave(String coordinator) {
        TxnNames.coordinator(coordinator);
        run("leaving of coordinator '" + coordinator + "'", () -> leases.leave(coordinator));
    }

    private <T> T ask(String what, Supplier<T> question) {
        return LogWriter.await(writer.send(what, question));
    }

    private void run(String what, Runnable task) {
        ask(what, () -> {
            task.run();
            return what;
        });
    }

    @Override
    public Optional<String> tooLarge(List<TxnBranch> branches) {
        return DecisionLimit.FILES.exceededBy(branches);
    }

    @Override
    public TxnRecord decide(TxnProposal proposal) {
        return decide(proposal, TxnFacts.NONE);
    }

    @Override
    public TxnRecord decide(TxnProposal proposal, TxnFacts facts) {
        return LogWriter.await(decideAsync(proposal, facts));
    }

    @Override
    public CompletionStage<TxnRecord> decideAsync(TxnProposal proposal, TxnFacts facts, Executor blocking) {
        return decideAsync(proposal, facts);
    }

    private CompletableFuture<TxnRecord> decideAsync(TxnProposal proposal, TxnFacts facts) {
        Optional<String> tooLarge = tooLarge(proposal.branches());
        if (tooLarge.isPresent()) {
            DecisionLimit.Replacement replacement = DecisionLimit.replace(proposal, facts, tooLarge.get());
            return decideAsync(replacement.abort(), replacement.facts());
        }
        return writer.send(
                "decision " + proposal.decision() + " of '" + proposal.gid() + "'",
                () -> transactions.decide(proposal, facts));
    }

    @Override
    public Optional<TxnRecord> resolve(TxnProposal abort) {
        return ask("resolution of '" + abort.gid() + "'", () -> transactions.resolve(abort));
    }

    @Override
    public void finish(List<String> gids) {
        if (!gids.isEmpty()) {
            run("end of " + gids.size() + " transactions", () -> transactions.finish(gids));
        }
    }

    @Override
    public Optional<TxnRecord> find(String gid) {
        TxnNames.gid(gid);
        return ask("reading of '" + gid + "'", () -> entry(gid).map(LogEntry::transaction));
    }

    @Override
    public Optional<TxnFacts> facts(String gid) {
        TxnNames.gid(gid);
        return ask("reading of '" + gid + "'", () -> entry(gid).map(LogEntry::facts));
    }

    @Override
    public Optional<TxnStatus> status(String gid) {
        TxnNames.gid(gid);
        return ask("state of '" + gid + "'", () -> entry(gid).map(LogEntry::status));
    }

    private Optional<LogEntry> entry(String gid) {
        return writer.files().state().find(gid);
    }

    @Override
    public List<TxnStatus> unfinished(int limit) {
        LogArguments.limit(limit);
        return ask("list of unfinished transactions", () -> transactions.unfinished(limit));
    }

    @Override
    public List<TxnStatus> list(Set<TxnState> states, Duration minAge, int limit) {
        LogArguments.limit(limit);
        return ask("list of transactions", () -> transactions.list(states, minAge, limit));
    }

    @Override
    public void needAttention(String gid, String note) {
        TxnNames.gid(gid);
        run("mark on '" + gid + "'", () -> transactions.needAttention(gid, note));
    }

    @Override
    public Optional<TxnRecord> retry(String gid, String coordinator) {
        TxnNames.gid(gid);
        TxnNames.coordinator(coordinator);
        return ask("retry of '" + gid + "'", () -> transactions.retry(gid, coordinator));
    }

    @Override
    public void finishByHand(String gid, String note) {
        TxnNames.gid(gid);
        run("end by hand of '" + gid + "'", () -> transactions.finishByHand(gid, note));
    }

    @Override
    public int purge(Duration retention, int limit) {
        LogArguments.limit(limit);
        return ask("purge", () -> transactions.purge(retention, limit));
    }

    @Override
    public List<TxnRecord> claim(String coordinator, int limit) {
        return claim(TakeoverClaim.ofAll(coordinator), limit);
    }

    @Override
    public List<TxnRecord> claim(String coordinator, String kind, Predicate<TxnRecord> withoutKind, int limit) {
        return claim(new TakeoverClaim(coordinator, kind, withoutKind), limit);
    }

    private List<TxnRecord> claim(TakeoverClaim claim, int limit) {
        LogArguments.limit(limit);
        return ask("claim of abandoned transactions", () -> transactions.claim(claim, limit));
    }

    @Override
    public Instant now() {
        return clock.now();
    }

    /** Answers all earlier calls, closes the files, and releases the directory. Idempotent. */
    @Override
    public void close() {
        writer.close();
    }
}
