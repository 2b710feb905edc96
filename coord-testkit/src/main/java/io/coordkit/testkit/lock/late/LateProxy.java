package io.coordkit.testkit.lock.late;

import io.coordkit.testkit.server.FreePort;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A TCP proxy that applies the faults of a {@link FaultyRoute} to single requests. It keeps the order of the bytes
 * within a connection. So a delay also holds back what follows, and a loss ends the connection. Thread-safe.
 */
final class LateProxy implements AutoCloseable {
    private final ServerSocket listener;
    private final int target;
    private final FaultyRoute route;
    private final MessageFraming framing;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "coordkit-late-proxy");
        thread.setDaemon(true);
        return thread;
    });

    private interface Transfer {
        void run() throws IOException;
    }

    private LateProxy(ServerSocket listener, int target, FaultyRoute route, MessageFraming framing) {
        this.listener = listener;
        this.target = target;
        this.route = route;
        this.framing = framing;
    }

    /** Starts a proxy to the given port of this machine. */
    static LateProxy to(int port, FaultyRoute route, MessageFraming framing) {
        try {
            ServerSocket listener = new ServerSocket(FreePort.find(), 200, InetAddress.getLoopbackAddress());
            LateProxy proxy = new LateProxy(listener, port, route, framing);
            var _ = proxy.start(proxy::acceptAll);
            return proxy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void acceptAll() throws IOException {
        while (true) {
            Socket client = register(listener.accept());
            var _ = start(() -> new Link(client, connect()).run(), client);
        }
    }

    private Socket connect() throws IOException {
        return register(new Socket(InetAddress.getLoopbackAddress(), target));
    }

    private Socket register(Socket socket) throws IOException {
        sockets.add(socket);
        if (listener.isClosed()) {
            end(socket); // close() may have missed this socket
        }
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** Runs a transfer on another thread, and then closes the given sockets. */
    private CompletableFuture<Void> start(Transfer transfer, Socket... used) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        transfer.run();
                    } catch (IOException cut) {
                        // A cut is the usual end of a connection here.
                    } finally {
                        end(used);
                    }
                },
                threads);
    }

    private void end(Closeable... all) {
        for (Closeable each : all) {
            try {
                each.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        sockets.removeIf(Socket::isClosed);
    }

    /** Sends a copy of a request through a new connection, and waits until the server has answered. */
    private void repeat(byte[] request) throws IOException {
        try (Socket server = connect()) {
            server.getOutputStream().write(request);
            server.shutdownOutput();
            server.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    @Override
    public void close() {
        end(listener);
        end(sockets.toArray(Socket[]::new));
        threads.shutdown();
    }

    /** One connection of the client to the server. */
    private final class Link {
        private final Socket client;
        private final Socket server;
        private volatile CompletableFuture<Void> answersDue = CompletableFuture.completedFuture(null);

        Link(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }

        void run() throws IOException {
            CompletableFuture<Void> answered = start(this::forwardAnswers, client, server);
            InputStream in = new BufferedInputStream(client.getInputStream());
            boolean endsLater = false;
            try {
                for (byte[] bytes = framing.next(in); bytes.length > 0; bytes = framing.next(in)) {
                    FaultyRoute.Request request = route.enter(bytes);
                    if (request.fault() == MessageFault.REORDER) {
                        endsLater = true;
                        sendLast(request, bytes, answered);
                        return;
                    }
                    if (!forward(request, bytes)) {
                        return;
                    }
                }
            } finally {
                if (!endsLater) {
                    server.shutdownOutput();
                }
            }
        }

        /** The server does not learn of the cut before it has received the request. */
        private void sendLast(FaultyRoute.Request request, byte[] bytes, CompletableFuture<Void> answered) {
            route.sendLate(
                    request,
                    () -> start(() -> {
                                server.getOutputStream().write(bytes);
                                server.shutdownOutput();
                            })
                            .thenCompose(sent -> answered));
        }

        /** Returns false if the connection is cut. */
        private boolean forward(FaultyRoute.Request request, byte[] bytes) throws IOException {
            switch (request.fault()) {
                case DROP_REQUEST -> {
                    return false;
                }
                case DROP_ANSWER -> end(client);
                case DELAY_REQUEST -> route.delay().join();
                case DELAY_ANSWER -> answersDue = route.delay();
                default -> {}
            }
            server.getOutputStream().write(bytes);
            var _ = route.overtake(request);
            if (request.fault() == MessageFault.REPEAT) {
                route.sendLate(request, () -> start(() -> repeat(bytes)));
            }
            return request.fault() != MessageFault.DROP_ANSWER;
        }

        private void forwardAnswers() throws IOException {
            InputStream in = new BufferedInputStream(server.getInputStream());
            for (byte[] bytes = MessageFraming.BYTES.next(in);
                    bytes.length > 0;
                    bytes = MessageFraming.BYTES.next(in)) {
                answersDue.join();
                try {
                    client.getOutputStream().write(bytes);
                } catch (IOException cut) {
                    // The server's connection stays open, because a late request may still use it.
                    in.transferTo(OutputStream.nullOutputStream());
                }
            }
        }
    }
}
