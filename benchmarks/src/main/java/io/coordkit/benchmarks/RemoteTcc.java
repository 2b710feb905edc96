package io.coordkit.benchmarks;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.Tcc.TccCall;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A coordinator of Coordkit with two participants that do nothing. Each participant has a gRPC server and a channel of
 * its own, on loopback. Servers and channels handle calls on their I/O threads, as the documentation recommends.
 * Thread-safe.
 */
final class RemoteTcc implements AutoCloseable {
    private static final List<String> PARTICIPANTS = List.of("one", "two");
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final TxnLog log;
    private final Tcc tcc;
    private final String run = UUID.randomUUID().toString();
    private final AtomicLong number = new AtomicLong();

    /** @param directory for the transaction log */
    RemoteTcc(Path directory) throws IOException {
        log = FileTxnLog.open(directory);
        TccCoordinator.Builder builder = TccCoordinator.builder().log(log);
        for (String participant : PARTICIPANTS) {
            builder.participant(participant, overGrpc(participant));
        }
        tcc = builder.open();
    }

    private BranchEndpoint overGrpc(String participant) throws IOException {
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(GrpcParticipants.service(Map.of(participant, new IdleParticipant()), Access.open()))
                .directExecutor()
                .build()
                .start();
        servers.add(server);
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
                .directExecutor()
                .build();
        channels.add(channel);
        return GrpcParticipants.endpoint(channel, Access.open());
    }

    /** Commits a transaction. Returns when the decision is on the disk. */
    void commit() throws InterruptedException {
        commit(begin());
    }

    /** Commits a transaction. Returns when both participants have also confirmed it. */
    void commitAndConfirm() throws InterruptedException {
        commit(begin().awaitPhase2(MAX_WAIT));
    }

    private TccCall begin() {
        return tcc.begin(run + number.incrementAndGet());
    }

    private static void commit(TccCall call) throws InterruptedException {
        Outcome<Integer> outcome = call.run(tx -> {
            PARTICIPANTS.forEach(participant -> tx.enlist(participant, new byte[SeataTable.PAYLOAD]));
            return PARTICIPANTS.size();
        });
        if (!(outcome instanceof Outcome.Committed)) {
            throw new IllegalStateException("Not committed: " + outcome);
        }
    }

    @Override
    public void close() {
        tcc.close();
        log.close();
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::shutdownNow);
    }
}
