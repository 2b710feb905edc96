package io.coordkit.testkit.txn;

import static io.coordkit.testkit.txn.CoordinatorFault.*;

import io.coordkit.txn.LocalWork;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.SingleRuns;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A minimal coordinator that conforms to the contract, except for one fault. It uses a thread for every task. */
final class ToyCoordinator implements Tcc {
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_ATTEMPTS = 20;

    private final TxnLog log;
    private final Map<String, BranchEndpoint> participants;
    private final CoordinatorFault fault;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "toy-coordinator");
        thread.setDaemon(true);
        return thread;
    });
    private final Map<String, CompletableFuture<Decision>> verdicts = new ConcurrentHashMap<>();

    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<Branches> current = new ThreadLocal<>();

    private final SingleRuns singleRuns;
    private final Duration leaseTime;
    private final AtomicInteger unsettled = new AtomicInteger();
    private final AtomicInteger committed = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private volatile CoordinatorLease lease;
    private volatile long heard = System.nanoTime();
    private volatile String lastFailure = "";
    private volatile boolean closed;

    ToyCoordinator(
            String name,
            Duration leaseTime,
            TxnLog log,
            Map<String, BranchEndpoint> participants,
            CoordinatorFault fault) {
        this.log = log;
        this.singleRuns = new SingleRuns(log::status, System::nanoTime);
        this.leaseTime = leaseTime;
        this.lease = log.join(name, leaseTime);
        this.participants = participants;
        this.fault = fault;
    }

    ToyCoordinator recover() {
        for (TxnRecord claimed : log.claim(lease.coordinator(), Integer.MAX_VALUE)) {
            boolean forgotten = claimed.state().isCommit();
            if (!forgotten || fault != T49_RECOVERS_ONLY_WHAT_IS_TO_BE_CANCELLED) {
                carryOut(fault == T53_KEEPS_THE_EPOCH ? with(claimed, 1) : claimed);
            }
        }
        threads.execute(this::keepLease);
        return this;
    }

    private void keepLease() {
        boolean unheard = false;
        while (!closed) {
            LockSupport.parkNanos(leaseTime.toNanos() / 5);
            try {
                log.renew(lease.coordinator(), leaseTime).ifPresent(renewed -> lease = renewed);
                heard = System.nanoTime();
                if (fault != T59_CLAIMS_ONLY_AT_ITS_START) {
                    log.claim(lease.coordinator(), Integer.MAX_VALUE).forEach(this::carryOut);
                }
                if (unheard && fault != T59_FORGETS_A_CLAIM_WITHOUT_AN_ANSWER) {
                    carryOutClaimed();
                }
            } catch (TxnException e) {
                unheard = true; // the claim may still have taken effect
                if (fault == T71_REFUSES_AFTER_ONE_FAILED_RENEWAL) {
                    heard = System.nanoTime() - leaseTime.toNanos();
                }
            }
        }
    }

    /** The log's clock, without a call to the log, which may be unavailable. */
    private Instant logTime() {
        return lease.now().plusNanos(System.nanoTime() - heard);
    }

    private boolean hasLease() {
        return System.nanoTime() - heard < leaseTime.toNanos();
    }

    /** Waits for the lease and for unknown outcomes, which need a moment after a pause. */
    private void requireLog() {
        long end = System.nanoTime() + CALL_TIMEOUT.toNanos();
        while (!hasLease() || (unsettled.get() > 0 && fault != T72_SETTLES_AFTER_NEW_TRANSACTIONS)) {
            if (System.nanoTime() > end) {
                throw new LogUnavailableException("the toy's log does not answer", null);
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private void carryOutClaimed() {
        log.unfinished(Integer.MAX_VALUE).stream()
                .flatMap(status -> log.find(status.gid()).stream())
                .filter(found -> found.epoch() > 1 && found.coordinator().equals(lease.coordinator()))
                .forEach(this::carryOut);
    }

    private static TxnRecord with(TxnRecord record, long epoch) {
        return new TxnRecord(
                record.gid(),
                record.state(),
                record.reason(),
                epoch,
                record.coordinator(),
                record.deadline(),
                record.branches());
    }

    @Override
    public TccCall begin(String gid) {
        TxnNames.gid(gid);
        return new TccCall() {
            private Duration timeout = Duration.ofSeconds(10);
            private Duration maxWait = Duration.ZERO;

            @Override
            public TccCall timeout(Duration newTimeout) {
                if (newTimeout.isZero() || newTimeout.compareTo(Duration.ofHours(1)) > 0) {
                    throw new IllegalArgumentException("timeout was " + newTimeout);
                }
                timeout = newTimeout;
                return this;
            }

            @Override
            public TccCall awaitPhase2(Duration newMaxWait) {
                maxWait = newMaxWait;
                return this;
            }

            @Override
            public <T> Outcome<T> run(TccBody<T> body) throws InterruptedException {
                Branches outer = current.get();
                if (outer != null && fault != T63_RUNS_THE_INNER_BY_ITSELF) {
                    return new Outcome.Joined<>(outer.gid(), join(gid, body, outer));
                }
                Outcome<T> outcome = ToyCoordinator.this.run(gid, timeout, body);
                long end = System.nanoTime() + maxWait.toNanos();
                while (fault != T64_DOES_NOT_AWAIT
                        && System.nanoTime() < end
                        && log.status(gid)
                                .filter(status -> !status.state().isFinished())
                                .isPresent()) {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
                return outcome;
            }

            @Override
            public <T> Outcome<T> run(TccBody<T> body, LocalWork<T> work) throws InterruptedException {
                if (fault != T65_DOES_THE_WORK_APART_FROM_THE_DECISION) {
                    throw new IllegalStateException("the toy's log is in no database");
                }
                return run(body);
            }

            @Override
            public <T> Outcome<T> runOrLoad(TccBody<T> body, Callable<T> stored) {
                throw new UnsupportedOperationException();
            }

            @Override
            public <T> Outcome<T> runOrLoad(TccBody<T> body, LocalWork<T> work, Callable<T> stored) {
                throw new UnsupportedOperationException();
            }
        };
    }

    private static <T> T join(String gid, TccBody<T> body, Branches outer) {
        try {
            return body.run(outer);
        } catch (RuntimeException | Error e) {
            outer.broken = "'" + gid + "' has failed: " + e.getMessage();
            throw e;
        }
    }

    private <T> Outcome<T> run(String gid, Duration timeout, TccBody<T> body) throws InterruptedException {
        if (closed) {
            throw new IllegalStateException("closed");
        }
        try {
            requireLog();
        } catch (LogUnavailableException e) {
            if (fault == T71_TRIES_BEFORE_IT_REFUSES && refused.getAndIncrement() == 0) {
                Branches tried = new Branches(gid);
                body.run(tried);
                TxnRecord vain = new TxnRecord(
                        gid,
                        TxnState.ABORTING,
                        "",
                        1,
                        lease.coordinator(),
                        logTime().plus(timeout),
                        tried.list);
                tried.list.forEach(branch -> once(vain, branch, Operation.TRY));
            }
            throw e;
        }
        Branches enlisted = new Branches(gid);
        T value;
        try {
            current.set(enlisted);
            value = body.run(enlisted);
        } catch (RuntimeException e) {
            if (fault != CoordinatorFault.T54_THROWS_WITHOUT_ASKING_THE_LOG
                    && log.status(gid)
                            .filter(earlier -> earlier.state().isCommit())
                            .isPresent()) {
                return new Outcome.Committed<>(gid, ToyValues.stored(log, gid), true);
            }
            if (fault == T54_RECORDS_A_FAILED_BODY) {
                log.decide(abort(gid, "the body failed"));
            }
            throw e;
        } finally {
            current.remove();
        }
        if (!enlisted.broken.isEmpty() && fault != T63_COMMITS_WHAT_IS_LEFT) {
            throw new TxnException(gid + ": " + enlisted.broken, null);
        }
        if (fault == T55_WRITES_BEFORE_THE_DECISION) {
            finish(gid);
        }
        TxnRecord transaction = new TxnRecord(
                gid, TxnState.COMMITTING, "", 1, lease.coordinator(), logTime().plus(timeout), enlisted.list);
        Set<TxnBranch> readOnly = ConcurrentHashMap.newKeySet();
        Decision proposed = verdict(transaction, System.nanoTime() + timeout.toNanos(), readOnly);
        return decide(
                fault == T66_CONFIRMS_WHO_ONLY_READ ? transaction : without(transaction, readOnly), proposed, value);
    }

    private static TxnRecord without(TxnRecord record, Set<TxnBranch> branches) {
        return new TxnRecord(
                record.gid(),
                record.state(),
                record.reason(),
                record.epoch(),
                record.coordinator(),
                record.deadline(),
                record.branches().stream()
                        .filter(branch -> !branches.contains(branch))
                        .toList());
    }

    private TxnProposal abort(String gid, String reason) {
        Instant deadline = log.now().plus(TxnProposal.MAX_TIMEOUT);
        return new TxnProposal(gid, Decision.abort(reason), deadline, lease.coordinator(), List.of());
    }

    private <T> Outcome<T> decide(TxnRecord transaction, Decision proposed, T value) throws InterruptedException {
        String gid = transaction.gid();
        boolean interrupted = proposed.reason().equals("interrupted");
        if (fault == T47_CANCELS_BEFORE_IT_DECIDES && !proposed.isCommit() && !interrupted) {
            transaction.branches().forEach(branch -> once(transaction, branch, Operation.CANCEL));
        }
        TxnProposal proposal = new TxnProposal(
                gid, proposed, transaction.deadline(), transaction.coordinator(), transaction.branches());
        TxnFacts facts = ToyValues.facts(value);
        TxnRecord standing;
        Optional<TxnFacts> stored;
        try {
            standing = log.decide(proposal, facts);
            stored = log.facts(gid); // before the second phase, in which a test may kill the process
        } catch (TxnException e) {
            settle(proposal.aborting("settled"));
            if (interrupted && fault == T51_TAKES_THE_UNKNOWN_FOR_ABORTED) {
                throw new InterruptedException(gid);
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            return new Outcome.Unknown<>(gid, e);
        }
        List<CompletableFuture<Boolean>> answers = end(standing, transaction.deadline(), transaction.branches());
        CoordinatorFault hasty = standing.state().isCommit()
                ? CoordinatorFault.T45_RETURNS_BEFORE_THE_CONFIRMS
                : CoordinatorFault.T45_RETURNS_BEFORE_THE_CANCELS;
        if (!interrupted && !closed && fault != hasty) {
            answers.forEach(
                    answer -> answer.completeOnTimeout(false, 2 * CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .join());
        }
        if (interrupted && fault != T51_HIDES_THE_INTERRUPT) {
            throw new InterruptedException(gid);
        }
        if (standing.state().isCommit()) {
            if (isOtherWork(standing, transaction) && fault != CoordinatorFault.T50_REPORTS_THE_COMMIT_OF_OTHER_WORK) {
                throw new ReusedGidException(gid, "other work has committed " + gid, null);
            }
            committed.incrementAndGet();
            boolean isDuplicate = !stored.equals(Optional.of(facts));
            T first = isDuplicate && fault != CoordinatorFault.T41_RETURNS_THE_VALUE_OF_THE_RETRY
                    ? ToyValues.stored(log, gid)
                    : value;
            return new Outcome.Committed<>(
                    gid,
                    fault == T41_FORGETS_THE_VALUE ? forgotten() : first,
                    isDuplicate && fault != CoordinatorFault.T41_MARKS_NO_DUPLICATE);
        }
        return new Outcome.Aborted<>(gid, standing.reason());
    }

    private boolean isOtherWork(TxnRecord standing, TxnRecord run) {
        return fault == CoordinatorFault.T50_COMPARES_ONLY_PARTICIPANTS
                ? !names(standing).equals(names(run))
                : !standing.branches().equals(run.branches());
    }

    private static List<String> names(TxnRecord record) {
        return record.branches().stream().map(TxnBranch::participant).toList();
    }

    private List<CompletableFuture<Boolean>> end(TxnRecord standing, Instant deadline, List<TxnBranch> tried) {
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        boolean mine = standing.coordinator().equals(lease.coordinator())
                && !standing.state().isFinished();
        if (mine) {
            answers.addAll(carryOut(standing));
            if (standing.branches().isEmpty()) {
                finish(standing.gid());
            }
        }
        boolean told = mine || standing.state().isCommit() || fault == T50_LEAVES_WHAT_WAS_TRIED_AFTER_AN_ABORT;
        List<TxnBranch> strays = tried.stream()
                .filter(branch ->
                        !told || standing.branches().stream().noneMatch(decided -> isSame(standing, decided, branch)))
                .toList();
        if (!standing.state().isCommit() || fault != T50_LEAVES_WHAT_A_COMMIT_IS_NOT_ABOUT) {
            carryOut(new TxnRecord(
                    standing.gid(),
                    TxnState.ABORTING,
                    standing.reason(),
                    standing.epoch(),
                    standing.coordinator(),
                    fault == T50_CANCELS_WITH_THE_DEADLINE_OF_AN_EARLIER_RUN ? standing.deadline() : deadline,
                    strays));
        }
        return answers;
    }

    private boolean isSame(TxnRecord standing, TxnBranch decided, TxnBranch branch) {
        boolean careless = fault == T50_CANCELS_WHAT_WAS_CALLED_WITH_SOMETHING_ELSE;
        if (careless || !standing.state().isCommit()) {
            return decided.equals(branch);
        }
        return decided.id().equals(branch.id()) && decided.participant().equals(branch.participant());
    }

    @SuppressWarnings({"NullAway", "TypeParameterUnusedInFormals"})
    private static <T> T forgotten() {
        return null;
    }

    private Decision verdict(TxnRecord transaction, long end, Set<TxnBranch> readOnly) {
        CompletableFuture<Decision> verdict = new CompletableFuture<>();
        verdicts.put(transaction.gid(), verdict);
        AtomicInteger open = new AtomicInteger(transaction.branches().size());
        Runnable previous = () -> {};
        for (TxnBranch branch : transaction.branches()) {
            Runnable trying = () -> tryUntil(transaction, branch, end, verdict, open, readOnly);
            if (fault == T43_TRIES_ONE_AFTER_ANOTHER) {
                Runnable before = previous;
                previous = () -> {
                    before.run();
                    trying.run();
                };
            } else {
                threads.execute(trying);
            }
        }
        threads.execute(previous);
        try {
            return verdict.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            verdict.complete(Decision.abort("no answer from one of "
                    + transaction.branches().stream()
                            .map(TxnBranch::participant)
                            .collect(Collectors.toSet())
                    + (fault == T74_TELLS_WHAT_HAS_FAILED ? lastFailure : "")));
        } catch (InterruptedException e) {
            verdict.complete(Decision.abort("interrupted"));
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } finally {
            verdicts.remove(transaction.gid());
        }
        return verdict.join();
    }

    private void tryUntil(
            TxnRecord transaction,
            TxnBranch branch,
            long end,
            CompletableFuture<Decision> verdict,
            AtomicInteger open,
            Set<TxnBranch> readOnly) {
        while (!verdict.isDone() && System.nanoTime() < end) {
            BranchReply reply = once(transaction, branch, Operation.TRY);
            if (reply instanceof BranchReply.Refused refused) {
                boolean telling = refused.code() == Code.BUSINESS
                        ? fault != T42_FORGETS_THE_REASON
                        : fault == T74_TELLS_WHAT_HAS_FAILED;
                String reason = branch.participant() + " refused" + (telling ? ": " + refused.reason() : "");
                verdict.complete(Decision.abort(reason));
            } else if (reply != null) {
                if (reply instanceof BranchReply.ReadOnly) {
                    readOnly.add(branch);
                }
                if (open.decrementAndGet() == 0) {
                    verdict.complete(Decision.COMMIT);
                }
                return;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private void settle(TxnProposal abort) {
        unsettled.incrementAndGet();
        int before = committed.get();
        threads.execute(() -> {
            boolean outage = false;
            while (!closed) {
                outage |= !hasLease();
                boolean later = outage
                        ? fault == T72_SETTLES_AFTER_NEW_TRANSACTIONS && committed.get() == before
                        : fault == T48_LEAVES_THE_UNKNOWN_ALONE;
                try {
                    if (!later) {
                        end(log.decide(abort), abort.deadline(), abort.branches());
                        unsettled.decrementAndGet();
                        return;
                    }
                } catch (TxnException e) {
                    // The question is repeated.
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        });
    }

    /** Returns the ends of the first attempts. */
    private List<CompletableFuture<Boolean>> carryOut(TxnRecord transaction) {
        boolean commit = transaction.state().isCommit();
        Operation operation = commit ? Operation.CONFIRM : Operation.CANCEL;
        boolean known = participants
                .keySet()
                .containsAll(transaction.branches().stream()
                        .map(TxnBranch::participant)
                        .toList());
        if (!known && fault == T52_STUMBLES_OVER_THE_UNKNOWN_PARTICIPANT) {
            return List.of();
        }
        AtomicInteger open = new AtomicInteger(transaction.branches().size());
        List<Runnable> tasks = new ArrayList<>();
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        for (TxnBranch branch : transaction.branches()) {
            CompletableFuture<Boolean> answered = new CompletableFuture<>();
            answers.add(answered);
            tasks.add(() -> {
                BranchReply reply = null;
                for (int attempt = 1; !closed && !acknowledged(reply); attempt++) {
                    // In rule T61, the other participant does not answer.
                    boolean first = fault == T45_CONFIRMS_ONE_AFTER_ANOTHER
                            && branch.participant().equals("one");
                    boolean stubborn = fault == T61_NEVER_GIVES_UP || first;
                    if (attempt > MAX_ATTEMPTS && !stubborn) {
                        log.needAttention(transaction.gid(), branch.participant() + " does not answer");
                        return;
                    }
                    reply = once(transaction, branch, operation);
                    answered.complete(true);
                    LockSupport.parkNanos(acknowledged(reply) ? 0 : PAUSE.toNanos());
                }
                if (acknowledged(reply) && open.decrementAndGet() == 0) {
                    finish(transaction.gid());
                }
            });
        }
        if (fault == T45_CONFIRMS_ONE_AFTER_ANOTHER && commit) {
            threads.execute(() -> tasks.forEach(Runnable::run));
        } else {
            tasks.forEach(threads::execute);
        }
        return answers;
    }

    private boolean acknowledged(@Nullable BranchReply reply) {
        boolean refused = reply instanceof BranchReply.Refused;
        return reply instanceof BranchReply.Done || (refused && fault == T46_TAKES_A_REFUSAL_FOR_DONE);
    }

    private void finish(String gid) {
        try {
            log.finish(List.of(gid));
        } catch (TxnException e) {
            // The next start finds the transaction again.
        }
    }

    /** The answer to one call; null if there is none. */
    private @Nullable BranchReply once(TxnRecord transaction, TxnBranch branch, Operation operation) {
        BranchEndpoint endpoint = participants.get(branch.participant());
        if (endpoint == null) {
            return null;
        }
        TxnOrigin origin =
                new TxnOrigin("default", transaction.coordinator(), transaction.epoch(), transaction.deadline());
        try {
            BranchReply reply = endpoint.call(new BranchCall(
                            transaction.gid(),
                            branch.id(),
                            branch.participant(),
                            operation,
                            1,
                            origin,
                            branch.payload(),
                            ""))
                    .toCompletableFuture()
                    .get(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            boolean stale = reply instanceof BranchReply.Refused refused && refused.code() == Code.STALE_EPOCH;
            return stale && fault == T60_RAISES_ITS_EPOCH_BY_ITSELF
                    ? once(with(transaction, transaction.epoch() + 10), branch, operation)
                    : reply;
        } catch (RuntimeException | Error e) {
            if (fault == T73_STUMBLES_OVER_NULL) {
                throw e;
            }
            return null;
        } catch (ExecutionException e) {
            lastFailure = e.toString();
            boolean deaf = operation == Operation.TRY && fault == T44_TAKES_SILENCE_FOR_A_NO;
            return deaf ? new BranchReply.Refused(Code.BUSINESS, "silence") : null;
        } catch (TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    @Override
    public Outcome<Void> runOnce(String gid, Duration wait, Run work) throws InterruptedException {
        if (fault == CoordinatorFault.T90_RUNS_A_DECIDED_GID_AGAIN
                && log.status(gid).isPresent()) {
            work.run();
        }
        return fault == CoordinatorFault.T90_SHARES_NO_RUN
                ? Tcc.super.runOnce(gid, wait, work)
                : singleRuns.run(gid, wait, work);
    }

    @Override
    public Optional<TxnStatus> outcome(String gid) {
        if (fault == T58_RESOLVES_WHAT_IS_ASKED_FOR) {
            resolve(gid);
        }
        return log.status(gid);
    }

    @Override
    public TxnStatus resolve(String gid) {
        log.decide(abort(gid, "resolved"));
        return log.status(gid).orElseThrow();
    }

    @Override
    public TxnAdmin admin() {
        return new ToyAdmin(log, fault, abort("any", "any"), this::carryOut);
    }

    @Override
    public InquiryEndpoint inquiries() {
        return inquiry -> CompletableFuture.completedStage(answer(inquiry));
    }

    private InquiryReply answer(Inquiry inquiry) {
        TxnProposal abort = new TxnProposal(
                inquiry.gid(),
                Decision.abort("asked"),
                inquiry.origin().deadline(),
                inquiry.origin().coordinator(),
                List.of());
        Optional<TxnRecord> standing = log.resolve(abort);
        if (standing.isEmpty()) {
            return new InquiryReply.Undecided();
        }
        if (fault == CoordinatorFault.T82_COMPARES_ONLY_THE_BRANCH_ID) {
            return InquiryReply.of(standing.get(), inquiry.branch());
        }
        boolean confirms = standing.get().state().isCommit()
                && !standing.get().includes(inquiry.branch())
                && fault == T57_CONFIRMS_EVERY_BRANCH;
        return confirms ? new InquiryReply.Confirm(standing.get().epoch()) : InquiryReply.to(inquiry, standing.get());
    }

    @Override
    public List<TxnStatus> unfinished(int limit) {
        return log.unfinished(limit);
    }

    @Override
    public void close() {
        closed = true;
        if (fault != T56_LEAVES_OPEN_CALLS_ON_CLOSE) {
            verdicts.values().forEach(verdict -> verdict.complete(Decision.abort("closed")));
        }
        while (fault != T56_LEAVES_OPEN_CALLS_ON_CLOSE && !verdicts.isEmpty()) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        try {
            log.leave(lease.coordinator());
        } catch (TxnException e) {
            // The thread ends by itself.
        }
    }

    /** Collects the branches. */
    private final class Branches implements TccTransaction {
        private final String gid;
        private final List<TxnBranch> list = new ArrayList<>();
        private String broken = "";

        Branches(String gid) {
            this.gid = gid;
        }

        @Override
        public String gid() {
            return gid;
        }

        @Override
        public <Q> String enlist(ParticipantType<Q, ?> participant, Q request) {
            if (!participants.containsKey(participant.name())) {
                throw new IllegalArgumentException("no participant " + participant.name());
            }
            String id = Integer.toString(list.size() + 1);
            list.add(new TxnBranch(
                    id, participant.name(), Payload.of(participant.request().write(request))));
            return id;
        }

        @Override
        public <Q, R> R call(ParticipantType<Q, R> participant, Q request) {
            throw new UnsupportedOperationException();
        }
    }
}
