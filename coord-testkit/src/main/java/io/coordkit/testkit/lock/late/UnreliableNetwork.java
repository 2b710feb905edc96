package io.coordkit.testkit.lock.late;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The network between one lock client and its store, in a {@link LockLateMessagesContract}. Each method causes only
 * faults that are possible for its kind of protocol. The search for errors works best if requests contain the names of
 * their locks as plain text, so do not use TLS. Thread-safe.
 */
public final class UnreliableNetwork {
    private final LateMessagesRun run;
    private final String client;
    private final Random random;
    private final List<FaultyRoute> routes = new CopyOnWriteArrayList<>();
    private final List<LateProxy> proxies = new CopyOnWriteArrayList<>();
    private @Nullable FaultyRoute calls;
    private volatile boolean unreliable;

    UnreliableNetwork(LateMessagesRun run, String client, Random random) {
        this.run = run;
        this.client = client;
        this.random = random;
    }

    /**
     * Starts a proxy to a server on this machine. The proxy delays requests and answers, and cuts connections. After a
     * cut, a request may still reach the server, later than those of the client's next connection.
     *
     * @return the address to which the backend must connect, for example {@code 127.0.0.1:12345}
     */
    public String tcp(int port) {
        return proxy(port, StoreProtocol.TCP, MessageFraming.BYTES);
    }

    /**
     * Does the same as {@link #tcp}, and also repeats single commands on new connections. The Redis server must not
     * require a password, and the locks must be in database 0.
     */
    public String redis(int port) {
        return proxy(port, StoreProtocol.REDIS, MessageFraming.REDIS_COMMANDS);
    }

    private String proxy(int port, StoreProtocol protocol, MessageFraming framing) {
        LateProxy proxy = LateProxy.to(port, route(client + " to :" + port, protocol), framing);
        proxies.add(proxy);
        return proxy.address();
    }

    /**
     * Makes one call to the store. Use this method if calls are independent of each other, for example in an
     * interceptor of gRPC or HTTP.
     *
     * @param request the content of the request
     * @param send sends the request without blocking. It may run at any later time, twice, or never
     * @return the answer. Fails with an {@link IOException} as the cause if the request or the answer is lost
     */
    public <T> CompletableFuture<T> call(byte[] request, Supplier<CompletableFuture<T>> send) {
        FaultyRoute route = calls();
        FaultyRoute.Request entered = route.enter(request);
        Supplier<CompletableFuture<T>> exchange =
                () -> send.get().thenCompose(answer -> route.overtake(entered).thenApply(followed -> answer));
        Supplier<CompletableFuture<T>> loss = () -> route.delay()
                .thenCompose(noticed -> CompletableFuture.failedFuture(new IOException("The connection is cut")));
        return switch (entered.fault()) {
            case NONE -> exchange.get();
            case DELAY_REQUEST -> route.delay().thenCompose(due -> exchange.get());
            case DELAY_ANSWER -> exchange.get().thenCombine(route.delay(), (answer, due) -> answer);
            case DROP_REQUEST -> loss.get();
            case DROP_ANSWER -> exchange.get().thenCompose(lost -> loss.get());
            case REORDER -> {
                route.sendLate(entered, send::get);
                yield loss.get();
            }
            case REPEAT -> exchange.get().whenComplete((answer, failure) -> route.sendLate(entered, send::get));
        };
    }

    private synchronized FaultyRoute calls() {
        if (calls == null) {
            calls = route(client, StoreProtocol.CALLS);
        }
        return calls;
    }

    private FaultyRoute route(String name, StoreProtocol protocol) {
        FaultyRoute route = new FaultyRoute(run, name, protocol, new Random(random.nextLong()), () -> unreliable);
        routes.add(route);
        return route;
    }

    /** Causes faults from now on, until the run is over. */
    void beginFaults() {
        unreliable = true;
    }

    boolean hasLateRequests() {
        return routes.stream().anyMatch(FaultyRoute::hasLateRequests);
    }

    void close() {
        proxies.forEach(LateProxy::close);
    }
}
