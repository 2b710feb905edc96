package io.coordkit.txn.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A caller without {@code ?balance=true}, and three instances under one name that listen on while they close. */
class ClosingAddressesTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Set<Integer> closing = ConcurrentHashMap.newKeySet();
    private final List<Integer> served = new CopyOnWriteArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final LoopbackName name = new LoopbackName(start(0), start(1), start(2));
    private final BranchEndpoint shop =
            new GrpcEndpointProvider().open(URI.create("grpc:" + name.target()), Settings.NONE, MAX_WAIT);

    ClosingAddressesTest() throws IOException {}

    private int start(int instance) throws IOException {
        BranchEndpoint stock = call -> {
            if (closing.contains(instance)) {
                return CompletableFuture.failedStage(new ClosingException(call, "participant", null));
            }
            served.add(instance);
            return CompletableFuture.completedStage(new BranchReply.Done());
        };
        Server server = ServerBuilder.forPort(0)
                .addService(GrpcParticipants.service(Map.of("stock", stock), Access.open()))
                .build()
                .start();
        servers.add(server);
        return server.getPort();
    }

    @AfterEach
    void close() {
        shop.close();
        name.close();
        servers.forEach(Server::shutdownNow);
    }

    private boolean succeeds() {
        TxnOrigin origin = new TxnOrigin("shop", "shop/1", 1, Instant.now().plus(MAX_WAIT));
        return shop.call(new BranchCall("order", "1", "stock", Operation.TRY, 1, origin, Payload.of(new byte[0]), ""))
                .handle((reply, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    @Test
    void aCaller_leavesTheClosingInstances() {
        assertThat(succeeds()).isTrue();

        closing.addAll(Set.of(0, 1));

        Patiently.await("an answer", MAX_WAIT, this::succeeds);
        assertThat(served).containsExactly(0, 2);
    }

    @Test
    void aCaller_returnsToAnAddress_ifNoOtherOneAccepts() throws InterruptedException {
        servers.get(1).shutdownNow().awaitTermination();
        servers.get(2).shutdownNow().awaitTermination();
        closing.add(0);
        assertThat(succeeds()).isFalse();

        closing.clear();

        Patiently.await("an answer", MAX_WAIT, this::succeeds);
    }
}
