package io.coordkit.txn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.testkit.TooLate;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A connection is lost without notice. Only the missing answers show it. */
@Tag("slow")
@Tag("extended")
class LostConnectionTest {
    private static final TxnOrigin ORIGIN =
            new TxnOrigin("orders", "order/7", 3, Instant.ofEpochMilli(1_800_000_000_000L));

    private static <T> T answer(CompletionStage<T> reply) throws Exception {
        return reply.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    /** The answer to a call on a connection that works. The call has a timeout of a few seconds. */
    private static <T> T answerInTime(CompletionStage<T> reply) throws Exception {
        try {
            return answer(reply);
        } catch (ExecutionException e) {
            if (String.valueOf(e.getMessage()).contains("DEADLINE_EXCEEDED")) {
                throw new TooLate("Not in time: an answer", e);
            }
            throw e;
        }
    }

    private static CompletionStage<BranchReply> call(BranchEndpoint endpoint, Operation operation) {
        return endpoint.call(
                new BranchCall("Order-1", "2", "stock", operation, 1, ORIGIN, Payload.of(new byte[0]), ""));
    }

    @Test
    void callsToAParticipant_useANewConnection_afterOneThatWasNotAnswered() throws Exception {
        BranchEndpoint stock = call -> CompletableFuture.completedStage(new BranchReply.Done());
        try (Loopback server = new Loopback(GrpcParticipants.service(Map.of("stock", stock), Access.open()));
                ForgetfulLink link = new ForgetfulLink(server.port());
                BranchEndpoint endpoint = new GrpcEndpointProvider()
                        .open(URI.create("grpc://127.0.0.1:" + link.port()), Settings.NONE, Duration.ofSeconds(5))) {
            assertThat(answerInTime(call(endpoint, Operation.TRY))).isEqualTo(new BranchReply.Done());
            link.forget();
            CompletionStage<BranchReply> lost = call(endpoint, Operation.CONFIRM);
            assertThatThrownBy(() -> answer(lost)).hasMessageContaining("DEADLINE_EXCEEDED");
            assertThat(answerInTime(call(endpoint, Operation.CONFIRM))).isEqualTo(new BranchReply.Done());
        }
    }

    /** As coordinators cancel a try at its transaction's deadline. */
    @Test
    void callsToAParticipant_useANewConnection_afterOneThatWasGivenUp() throws Exception {
        BranchEndpoint stock = call -> CompletableFuture.completedStage(new BranchReply.Done());
        try (Loopback server = new Loopback(GrpcParticipants.service(Map.of("stock", stock), Access.open()));
                ForgetfulLink link = new ForgetfulLink(server.port());
                BranchEndpoint endpoint = new GrpcEndpointProvider()
                        .open(URI.create("grpc://127.0.0.1:" + link.port()), Settings.NONE, Duration.ofMinutes(1))) {
            assertThat(answerInTime(call(endpoint, Operation.TRY))).isEqualTo(new BranchReply.Done());
            link.forget();
            CompletableFuture<BranchReply> lost = call(endpoint, Operation.TRY).toCompletableFuture();
            assertThatThrownBy(() -> lost.get(5, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
            lost.cancel(false);
            assertThat(answerInTime(call(endpoint, Operation.TRY))).isEqualTo(new BranchReply.Done());
        }
    }

    @Test
    void inquiries_useANewConnection_afterOneThatWasNotAnswered() throws Exception {
        InquiryEndpoint home = inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided());
        try (Loopback server = new Loopback(GrpcInquiries.service(Map.of("orders", home), Access.open()));
                ForgetfulLink link = new ForgetfulLink(server.port())) {
            ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                            "127.0.0.1", link.port(), InsecureChannelCredentials.create())
                    .build();
            try {
                InquiryEndpoint endpoint = GrpcInquiries.endpoint(channel, Access.open());
                Inquiry inquiry = new Inquiry("Order-1", "2", ORIGIN);
                assertThat(answerInTime(endpoint.ask(inquiry))).isEqualTo(new InquiryReply.Undecided());
                link.forget();
                CompletionStage<InquiryReply> lost = endpoint.ask(inquiry);
                assertThatThrownBy(() -> answer(lost)).hasMessageContaining("DEADLINE_EXCEEDED");
                assertThat(answerInTime(endpoint.ask(inquiry))).isEqualTo(new InquiryReply.Undecided());
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
