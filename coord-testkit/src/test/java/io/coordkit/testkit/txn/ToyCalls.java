package io.coordkit.testkit.txn;

import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.TryFailedException;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A coordinator that does only what {@link CallContract} needs, on the caller's thread, and has one fault. */
record ToyCalls(TxnLog log, Map<String, BranchEndpoint> participants, Fault fault) implements Tcc {

    /** Each fault breaks the rule at the beginning of its name. */
    enum Fault {
        NONE,
        T75_NEVER_TRIES_ENLISTED_BRANCHES,
        T76_COMMITS_IF_THE_BODY_CATCHES,
        T77_CANCELS_WITHOUT_THE_LOG,
        T77_HIDES_THE_EXCEPTION_OF_THE_BODY,
        T78_CANCELS_WHAT_IS_COMMITTED,
        T78_SAYS_ABORTED_FOR_A_COMMITTED_GID,
        T78_HAS_NO_VALUE_FOR_A_FAILED_RETRY,
        T78_RETURNS_THE_RESULT_OF_A_CANCELLED_BRANCH,
        T79_TRIES_BEFORE_IT_REFUSES,
        T83_GIVES_OTHER_THREADS_THE_FIRST_RESULT,
        T84_COMPARES_ONLY_BRANCH_IDS
    }

    @Override
    public TccCall begin(String gid) {
        return new Run(gid);
    }

    private final class Run implements TccCall, TccTransaction {
        private final String gid;
        private final TxnOrigin origin =
                new TxnOrigin("default", "toy/1", 1, log.now().plusSeconds(600));
        private final List<TxnBranch> enlisted = new ArrayList<>();
        private final List<TxnBranch> tried = new ArrayList<>();
        private final Thread caller = Thread.currentThread();
        private int branches;
        private @Nullable RuntimeException failure;

        Run(String gid) {
            this.gid = gid;
        }

        @Override
        public String gid() {
            return gid;
        }

        @Override
        public <Q> String enlist(ParticipantType<Q, ?> participant, Q request) {
            branches++;
            enlisted.add(new TxnBranch(
                    Integer.toString(branches),
                    participant.name(),
                    Payload.of(participant.request().write(request))));
            return Integer.toString(branches);
        }

        @Override
        public synchronized <Q, R> R call(ParticipantType<Q, R> participant, Q request) {
            enlist(participant, request);
            try {
                return participant.result().orElseThrow().read(tryNow(enlisted.remove(enlisted.size() - 1)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private byte[] tryNow(TxnBranch branch) {
            tried.add(branch);
            if (fault == Fault.T79_TRIES_BEFORE_IT_REFUSES) {
                tell(branch, Operation.TRY);
            }
            boolean swaps =
                    fault == Fault.T83_GIVES_OTHER_THREADS_THE_FIRST_RESULT && !caller.equals(Thread.currentThread());
            BranchCall call = to(swaps ? tried.get(0) : branch, Operation.TRY);
            TryReply answer = endpoint(branch)
                    .tryForResult(call)
                    .exceptionallyCompose(lost -> endpoint(branch).tryForResult(call))
                    .toCompletableFuture()
                    .join();
            if (answer.reply() instanceof BranchReply.Refused refused) {
                RuntimeException failed =
                        new TryFailedException(gid, branch.participant() + ": " + refused.reason(), null);
                failure = fault == Fault.T76_COMMITS_IF_THE_BODY_CATCHES ? null : failed;
                throw failed;
            }
            return answer.result().orElseThrow().toByteArray();
        }

        @Override
        public <T> Outcome<T> run(TccBody<T> body) {
            T value;
            try {
                value = body.run(this);
                if (failure != null) {
                    throw failure;
                }
            } catch (RuntimeException e) {
                return abort(e);
            }
            if (fault != Fault.T75_NEVER_TRIES_ENLISTED_BRANCHES) {
                enlisted.forEach(branch -> tell(branch, Operation.TRY));
            }
            tried.addAll(enlisted);
            return committed(decide(Decision.COMMIT, ToyValues.facts(value)));
        }

        private <T> Outcome<T> committed(TxnRecord standing) {
            if (!tried.stream().allMatch(branch -> counts(standing, branch))) {
                throw new ReusedGidException(gid, "another run has committed", null);
            }
            return new Outcome.Committed<>(gid, ToyValues.stored(log, gid));
        }

        private boolean counts(TxnRecord standing, TxnBranch branch) {
            return standing.includes(branch.id())
                    ? standing.branches().contains(branch) || fault == Fault.T84_COMPARES_ONLY_BRANCH_IDS
                    : fault == Fault.T78_RETURNS_THE_RESULT_OF_A_CANCELLED_BRANCH;
        }

        private <T> Outcome<T> abort(RuntimeException cause) {
            Decision abort = Decision.abort(String.valueOf(cause.getMessage()));
            TxnRecord standing;
            try {
                standing = decide(abort, TxnFacts.NONE);
            } catch (TxnException unanswered) {
                if (fault == Fault.T77_CANCELS_WITHOUT_THE_LOG) {
                    tried.forEach(branch -> tell(branch, Operation.CANCEL));
                }
                decide(abort, TxnFacts.NONE);
                return new Outcome.Unknown<>(gid, unanswered);
            }
            if (standing.state().isCommit()) {
                if (fault == Fault.T78_CANCELS_WHAT_IS_COMMITTED) {
                    tried.forEach(branch -> tell(branch, Operation.CANCEL));
                }
                if (fault == Fault.T78_HAS_NO_VALUE_FOR_A_FAILED_RETRY) {
                    return new Outcome.Unknown<>(gid, cause);
                }
                return fault == Fault.T78_SAYS_ABORTED_FOR_A_COMMITTED_GID
                        ? new Outcome.Aborted<>(gid, abort.reason())
                        : committed(standing);
            }
            if (cause instanceof TryFailedException || fault == Fault.T77_HIDES_THE_EXCEPTION_OF_THE_BODY) {
                return new Outcome.Aborted<>(gid, standing.reason());
            }
            throw cause;
        }

        private TxnRecord decide(Decision decision, TxnFacts facts) {
            TxnRecord standing =
                    log.decide(new TxnProposal(gid, decision, origin.deadline(), origin.coordinator(), tried), facts);
            tried.forEach(branch -> tell(
                    branch,
                    standing.state().isCommit()
                                    && !BranchIdentity.of(gid, branch)
                                            .compareWithDecided(standing)
                                            .isForeign()
                            ? Operation.CONFIRM
                            : Operation.CANCEL));
            log.finish(List.of(gid));
            return standing;
        }

        private void tell(TxnBranch branch, Operation operation) {
            var unusedReply = endpoint(branch).call(to(branch, operation));
        }

        private BranchEndpoint endpoint(TxnBranch branch) {
            return Objects.requireNonNull(participants.get(branch.participant()));
        }

        private BranchCall to(TxnBranch branch, Operation operation) {
            return new BranchCall(gid, branch.id(), branch.participant(), operation, 1, origin, branch.payload(), "");
        }

        @Override
        public TccCall timeout(Duration timeout) {
            return this;
        }

        @Override
        public TccCall awaitPhase2(Duration maxWait) {
            return this;
        }

        @Override
        public <T> Outcome<T> run(TccBody<T> body, LocalWork<T> work) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> Outcome<T> runOrLoad(TccBody<T> body, Callable<T> stored) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> Outcome<T> runOrLoad(TccBody<T> body, LocalWork<T> work, Callable<T> stored) {
            throw new UnsupportedOperationException();
        }
    }

    @Override
    public Optional<TxnStatus> outcome(String gid) {
        return log.status(gid);
    }

    @Override
    public List<TxnStatus> unfinished(int limit) {
        return log.unfinished(limit);
    }

    @Override
    public TxnStatus resolve(String gid) {
        throw new UnsupportedOperationException();
    }

    @Override
    public InquiryEndpoint inquiries() {
        throw new UnsupportedOperationException();
    }

    @Override
    public TxnAdmin admin() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
