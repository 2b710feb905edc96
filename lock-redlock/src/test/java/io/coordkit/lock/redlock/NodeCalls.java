package io.coordkit.lock.redlock;

import io.coordkit.redis.internal.RedisConnection;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** The network to one node. It remembers each script that was sent, and can deliver it late or a second time. */
final class NodeCalls {
    private final List<Callable<Object>> sent = new ArrayList<>();
    private boolean cut;
    private final AtomicBoolean loseNext = new AtomicBoolean();

    RedisConnection over(RedisConnection redis) {
        Class<?>[] type = {RedisConnection.class};
        return (RedisConnection) Proxy.newProxyInstance(type[0].getClassLoader(), type, (proxy, method, arguments) -> {
            if (method.getName().equals("eval") && loseNext.getAndSet(false)) {
                return CompletableFuture.failedFuture(new IOException("Connection reset"));
            }
            Callable<Object> call = () -> method.invoke(redis, arguments);
            return !method.getName().equals("eval") || passes(call) ? call.call() : new CompletableFuture<>();
        });
    }

    private synchronized boolean passes(Callable<Object> call) {
        sent.add(call);
        return !cut;
    }

    /** While the network is cut, calls are only remembered. */
    synchronized void cut(boolean isCut) {
        cut = isCut;
    }

    /** Lets the next call fail before it reaches the node. */
    void loseNext() {
        loseNext.set(true);
    }

    /** Returns and forgets the calls so far. */
    synchronized List<Callable<Object>> take() {
        List<Callable<Object>> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    /** Delivers calls one after the other. */
    static void deliver(List<Callable<Object>> calls) throws Exception {
        for (Callable<Object> call : calls) {
            // A node rejects the digest of a script that it does not know yet.
            ((CompletionStage<?>) call.call())
                    .handle((answer, failure) -> call)
                    .toCompletableFuture()
                    .join();
        }
    }
}
