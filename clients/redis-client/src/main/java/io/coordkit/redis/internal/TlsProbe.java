package io.coordkit.redis.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Finds out whether a server port uses TLS or plain text. If only one of client and server uses TLS, each waits for the
 * other, and the client library reports only a timeout. This class opens a separate connection and sends no user or
 * password.
 */
public final class TlsProbe {
    private static final int LIMIT_MILLIS = (int) Duration.ofSeconds(1).toMillis();
    private static final List<Integer> TLS_RECORDS = List.of(21, 22); // alert and handshake, RFC 8446, section 5.1
    private static final List<Integer> REPLIES = List.of((int) '+', (int) '-');
    private static final byte[] PING = "PING\r\n".getBytes(StandardCharsets.US_ASCII);

    private TlsProbe() {}

    /**
     * Returns empty if a server answers at the URI and uses TLS exactly if the URI says so. Otherwise describes the
     * mistake with TLS, or returns {@link RedisFailure#SILENCE}.
     *
     * @param uri {@code redis://host:port}, or {@code rediss://} for TLS
     */
    public static Optional<String> fault(String uri) {
        URI address = URI.create(uri);
        boolean tls = isTls(address);
        if (speaks(address, tls)) {
            return Optional.empty();
        }
        if (!speaks(address, !tls)) {
            return Optional.of(RedisFailure.SILENCE);
        }
        return Optional.of("port " + address.getPort()
                + (tls
                        ? " does not speak TLS. Use the TLS port, or a URI scheme without TLS, such as redis"
                        : " speaks TLS. Use a URI scheme with TLS, such as rediss"));
    }

    /**
     * Returns a description of the mistake if a server uses TLS but its URI does not, or the reverse. Returns empty if
     * a server answers as its URI says, or if no server answers.
     */
    public static Optional<String> mismatch(List<String> uris) {
        for (String uri : uris) {
            Optional<String> fault = fault(uri);
            if (!fault.equals(Optional.of(RedisFailure.SILENCE))) {
                return fault;
            }
        }
        return Optional.empty();
    }

    private static boolean isTls(URI address) {
        return "rediss".equals(address.getScheme());
    }

    private static boolean speaks(URI address, boolean tls) {
        if (address.getHost() == null) {
            return false;
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.getHost(), address.getPort()), LIMIT_MILLIS);
            socket.setSoTimeout(LIMIT_MILLIS);
            socket.getOutputStream().write(tls ? clientHello() : PING);
            return (tls ? TLS_RECORDS : REPLIES)
                    .contains(socket.getInputStream().read());
        } catch (IOException | GeneralSecurityException closedOrSilent) {
            return false;
        }
    }

    /** The first message that a client sends to begin a TLS connection. */
    private static byte[] clientHello() throws IOException, GeneralSecurityException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        byte[] bytes = new byte[hello.flip().remaining()];
        hello.get(bytes);
        return bytes;
    }
}
