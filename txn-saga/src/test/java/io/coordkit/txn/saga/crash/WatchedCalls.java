package io.coordkit.txn.saga.crash;

import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Passes the {@link Points} of each call, on either side of the network. A call that stops delays no other. */
final class WatchedCalls implements SagaEndpoint {
    private final SagaEndpoint target;
    private final Points points;
    private final Map<String, String> sagasByRun = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    WatchedCalls(SagaEndpoint target, Points points) {
        this.target = target;
        this.points = points;
    }

    @Override
    public CompletionStage<TryReply> act(SagaCall call) {
        sagasByRun.put(call.run(), call.sagaId());
        return watch(call.sagaId(), "act" + call.step(), () -> target.act(call));
    }

    @Override
    public CompletionStage<BranchReply> compensate(SagaCall call) {
        return watch(call.sagaId(), "undo" + call.step(), () -> target.compensate(call));
    }

    @Override
    public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
        String saga = runs.size() == 1 ? sagasByRun.get(runs.get(0)) : null;
        return saga == null
                ? target.forget(participant, runs)
                : watch(saga, "forget", () -> target.forget(participant, runs));
    }

    private <T> CompletionStage<T> watch(String saga, String name, Supplier<CompletionStage<T>> call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return points.call(
                                saga,
                                name,
                                () -> call.get().toCompletableFuture().get());
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                threads);
    }

    @Override
    public boolean mayBlock() {
        return false;
    }

    /** Waits for late calls, so that the books show what they have done. */
    @Override
    public void close() {
        threads.shutdown();
        Patiently.await("the end of all calls", SagaCrashMatrixTest.MAX_WAIT, threads::isTerminated);
        target.close();
    }
}
