package io.coordkit.samples.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.config.Configuration;
import io.coordkit.samples.proto.InventoryGrpc;
import io.coordkit.samples.proto.ListProductsRequest;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.GrpcServer;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.Servers;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Tag("extended")
class ChangedLimitTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    @Command(name = "limited")
    private static final class Limited {
        @Mixin
        private LimitOptions limits = new LimitOptions();
    }

    private static void put(Client etcd, String limit) {
        etcd.getKVClient()
                .put(
                        ByteSequence.from("coordkit/limited/limit", StandardCharsets.UTF_8),
                        ByteSequence.from(limit, StandardCharsets.UTF_8))
                .join();
    }

    private static boolean passes(InventoryGrpc.InventoryBlockingStub client) {
        try {
            client.listProducts(ListProductsRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            return false;
        }
    }

    @Test
    void changeInEtcd_takesEffectWithoutRestart_unlessItIsMalformed() {
        String etcdAddress = Servers.shared().etcd().address();
        PrintStream real = System.out;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        try (Client etcd = Client.builder().endpoints("http://" + etcdAddress).build();
                Lifetime lifetime = new Lifetime()) {
            put(etcd, "fixed-window:1/h");
            Limited program = new Limited();
            CommandLine cli = new CommandLine(program);
            String[] arguments = {"--config-etcd", "etcd://" + etcdAddress};
            lifetime.owns(Configuration.of(cli.getCommandSpec(), Map.of(), arguments));
            cli.parseArgs(arguments);
            int port = FreePort.find();
            lifetime.owns(GrpcServer.start(
                    "test",
                    Connection.PLAIN,
                    "127.0.0.1",
                    port,
                    program.limits.on("limited", new LimitInterceptorTest.Products(), lifetime, Set.of())));
            InventoryGrpc.InventoryBlockingStub client =
                    InventoryGrpc.newBlockingStub(new Target("127.0.0.1", port).channel(lifetime));
            assertThat(passes(client)).isTrue();
            assertThat(passes(client)).as("the second call").isFalse();

            put(etcd, "off");
            Patiently.await("calls pass", MAX_WAIT, () -> passes(client));

            System.setOut(new PrintStream(log, true, StandardCharsets.UTF_8));
            put(etcd, "fixed-window:none");
            Patiently.await(
                    "the refusal",
                    MAX_WAIT,
                    () -> log.toString(StandardCharsets.UTF_8)
                            .contains(
                                    "etcd key coordkit/limited/limit is refused, and the former value stays in use: must"));
            assertThat(passes(client)).as("the former value").isTrue();
        } finally {
            System.setOut(real);
        }
    }
}
