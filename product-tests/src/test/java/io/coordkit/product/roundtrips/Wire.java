package io.coordkit.product.roundtrips;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A proxy that records the requests to a server on this machine. A request is all that a client sends between two answers
 * on one connection. In HTTP/2, it is one stream. Thread-safe.
 */
final class Wire implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile("(?<=//)[^/:]+:(\\d+)");
    private static final String HTTP_2 = "PRI * HTTP/2.0";
    private static final int HTTP_2_PREFACE = 24;
    private static final int HTTP_2_HEADERS = 1;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<Link> links = new ConcurrentLinkedQueue<>();
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final boolean isPoolManual;

    /** @param text what is readable of it */
    record Request(int connection, String text) {}

    private interface Task {
        void run() throws IOException;
    }

    Wire(String server) throws IOException {
        this(server, true);
    }

    /** @param autoCommit that of the pool's idle connections */
    Wire(String server, boolean autoCommit) throws IOException {
        isPoolManual = !autoCommit;
        int port = Integer.parseInt(
                PORT.matcher(server).results().findFirst().orElseThrow().group(1));
        start(() -> {
            while (true) {
                Link link = new Link(listener.accept(), new Socket(InetAddress.getLoopbackAddress(), port));
                links.add(link);
                start(link::passRequests);
                start(link::passAnswers);
            }
        });
    }

    /** Returns a URI of the server with the address of this proxy. */
    String uriOf(String server) {
        return PORT.matcher(server).replaceFirst("127.0.0.1:" + listener.getLocalPort());
    }

    /** Returns the requests since the last call. */
    List<Request> drain() {
        return Stream.generate(requests::poll).takeWhile(Objects::nonNull).toList();
    }

    /** Whether all requests are answered, and auto-commit is as the pool sets it. That may happen after a call has returned. */
    boolean isSettled() {
        return links.stream()
                .allMatch(link -> link.client.isClosed() || (link.isAnswered && link.isManual == isPoolManual));
    }

    private static void start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // The connection or the proxy has ended.
                    }
                },
                "wire");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Link link : links) {
            link.client.close();
        }
    }

    private final class Link {
        private final int number = links.size();
        private final Socket client;
        private final Socket server;
        private volatile boolean isAnswered = true;
        private volatile boolean isManual;

        Link(Socket client, Socket server) throws IOException {
            this.client = client;
            this.server = server;
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
        }

        void passRequests() throws IOException {
            try (client;
                    server) {
                InputStream in = new BufferedInputStream(client.getInputStream());
                in.mark(HTTP_2_PREFACE);
                boolean isHttp2 = in.read() == HTTP_2.charAt(0) && in.read() == HTTP_2.charAt(1);
                in.reset();
                if (isHttp2) {
                    passFrames(new DataInputStream(in));
                } else {
                    passTurns(in);
                }
            }
        }

        private void passTurns(InputStream in) throws IOException {
            byte[] buffer = new byte[65_536];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                String text = new String(buffer, 0, count, ISO_8859_1).replaceAll("[^ -~]+", " ");
                if (isAnswered) {
                    isAnswered = false;
                    requests.add(new Request(number, text));
                }
                if (text.contains("SET autocommit=")) {
                    isManual = text.contains("SET autocommit=0");
                }
                server.getOutputStream().write(buffer, 0, count);
            }
        }

        private void passFrames(DataInputStream in) throws IOException {
            server.getOutputStream().write(in.readNBytes(HTTP_2_PREFACE));
            byte[] head = new byte[9];
            while (true) {
                in.readFully(head);
                int lengthAndType = ByteBuffer.wrap(head).getInt();
                if ((lengthAndType & 0xff) == HTTP_2_HEADERS) {
                    requests.add(new Request(number, "a call"));
                }
                server.getOutputStream().write(head);
                server.getOutputStream().write(in.readNBytes(lengthAndType >>> Byte.SIZE));
            }
        }

        void passAnswers() throws IOException {
            try (client;
                    server) {
                byte[] buffer = new byte[65_536];
                InputStream in = server.getInputStream();
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    isAnswered = true;
                    client.getOutputStream().write(buffer, 0, count);
                }
            }
        }
    }
}
