package io.coordkit.testkit.lock;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.server.TestService;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A lock store for one test, on one or more servers that no other test uses. Each action, such as a stop or a start,
 * applies to all servers at the same time.
 *
 * @param <S> the type of the servers
 */
public final class OwnServers<S extends TestService> implements OwnStore {
    private final List<S> servers;
    private final Function<S, String> address;
    private final Function<String, LockBackend> open;

    /**
     * Creates a store on the given servers.
     *
     * @param servers the servers, which are already running
     * @param address returns the address of a server
     * @param open opens a backend. Its argument lists the addresses of all servers, separated by commas
     */
    public OwnServers(List<S> servers, Function<S, String> address, Function<String, LockBackend> open) {
        this.servers = List.copyOf(servers);
        this.address = address;
        this.open = open;
    }

    @Override
    public LockBackend open() {
        return open.apply(address());
    }

    @Override
    public String address() {
        return servers.stream().map(address).collect(Collectors.joining(","));
    }

    @Override
    public void stop() {
        servers.parallelStream().forEach(TestService::kill9);
    }

    /**
     * Starts all servers at the same time, because the servers of a cluster accept no requests until a majority of them
     * runs.
     */
    @Override
    public void start() {
        List<Callable<String>> starts = servers.stream()
                .map(server -> (Callable<String>) () -> {
                    server.restart();
                    return address.apply(server);
                })
                .toList();
        try {
            Crowd.run(starts);
        } catch (Exception e) {
            throw new IllegalStateException(address() + " does not restart", e);
        }
    }

    @Override
    public void pause() {
        servers.forEach(TestService::pause);
    }

    @Override
    public void resume() {
        servers.forEach(TestService::resume);
    }

    @Override
    public void close() {
        servers.forEach(TestService::close);
    }
}
