package io.coordkit.txn.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.config.internal.TlsKeys;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.internal.logging.Addresses;
import io.coordkit.internal.tls.TlsFiles;
import io.coordkit.txn.internal.BranchEndpointProvider;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ManagedChannelProvider.ProviderNotFoundException;
import io.grpc.TlsChannelCredentials;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Connects coordinators to remote participants by gRPC. When an endpoint is closed, its channel is closed too. A
 * participant's URI has one of these forms:
 *
 * <ul>
 *   <li>{@code grpc://host:port}, unencrypted
 *   <li>{@code grpcs://host:port}, over TLS
 *   <li>{@code grpc:} or {@code grpcs:} and a target in gRPC's syntax, for example
 *       {@code grpcs:dns:///inventory.example.org:443}
 * </ul>
 *
 * <p>An endpoint sends all calls through one connection, and so to one instance of the service. If the URI ends in
 * {@code ?balance=true}, the endpoint spreads its calls over all addresses of the host, and over the instances behind
 * each address. The calls of one branch stay with one instance while it answers them without a failure. Of gRPC's targets, only {@code dns:}
 * has this parameter.
 *
 * <p>These settings are the same for all endpoints:
 *
 * <ul>
 *   <li>{@code secret}: the shared secret, as for {@link Access#secret}. Without it, the participants' services must
 *       use {@link Access#open}
 *   <li>{@code ca}: for TLS, a PEM file with the certificates to trust instead of the JVM's own
 *   <li>{@code certificate} and {@code key}: for TLS, PEM files with the client's certificate and its key
 * </ul>
 */
class GrpcEndpointProvider implements BranchEndpointProvider, TransportProvider {
    private static final String ENCRYPTED = "grpcs";
    private static final Pattern BALANCE = Pattern.compile("(grpcs?:(?://|dns:)[^?]*)\\?balance=(true|false)");
    private static final Pattern OLDER_KEY = Pattern.compile("BEGIN [A-Z]+ PRIVATE KEY");
    private static final String FORMS = "grpc://host:port, grpcs://host:port for TLS, or either scheme with a target of"
            + " gRPC, such as grpcs:dns:///host:port";

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends GrpcEndpointProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("grpc", ENCRYPTED);
    }

    @Override
    public BranchEndpoint open(URI uri, Settings settings, Duration callTimeout) {
        Access access = access(settings);
        GeneratedCode.load();
        return VersionConflict.explaining(
                () -> GrpcEndpoint.onOwnChannel(channel(uri, settings), access, CallLimit.exactly(callTimeout)));
    }

    static ManagedChannel channel(URI uri, Settings settings) {
        Addresses.check("Participant URI", uri.toString());
        Matcher balance = BALANCE.matcher(uri.toString());
        return balance.matches()
                ? channel(URI.create(balance.group(1)), settings, Boolean.parseBoolean(balance.group(2)))
                : channel(uri, settings, false);
    }

    private static ManagedChannel channel(URI uri, Settings settings, boolean balanced) {
        if (uri.isOpaque() && uri.getRawSchemeSpecificPart().contains(":/")) {
            String target = uri.getSchemeSpecificPart();
            try {
                return build(Grpc.newChannelBuilder(target, credentials(uri, settings)), balanced);
            } catch (IllegalArgumentException | ProviderNotFoundException e) {
                throw new ConfigurationException("gRPC does not support targets that begin with '"
                        + target.substring(0, target.indexOf(':')) + ":'; a participant URI must be " + FORMS);
            }
        }
        if (uri.getRawUserInfo() != null || uri.getRawQuery() != null || uri.getRawFragment() != null) {
            // The message leaves these parts out, because they may contain a secret.
            throw new ConfigurationException("Participant URI must be " + FORMS + ", without user info, query and"
                    + " fragment, apart from ?balance=true. Correct the URI for " + uri.getHost() + ":" + uri.getPort()
                    + ", and put the secret into " + settings.fullKey("secret"));
        }
        boolean bare = uri.getRawPath() == null || uri.getRawPath().isEmpty();
        if (uri.getHost() == null || uri.getPort() < 1 || !bare) {
            throw new ConfigurationException("Participant URI must be " + FORMS);
        }
        return build(
                Grpc.newChannelBuilderForAddress(uri.getHost(), uri.getPort(), credentials(uri, settings)), balanced);
    }

    /** The coordinator never blocks when it handles an answer, so answers need not be passed to another thread. */
    private static ManagedChannel build(ManagedChannelBuilder<?> builder, boolean balanced) {
        builder.directExecutor();
        if (balanced) {
            return BalancedChannel.of(builder);
        }
        try {
            return ClosingAddresses.avoidedBy(builder, System::nanoTime);
        } catch (LinkageError olderGrpc) { // its load balancers have another API
            return builder.build();
        }
    }

    /** Reads the settings for TLS only if the URI needs them. So settings without an effect are reported as unused. */
    private static ChannelCredentials credentials(URI uri, Settings settings) {
        if (!ENCRYPTED.equals(uri.getScheme())) {
            return InsecureChannelCredentials.create();
        }
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
        Optional<File> ca = TccSetting.CA.find(settings).map(File::new);
        Optional<File> certificate = TccSetting.CERTIFICATE.find(settings).map(File::new);
        Optional<File> key = TccSetting.KEY.find(settings).map(File::new);
        if (certificate.isPresent() != key.isPresent()) {
            throw new ConfigurationException(settings.fullKey("certificate") + " and " + settings.fullKey("key")
                    + " need each other: set both or none");
        }
        try {
            if (ca.isPresent()) {
                tls.trustManager(TlsFiles.trust(ca.get().toPath()).getTrustManagers());
            }
            if (certificate.isPresent() && key.isPresent()) {
                addKey(tls, certificate.get(), key.get());
            }
            return tls.build();
        } catch (IOException | GeneralSecurityException e) {
            throw new ConfigurationException(
                    "A file for TLS in " + TlsKeys.filesOfEndpoint(settings) + " cannot be used: " + e, e);
        }
    }

    /** With Bouncy Castle, gRPC itself reads further forms of keys. It reads them only once. */
    private static void addKey(TlsChannelCredentials.Builder tls, File certificate, File key)
            throws IOException, GeneralSecurityException {
        if (key.isFile()
                && OLDER_KEY.matcher(Files.readString(key.toPath(), ISO_8859_1)).find()) {
            tls.keyManager(certificate, key);
        } else {
            tls.keyManager(TlsFiles.keys(certificate.toPath(), key.toPath()).getKeyManagers());
        }
    }

    static Access access(Settings settings) {
        try {
            return TccSetting.SECRET.find(settings).map(Access::secret).orElseGet(Access::open);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(settings.fullKey(String.valueOf(e.getMessage())), e);
        }
    }

    @Override
    public Optional<BranchEndpoint> using(Object client, Settings settings, Duration callTimeout) {
        return client instanceof Channel channel
                ? Optional.of(GrpcParticipants.endpoint(channel, access(settings), callTimeout))
                : Optional.empty();
    }

    @Override
    public InquiryEndpoint inquiries(URI uri, Settings settings) {
        Access access = access(settings);
        GeneratedCode.load();
        ManagedChannel channel = VersionConflict.explaining(() -> channel(uri, settings));
        InquiryEndpoint log = GrpcInquiries.endpoint(channel, access);
        return new InquiryEndpoint() {
            @Override
            public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
                return log.ask(inquiry);
            }

            @Override
            public void close() {
                channel.shutdownNow();
            }
        };
    }

    @Override
    public Optional<Server> listen(Listening listening, Served served) throws IOException {
        return listening.access() instanceof Access access
                ? Optional.of(ListeningServer.start(listening, access, served))
                : Optional.empty();
    }
}
