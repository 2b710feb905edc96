package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.PlainLogAccess;
import io.coordkit.txn.core.internal.TakeoverClaim;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction log, as coordinators of one kind use it. Coordinators of several kinds, such as TCC and two-phase
 * commit, can share a log. This class stores the kind with each decision, and only takes over transactions of the same
 * kind.
 *
 * <p>Some transactions have no kind: release 1 wrote them, or the log's table has no column for the kind. If
 * one of their branches has an XA ID as its payload, a two-phase commit coordinator takes the transaction over.
 * Otherwise a coordinator does so if it knows all participants. Thread-safe.
 */
public class LogOfKind implements TxnLog, LogAccess.Source {
    private static final Logger logger = LoggerFactory.getLogger(LogOfKind.class);

    /** The longest branch qualifier of an XA ID. */
    private static final int XA_BYTES = 64;

    /**
     * The branch qualifier of an XA ID. It has three parts, separated by spaces: the branch's ID, the name of the
     * transaction log, and the coordinator with the number of its start. The branch's ID has five parts, separated by
     * colons.
     */
    private static final Pattern XA_ID =
            Pattern.compile("[^ :]+:-?[0-9a-z]+:-?[0-9a-z]+:[^ :]*:[^ :]* [^ ]+ [^ ]+/[0-9a-z]+(#[0-9a-z]*)?");

    private final TxnLog log;
    private final String kind;
    private final Set<String> participants;
    /** Transactions without a kind that this coordinator does not take over, and for which there was a warning. */
    private final Set<String> leftAlone = ConcurrentHashMap.newKeySet();

    private LogOfKind(TxnLog log, String kind, Set<String> participants) {
        this.log = log;
        this.kind = kind;
        this.participants = Set.copyOf(participants);
    }

    /**
     * Wraps a log. The result is a {@link TransactionalLog} if the given log is one.
     *
     * @param kind the kind of the coordinator that uses the log; empty if it has none
     * @param participants the names of the participants that the coordinator knows
     */
    public static LogOfKind of(TxnLog log, String kind, Set<String> participants) {
        return log instanceof TransactionalLog transactional
                ? new Transactional(transactional, kind, participants)
                : new LogOfKind(log, kind, participants);
    }

    TxnFacts withKind(TxnFacts facts) {
        return facts.kind().isEmpty() ? facts.ofKind(kind) : facts;
    }

    /** Returns the stored kind of a transaction if it differs from this one. */
    Optional<String> otherKind(TxnFacts facts) {
        return Optional.of(facts.kind()).filter(its -> !its.isEmpty() && !its.equals(kind));
    }

    private boolean canCarryOut(TxnRecord withoutKind) {
        List<TxnBranch> branches = withoutKind.branches();
        if (!kind.isEmpty() && branches.stream().anyMatch(branch -> isXaId(branch.payload()))) {
            return kind.equals(LogRules.TWO_PHASE);
        }
        Optional<String> unknown = branches.stream()
                .map(TxnBranch::participant)
                .filter(participant -> !participants.contains(participant))
                .findFirst();
        if (unknown.isPresent() && leftAlone.add(withoutKind.gid())) {
            logger.warn(
                    "Transaction {}: left to another coordinator, because its kind is unknown and participant '{}' is"
                            + " not registered here. If no coordinator on this log knows that participant, add it with"
                            + " Coordkit.on(...).participant(...), or in Spring as a bean or a setting",
                    withoutKind.gid(),
                    unknown.get());
        }
        return unknown.isEmpty();
    }

    private static boolean isXaId(Payload payload) {
        return payload.size() <= XA_BYTES
                && XA_ID.matcher(new String(payload.toByteArray(), StandardCharsets.ISO_8859_1))
                        .matches();
    }

    @Override
    public TxnRecord decide(TxnProposal proposal) {
        return decide(proposal, TxnFacts.NONE);
    }

    @Override
    public TxnRecord decide(TxnProposal proposal, TxnFacts facts) {
        return log.decide(proposal, withKind(facts));
    }

    @Override
    public CompletionStage<TxnRecord> decideAsync(TxnProposal proposal, TxnFacts facts, Executor blocking) {
        return log.decideAsync(proposal, withKind(facts), blocking);
    }

    @Override
    public List<TxnRecord> claim(String coordinator, int limit) {
        return claim(coordinator, any -> true, limit);
    }

    /** Claims only the wanted transactions. A log of the application also claims all others of this kind. */
    List<TxnRecord> claim(String coordinator, Predicate<TxnRecord> wanted, int limit) {
        return log.claim(coordinator, kind, new TakeoverClaim.Choice(this::canCarryOut, wanted), limit);
    }

    /** @throws IllegalStateException if the transaction is of another kind */
    @Override
    public Optional<TxnRecord> retry(String gid, String coordinator) {
        Optional<String> its = log.facts(gid).flatMap(this::otherKind);
        if (its.isPresent()) {
            throw new IllegalStateException("Transaction '" + gid + "' is of kind '" + its.get()
                    + "', which this coordinator cannot carry out: retry it at a coordinator of that kind, or run: "
                    + TxnCommands.retry(gid));
        }
        return log.retry(gid, coordinator);
    }

    @Override
    public Optional<String> tooLarge(List<TxnBranch> branches) {
        return log.tooLarge(branches);
    }

    @Override
    public Optional<TxnFacts> facts(String gid) {
        return log.facts(gid);
    }

    @Override
    public CoordinatorLease join(String name, Duration lease) {
        return log.join(name, lease);
    }

    @Override
    public Optional<CoordinatorLease> renew(String coordinator, Duration lease) {
        return log.renew(coordinator, lease);
    }

    @Override
    public void leave(String coordinator) {
        log.leave(coordinator);
    }

    @Override
    public Optional<TxnRecord> resolve(TxnProposal abort) {
        return log.resolve(abort);
    }

    @Override
    public void finish(List<String> gids) {
        log.finish(gids);
    }

    @Override
    public Optional<TxnRecord> find(String gid) {
        return log.find(gid);
    }

    @Override
    public Optional<TxnStatus> status(String gid) {
        return log.status(gid);
    }

    @Override
    public List<TxnStatus> unfinished(int limit) {
        return log.unfinished(limit);
    }

    @Override
    public List<TxnStatus> list(Set<TxnState> states, Duration minAge, int limit) {
        return log.list(states, minAge, limit);
    }

    @Override
    public void needAttention(String gid, String note) {
        log.needAttention(gid, note);
    }

    @Override
    public void finishByHand(String gid, String note) {
        log.finishByHand(gid, note);
    }

    @Override
    public int purge(Duration retention, int limit) {
        return log.purge(retention, limit);
    }

    @Override
    public Instant now() {
        return log.now();
    }

    @Override
    public LogAccess access() {
        return PlainLogAccess.of(log);
    }

    @Override
    public void close() {
        log.close();
    }

    /** The same for a log in a database. */
    private static final class Transactional extends LogOfKind implements TransactionalLog {
        private final TransactionalLog log;

        Transactional(TransactionalLog log, String kind, Set<String> participants) {
            super(log, kind, participants);
            this.log = log;
        }

        @Override
        public TxnRecord decide(TxnProposal commit, Work work) {
            return decide(commit, TxnFacts.NONE, work);
        }

        @Override
        public TxnRecord decide(TxnProposal commit, TxnFacts facts, Work work) {
            return log.decide(commit, withKind(facts), work);
        }
    }
}
