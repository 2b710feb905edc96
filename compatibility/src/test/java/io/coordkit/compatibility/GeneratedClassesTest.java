package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Payload;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.grpc.v1.ParticipantGrpc;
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
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An application may have generated Java from the proto file of release 2. Those classes have the same names
 * as the ones in {@code txn-grpc}, and come first on the class path.
 */
@Tag("compatibility")
class GeneratedClassesTest {
    @Test
    void classesFromTheReleasedProtoFile_workWithTheCurrentModule() throws Exception {
        var jar = Released.jars(Released.SECOND).stream()
                .filter(file -> file.endsWith("txn-grpc.jar"))
                .findFirst()
                .orElseThrow();
        try (JarFile released = new JarFile(jar.toFile())) {
            ClassLoader loader = new WithReleasedMessages(released);
            assertThat(loader.loadClass(ParticipantGrpc.class.getName()).getDeclaredMethods())
                    .noneMatch(method -> method.getName().contains("TryForResult"));

            Callable<?> application = (Callable<?>) loader.loadClass(Application.class.getName())
                    .getConstructor()
                    .newInstance();

            assertThat(application.call()).isEqualTo(new BranchReply.Done());
        }
    }

    /** Serves a participant and a log, and calls both. */
    public static final class Application implements Callable<BranchReply> {
        @Override
        public BranchReply call() throws IOException {
            TxnOrigin origin = new TxnOrigin("orders", "today", 1, Instant.EPOCH);
            BranchCall call =
                    new BranchCall("order-1", "1", "stock", Operation.TRY, 1, origin, Payload.of(new byte[0]), "");

            Server server = ShopCommands.serve(any -> CompletableFuture.completedStage(new BranchReply.Done()));
            try (BranchEndpoint client = ShopCommands.connect(server.getPort())) {
                BranchReply reply = client.call(call).toCompletableFuture().join();
                inquire(new Inquiry("order-1", "1", origin).about("stock", ""));
                return reply;
            } finally {
                server.shutdownNow();
            }
        }

        private static void inquire(Inquiry inquiry) throws IOException {
            InquiryEndpoint log =
                    asked -> CompletableFuture.completedStage(new InquiryReply.Cancel(1, asked.participant()));
            Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                    .addService(GrpcInquiries.service(Map.of("orders", log), Access.open()))
                    .build()
                    .start();
            ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                            "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
                    .build();
            try {
                assertThat(GrpcInquiries.endpoint(channel, Access.open()).ask(inquiry))
                        .succeedsWithin(ShopCommands.MAX_WAIT)
                        .isEqualTo(new InquiryReply.Cancel(1, "stock"));
            } finally {
                channel.shutdownNow();
                server.shutdownNow();
            }
        }
    }

    /** Loads {@code txn-grpc} and the tests once more, with the generated classes of the release. */
    private static final class WithReleasedMessages extends ClassLoader {
        private final JarFile released;

        WithReleasedMessages(JarFile released) {
            super(GeneratedClassesTest.class.getClassLoader());
            this.released = released;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(GrpcParticipants.class.getPackageName())
                    && !name.startsWith(getClass().getPackageName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            String file = name.replace('.', '/') + ".class";
            ZipEntry generated =
                    name.startsWith(ParticipantGrpc.class.getPackageName()) ? released.getEntry(file) : null;
            try (InputStream input =
                    generated == null ? getResourceAsStream(file) : released.getInputStream(generated)) {
                byte[] bytes = Objects.requireNonNull(input, name).readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
