package io.coordkit.spring;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.micrometer.core.instrument.binder.grpc.ObservationGrpcClientInterceptor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.ObservationView;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class BranchTracesTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

    /** Does what a tracer does: it continues the trace that it receives, and replaces the one that it sends. */
    private static final class Tracer implements ObservationHandler<Observation.Context> {
        @Override
        public void onStart(Observation.Context context) {
            if (context instanceof ReceiverContext<?> receiver) {
                context.put("trace", received(receiver));
            } else if (context instanceof SenderContext<?> sender) {
                send(sender);
            }
        }

        private static <C> String received(ReceiverContext<C> context) {
            return Objects.requireNonNull(
                    context.getGetter().get(Objects.requireNonNull(context.getCarrier()), "traceparent"));
        }

        private static <C> void send(SenderContext<C> context) {
            ObservationView parent = context.getParentObservation();
            String trace = parent == null
                    ? "00-11111111111111111111111111111111-2222222222222222-01"
                    : parent.getContextView().getRequired("trace");
            context.getSetter().set(context.getCarrier(), "traceparent", trace);
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }
    }

    @Test
    void channelWithTracing_keepsTheTraceOfTheRequest() throws IOException {
        Map<Operation, String> seen = new ConcurrentHashMap<>();
        BranchEndpoint participant = call -> {
            seen.put(call.operation(), String.valueOf(MDC.get("traceId")));
            return CompletableFuture.completedFuture(new BranchReply.Done());
        };
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new Tracer());
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(GrpcParticipants.service(Map.of("stock", participant), Access.open()))
                .build()
                .start();
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "localhost", server.getPort(), InsecureChannelCredentials.create())
                .intercept(new ObservationGrpcClientInterceptor(observations))
                .build();
        MDC.put("traceId", TRACE);
        MDC.put("spanId", "b7ad6b7169203331");
        try {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
                    .withBean(ObservationRegistry.class, () -> observations)
                    .withBean("stock", ManagedChannel.class, () -> channel)
                    .withPropertyValues(
                            "coordkit.tcc.log=" + Servers.shared().h2().createDatabase("traces"),
                            "coordkit.tcc.participants.stock=app:stock",
                            "coordkit.require-server=false")
                    .run(context -> context.getBean(Tcc.class)
                            .begin("traced")
                            .awaitPhase2(Duration.ofMinutes(1))
                            .run(tx -> tx.enlist(raw("stock"), new byte[0])));
        } finally {
            MDC.clear();
            channel.shutdownNow();
            server.shutdownNow();
        }
        assertThat(seen).containsEntry(Operation.TRY, TRACE).containsEntry(Operation.CONFIRM, TRACE);
    }
}
