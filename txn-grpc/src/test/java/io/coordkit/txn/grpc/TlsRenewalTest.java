package io.coordkit.txn.grpc;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.internal.tls.TlsFiles;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.TestCertificates;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.Grpc;
import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsRenewalTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private static boolean answers(BranchEndpoint endpoint) {
        TxnOrigin origin =
                new TxnOrigin("orders", "coordinator/1", 1, Instant.now().plus(MAX_WAIT));
        return endpoint.call(
                        new BranchCall("g", "1", "stock", Operation.CONFIRM, 1, origin, Payload.of(new byte[0]), ""))
                .handle((reply, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    @Test
    void anOpenEndpoint_trustsARenewedAuthority_andShowsItsCertificate(@TempDir Path directory) throws Exception {
        try (TestCertificates files = TestCertificates.create()) {
            Server server = Grpc.newServerBuilderForPort(
                            0,
                            TlsServerCredentials.newBuilder()
                                    .keyManager(TlsFiles.keys(files.serverCertificate(), files.serverKey())
                                            .getKeyManagers())
                                    .trustManager(TlsFiles.trust(files.ca()).getTrustManagers())
                                    .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                                    .build())
                    .addService(GrpcParticipants.service(
                            Map.of("stock", call -> CompletableFuture.completedStage(new BranchReply.Done())),
                            Access.open()))
                    .build()
                    .start();
            Path ca = Files.copy(files.strangersCa(), directory.resolve("ca.pem"));
            Settings settings = new Settings(
                    "",
                    Map.of(
                            "ca", ca.toString(),
                            "certificate", files.serverCertificate().toString(),
                            "key", files.serverKey().toString()));
            URI uri = URI.create("grpcs://127.0.0.1:" + server.getPort());
            try (BranchEndpoint endpoint = new GrpcEndpointProvider().open(uri, settings, Duration.ofSeconds(2))) {
                assertThat(answers(endpoint)).isFalse();

                Files.copy(files.ca(), ca, REPLACE_EXISTING);

                Patiently.await("an answer", MAX_WAIT, () -> answers(endpoint));
            } finally {
                server.shutdownNow();
            }
        }
    }
}
