package io.coordkit.benchmarks;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.etcd.EtcdLocks;
import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Compares Coordkit's locks on etcd with jetcd's {@code Lock}. Every client has a connection of its own. */
final class EtcdTable implements AutoCloseable {
    private static final long LEASE_SECONDS = 30;
    private static final StreamObserver<LeaseKeepAliveResponse> IGNORED = new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveResponse value) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    };

    private final EtcdServer server = EtcdServer.start();
    private final List<Runnable> open = new ArrayList<>();
    private final String address;

    private EtcdTable(Network network) {
        address = network.address(server);
    }

    /** Eighty clients that work inside one lock. */
    static Comparison busyLock(Network network, Duration warmUp) throws Exception {
        try (EtcdTable etcd = new EtcdTable(network)) {
            return BusyLock.compare(80, etcd::coordkit, etcd::jetcdLock, warmUp);
        }
    }

    private Pair coordkit() {
        LockClient locks = EtcdLocks.connect("etcd://" + address);
        open.add(locks::close);
        return Pair.reentrant(locks);
    }

    private Client jetcd() {
        Client jetcd = Client.builder().endpoints("http://" + address).build();
        open.add(jetcd::close);
        return jetcd;
    }

    /** jetcd's lock in the fastest way: the client keeps its lease, so that a lock takes only two calls. */
    private Pair jetcdLock() {
        Client jetcd = jetcd();
        long lease = jetcd.getLeaseClient().grant(LEASE_SECONDS).join().getID();
        open.add(0, jetcd.getLeaseClient().keepAlive(lease, IGNORED)::close);
        Lock locks = jetcd.getLockClient();
        return (name, held) -> {
            ByteSequence key = locks.lock(bytes("jetcd:" + name), lease).get().getKey();
            held.run();
            locks.unlock(key).get();
        };
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        open.forEach(Runnable::run);
        server.close();
    }
}
