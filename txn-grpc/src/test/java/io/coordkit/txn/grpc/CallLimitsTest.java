package io.coordkit.txn.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.admission.CallLimit;
import io.coordkit.outbox.Message;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The default limit of an endpoint follows its caller. A limit that the user has given to the endpoint stays. */
class CallLimitsTest {
    private final List<Long> minutes = new CopyOnWriteArrayList<>();

    private final ClientInterceptor deadlines = new ClientInterceptor() {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            minutes.add(Objects.requireNonNull(options.getDeadline()).timeRemaining(TimeUnit.MINUTES));
            return next.newCall(method, options);
        }
    };

    @Test
    void aCallerThatWaitsLonger_extendsOnlyTheDefault() throws Exception {
        Message message = Message.of("m1", "mail", null, new byte[0]);
        TxnOrigin origin = new TxnOrigin("orders", "shop", 1, Instant.now());
        BranchCall call = new BranchCall("g", "1", "stock", Operation.CONFIRM, 1, origin, Payload.of(new byte[0]), "");
        try (Loopback server = new Loopback(GrpcMessages.service(Map.of("mail", any -> {}), Access.open()))) {
            Channel channel = ClientInterceptors.intercept(server.channel(), deadlines);
            CallLimit.announce(Duration.ofSeconds(239), () -> {
                GrpcParticipants.endpoint(channel, Access.open()).call(call);
                GrpcSagas.endpoint(channel, Access.open()).forget("stock", List.of("run"));
                GrpcMessages.destination(channel, Access.open()).deliver(message);
                GrpcMessages.destination(channel, Access.open(), Duration.ofSeconds(119))
                        .deliver(message);
                return true;
            });
            GrpcParticipants.endpoint(channel, Access.open()).call(call);
        }

        assertThat(minutes).containsExactly(3L, 3L, 3L, 1L, 0L);
    }
}
