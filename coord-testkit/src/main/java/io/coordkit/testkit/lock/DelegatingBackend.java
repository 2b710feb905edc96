package io.coordkit.testkit.lock;

import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend;
import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Forwards all calls to a real lock backend, and can simulate a broken connection to its store. While the connection is
 * cut, calls do not reach the store and get no answer. Answers can also be held back, delayed or lost. Thread-safe.
 */
final class DelegatingBackend implements LockBackend {
    private final LockBackend backend;
    private final AtomicInteger renewals = new AtomicInteger();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile boolean renewalsCut;
    private volatile boolean allCut;
    private volatile boolean throwing;
    private volatile boolean pollsOmitted;
    private volatile Runnable onRequest = () -> {};
    private volatile Consumer<Candidacy> onPending = candidacy -> {};
    private volatile Consumer<Candidacy> onRenewed = candidacy -> {};
    private volatile UnaryOperator<CompletionStage<Void>> onAbandon = answer -> answer;
    private volatile Duration delay = Duration.ZERO;
    private final AtomicInteger repliesToLose = new AtomicInteger();
    private volatile CompletableFuture<Void> answersHeld = CompletableFuture.completedFuture(null);

    DelegatingBackend(LockBackend backend) {
        this.backend = backend;
    }

    /** From now on, renewals do not reach the store and get no answer. Everything else works. */
    void cutRenewals() {
        renewalsCut = true;
    }

    /** From now on, no call reaches the store or gets an answer. */
    void cutAll() {
        allCut = true;
        renewalsCut = true;
    }

    /** From now on, behaves like a backend that does not override {@link Candidacy#poll}. */
    void omitPolls() {
        pollsOmitted = true;
    }

    /** Sets whether every call throws an exception, like a client library that was shut down. */
    void setThrowing(boolean nowThrowing) {
        throwing = nowThrowing;
    }

    /** Sets an action that runs before each lock request is sent. */
    void onRequest(Runnable action) {
        onRequest = action;
    }

    /**
     * Sets an action that runs each time the store answers that a lock request must wait. The action gets this request.
     */
    void onPending(Consumer<Candidacy> action) {
        onPending = action;
    }

    /**
     * Sets an action that runs each time the store has renewed a lock. The action gets the request that has the lock.
     */
    void onRenewed(Consumer<Candidacy> action) {
        onRenewed = action;
    }

    /** Sets a function that can replace the store's answer to the release of a lock. */
    void onAbandon(UnaryOperator<CompletionStage<Void>> action) {
        onAbandon = action;
    }

    /** Loses the store's next answer to a lock request or to an extension. The call still takes effect in the store. */
    void loseAReply() {
        repliesToLose.incrementAndGet();
    }

    /** From now on, delays the store's answers to lock requests by the given time. */
    void delayAnswers(Duration by) {
        delay = by;
    }

    /** From now on, holds back the store's answers to lock requests, extensions and polls. */
    void holdAnswers() {
        answersHeld = new CompletableFuture<>();
    }

    /** Delivers the answers that were held back. */
    void releaseAnswers() {
        answersHeld.complete(null);
    }

    /** Delivers the answers that were held back, and holds back those to later calls. */
    void releaseEarlierAnswers() {
        CompletableFuture<Void> earlier = answersHeld;
        holdAnswers();
        earlier.complete(null);
    }

    /** How many renewals were requested. A call that renews several locks counts once for each lock. */
    int renewals() {
        return renewals.get();
    }

    /** How many lock requests were created. A request that is repeated counts once. */
    int requests() {
        return requests.get();
    }

    /** Whether the store has answered all lock requests and releases. */
    boolean isIdle() {
        return unanswered.get() == 0;
    }

    private <T> CompletionStage<T> counted(CompletionStage<T> call) {
        unanswered.incrementAndGet();
        return call.whenComplete((answer, failure) -> unanswered.decrementAndGet());
    }

    @Override
    public LockGuarantees guarantees() {
        return backend.guarantees();
    }

    @Override
    public Candidacy stand(String name, Duration ttl, Runnable wake) {
        return new Cuttable(backend.stand(name, ttl, wake));
    }

    @Override
    public Optional<ReadWriteBackend> readWrite() {
        return backend.readWrite()
                .map(shared -> (name, access, ttl, wake) -> new Cuttable(shared.stand(name, access, ttl, wake)));
    }

    @Override
    public Optional<AdminBackend> admin() {
        return backend.admin();
    }

    @Override
    public List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
        throwIfThrowing();
        renewals.addAndGet(due.size());
        if (renewalsCut) {
            return due.stream()
                    .map(one -> DelegatingBackend.<Renewal>noAnswer())
                    .toList();
        }
        List<CompletionStage<Renewal>> renewals = backend.renew(
                due.stream().map(one -> ((Cuttable) one).candidacy).toList());
        for (int i = 0; i < due.size(); i++) {
            Candidacy candidacy = due.get(i);
            var _ = renewals.get(i).thenAccept(renewal -> {
                if (renewal instanceof Renewal.Extended) {
                    onRenewed.accept(candidacy);
                }
            });
        }
        return renewals;
    }

    @Override
    public void close() {
        backend.close();
    }

    private boolean losesReply() {
        return repliesToLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }

    private void throwIfThrowing() {
        if (throwing) {
            throw new IllegalStateException("the client library throws");
        }
    }

    private static <T> CompletionStage<T> noAnswer() {
        return CompletableFuture.failedStage(new IllegalStateException("the connection is cut"));
    }

    private final class Cuttable implements Candidacy {
        private final Candidacy candidacy;

        Cuttable(Candidacy candidacy) {
            this.candidacy = candidacy;
            requests.incrementAndGet();
        }

        @Override
        public CompletionStage<Answer> request() {
            return asked(candidacy::request);
        }

        @Override
        public CompletionStage<Answer> requestOnce() {
            return asked(candidacy::requestOnce);
        }

        private CompletionStage<Answer> asked(Supplier<CompletionStage<Answer>> question) {
            onRequest.run();
            throwIfThrowing();
            if (allCut) {
                return noAnswer();
            }
            boolean lost = losesReply();
            return counted(question.get())
                    .thenCombine(answersHeld, (answer, arrived) -> answer)
                    .thenCompose(answer -> delayed(answer))
                    .thenCompose(answer -> lost ? noAnswer() : CompletableFuture.completedStage(answer))
                    .thenApply(answer -> {
                        if (answer instanceof Answer.Pending) {
                            onPending.accept(this);
                        }
                        return answer;
                    });
        }

        private CompletionStage<Answer> delayed(Answer answer) {
            CompletableFuture<Answer> now = CompletableFuture.completedFuture(answer);
            return delay.isZero()
                    ? now
                    : now.thenApplyAsync(
                            same -> same,
                            CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
        }

        @Override
        public CompletionStage<Renewal> keepFor(Duration time) {
            throwIfThrowing();
            if (allCut) {
                return noAnswer();
            }
            boolean lost = losesReply();
            return candidacy
                    .keepFor(time)
                    .thenCombine(answersHeld, (answer, arrived) -> answer)
                    .thenCompose(answer -> lost ? noAnswer() : CompletableFuture.completedStage(answer));
        }

        @Override
        public boolean keepAsGranted() {
            return candidacy.keepAsGranted();
        }

        @Override
        public CompletionStage<Optional<String>> poll() {
            if (pollsOmitted) {
                return Candidacy.super.poll();
            }
            throwIfThrowing();
            return allCut ? noAnswer() : candidacy.poll().thenCombine(answersHeld, (answer, arrived) -> answer);
        }

        @Override
        public Optional<String> knownLoss() {
            return candidacy.knownLoss();
        }

        @Override
        public CompletionStage<Void> abandon() {
            throwIfThrowing();
            return allCut ? noAnswer() : onAbandon.apply(counted(candidacy.abandon()));
        }
    }
}
