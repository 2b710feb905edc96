package outside;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Uses the components of Coordkit that the settings in its arguments name. Prints "works", or why they are rejected.
 */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws Exception {
        Map<String, String> settings = new HashMap<>();
        for (String setting : args) {
            String[] parts = setting.split("=", 2);
            settings.put("coordkit." + parts[0], parts[1]);
        }
        try {
            if (settings.containsKey("coordkit.tcc.log")) {
                commitOverGrpc(settings);
            } else {
                use(settings);
            }
            System.out.println("Coordkit works");
        } catch (ConfigurationException e) {
            System.out.println("Refused: " + e.getMessage());
        }
    }

    private static void use(Map<String, String> settings) throws Exception {
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings))) {
            if (settings.containsKey("coordkit.locks.uri")) {
                try (Hold hold = kit.locks().mutex("outside").acquire(Duration.ofSeconds(30))) {
                    hold.check();
                }
            }
            if (settings.containsKey("coordkit.ids.order.type")) {
                System.out.println("Id " + kit.ids("order").next());
            }
            if (settings.containsKey("coordkit.sagas.database")) {
                sendFromASaga(kit);
            }
        }
    }

    private static void sendFromASaga(Coordkit kit) throws Exception {
        String id = UUID.randomUUID().toString();
        CompletableFuture<String> received = new CompletableFuture<>();
        kit.outbox().deliverTo(id, message -> received.complete(message.read(Codec.text())));
        Saga<String> greeting = Saga.named("greeting", 1, Codec.text())
                .then(SagaStep.local(
                        "send", (step, text) -> kit.outbox().send(step.connection(), id, null, Codec.text(), text)));
        kit.sagas().register(greeting).start(greeting, id, "Hello");
        System.out.println("Message " + received.get(1, TimeUnit.MINUTES));
    }

    private static void commitOverGrpc(Map<String, String> settings) throws Exception {
        BranchEndpoint stock = call -> CompletableFuture.completedFuture(new BranchReply.Done());
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(GrpcParticipants.service(Map.of("stock", stock), Access.open()))
                .build()
                .start();
        settings.put("coordkit.tcc.participants.stock", "grpc://127.0.0.1:" + server.getPort());
        settings.put("coordkit.require-server", "false");
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings))) {
            Outcome<String> outcome = kit.tcc().begin("order-1").run(tx -> {
                tx.enlist(ParticipantType.of("stock", Codec.bytes()), new byte[0]);
                return "sold";
            });
            if (!(outcome instanceof Outcome.Committed)) {
                throw new IllegalStateException("Not committed: " + outcome);
            }
        } finally {
            server.shutdownNow();
        }
    }
}
