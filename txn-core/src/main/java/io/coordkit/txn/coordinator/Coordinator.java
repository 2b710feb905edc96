package io.coordkit.txn.coordinator;

import io.coordkit.txn.AbortCause;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.core.internal.OpenRun;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnBranch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Internal: runs distributed transactions. It asks the participants for their votes, decides to commit or abort, and
 * carries out the decision.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code CoordinatorEngine}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class Coordinator implements AutoCloseable {
    final CoordinatorEngine engine;

    Coordinator(CoordinatorEngine engine) {
        this.engine = engine;
    }

    /**
     * Runs transactions like {@link Coordinator#run}, together with local work.
     *
     * @deprecated Only {@link Coordinator} uses this interface.
     */
    @Deprecated(since = "0.1.0")
    @FunctionalInterface
    public interface Runner<T> {
        Outcome<T> run(String gid, Start start, List<TxnBranch> branches, T value) throws InterruptedException;
    }

    public Set<String> participants() {
        return engine.participants();
    }

    public Duration retention() {
        return engine.retention();
    }

    public String home() {
        return engine.home();
    }

    public String name() {
        return engine.name();
    }

    public void requireReady() {
        engine.requireReady();
    }

    public Start start(Terms terms) {
        return Start.wrap(engine.start(terms.unwrap()));
    }

    public <T> Outcome<T> run(String gid, Start start, List<TxnBranch> branches, T value) throws InterruptedException {
        return engine.run(gid, start.unwrap(), branches, value);
    }

    public OpenRun open(String gid, Terms terms, int branches) {
        return engine.open(gid, terms.unwrap(), branches);
    }

    public <T> Outcome<T> alone(String gid, Start start, T value, CompletionStage<TxnStatus> decision) {
        return engine.awaitOnePhase(gid, start.unwrap(), value, decision);
    }

    public static <T> Outcome<T> answer(TxnStatus decided, T value) {
        return CoordinatorEngine.answer(decided, value);
    }

    public <T> Runner<T> with(LocalWork<T> work) {
        CoordinatorEngine.Runner<T> runner = engine.with(work);
        return (gid, start, branches, value) -> runner.run(gid, start.unwrap(), branches, value);
    }

    public Optional<TxnStatus> outcome(String gid) {
        return engine.outcome(gid);
    }

    public Optional<AbortCause> abortCause(String gid) {
        return engine.abortCause(gid);
    }

    public TxnStatus resolve(String gid) {
        return engine.resolve(gid);
    }

    public List<TxnStatus> unfinished(int limit) {
        return engine.unfinished(limit);
    }

    public InquiryEndpoint inquiries() {
        return engine.inquiries();
    }

    public TxnAdmin admin() {
        return engine.admin();
    }

    @Override
    public void close() {
        engine.close();
    }
}
