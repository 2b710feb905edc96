package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy between clients and a server, which simulates failures of the network. It can hold back data in both
 * directions, and it can lose or delay the server's replies.
 *
 * <p>When {@link #mend} ends a failure, data that was held back is delivered, as if the network had repeated lost
 * packets. Lost replies are never delivered, so {@link #mend} ends their connections.
 *
 * <p>Thread-safe. The proxy has three daemon threads for each connection, and ends in {@link #close()}.
 */
public final class TcpProxy implements AutoCloseable {
    private static final int BUFFER = 16 * 1024;

    private final ServerSocket listener;
    private volatile InetSocketAddress target;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final Object change = new Object();
    private boolean requestsHeld;
    private boolean repliesHeld;
    private boolean repliesLost;
    private volatile long requestDelayNanos;
    private volatile long replyDelayNanos;
    private volatile @Nullable Supplier<Predicate<String>> losesReply;
    private final AtomicLong requested = new AtomicLong();

    private TcpProxy(ServerSocket listener, InetSocketAddress target) {
        this.listener = listener;
        this.target = target;
    }

    /** Creates a proxy to the given port of this machine. The server may start later. */
    public static TcpProxy to(int port) {
        return to(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /** Creates a proxy to the given address. */
    static TcpProxy to(InetSocketAddress target) {
        try {
            TcpProxy proxy =
                    new TcpProxy(new ServerSocket(FreePort.find(), 50, InetAddress.getLoopbackAddress()), target);
            start("accept", proxy::acceptAll);
            return proxy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The address to which clients connect, for example {@code 127.0.0.1:12345}. */
    public String address() {
        return "127.0.0.1:" + port();
    }

    /** The number of bytes that clients have sent. */
    public long requestedBytes() {
        return requested.get();
    }

    /** The port to which clients connect. */
    int port() {
        return listener.getLocalPort();
    }

    /** From now on, holds back all data in both directions. New connections are accepted but get no answer. */
    public void cut() {
        become(true, true, false);
    }

    /** From now on, holds back requests. Replies still reach the client. */
    public void cutRequests() {
        become(true, false, false);
    }

    /** From now on, loses replies. Requests still reach the server. */
    public void dropReplies() {
        become(false, false, true);
    }

    /**
     * From now on, ends a connection in place of the reply to certain requests, which the server has executed.
     *
     * @param ofConnection gives each connection its own test. When the server begins to reply, the test gets the start
     *     of what the client has sent since the last reply, with one character for each byte
     */
    public void dropRepliesTo(Supplier<Predicate<String>> ofConnection) {
        losesReply = ofConnection;
    }

    /**
     * Loses all further data of the connections that are open now, as a firewall does that has forgotten them. New
     * connections work. {@link #mend} does not end this failure.
     */
    public void forgetConnections() {
        links.forEach(link -> link.forgotten = true);
    }

    /** Leads new connections to another port of this machine. Open connections stay where they are. */
    void redirect(int port) {
        target = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Ends the connections to this port, and those that have no target yet. */
    void endConnectionsTo(int port) {
        links.stream()
                .filter(link -> !link.server.isConnected() || link.server.getPort() == port)
                .forEach(Link::end);
    }

    /** Whether a reply was lost on a connection that is still open. */
    boolean hasLostReplies() {
        return links.stream().anyMatch(link -> link.lostBytes);
    }

    /** From now on, delays the server's replies by the given time. Their order does not change. */
    public void delayReplies(Duration delay) {
        replyDelayNanos = delay.toNanos();
    }

    /** From now on, waits for the given time before it passes on each part of a request that it has read. */
    public void delayRequests(Duration delay) {
        requestDelayNanos = delay.toNanos();
    }

    /** Ends all simulated failures. Only the delays stay. */
    public void mend() {
        losesReply = null;
        become(false, false, false);
        links.stream().filter(link -> link.lostBytes).forEach(Link::end);
    }

    private void become(boolean holdRequests, boolean holdReplies, boolean loseReplies) {
        synchronized (change) {
            requestsHeld = holdRequests;
            repliesHeld = holdReplies;
            repliesLost = loseReplies;
            change.notifyAll();
        }
    }

    /** Blocks the calling thread while requests are held back. */
    private void passRequest() throws InterruptedException {
        synchronized (change) {
            while (requestsHeld) {
                change.wait();
            }
        }
    }

    /** Blocks the calling thread while replies are held back. Returns false if replies are lost. */
    private boolean passReply(Link link) throws InterruptedException {
        synchronized (change) {
            while (repliesHeld) {
                change.wait();
            }
            if (repliesLost) {
                link.lostBytes = true;
            }
            return !repliesLost;
        }
    }

    private void acceptAll() {
        while (!listener.isClosed()) {
            try {
                Link link = new Link(listener.accept());
                links.add(link);
                if (listener.isClosed()) {
                    link.end(); // close() may have missed this connection
                } else {
                    start("requests", link::open);
                }
            } catch (IOException closed) {
                return;
            }
        }
    }

    /** A sleep would round up to a millisecond. That would delay pipelined replies more than single ones. */
    private static void waitUntil(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private static void start(String what, Runnable task) {
        Thread thread = new Thread(task, "coordkit-proxy-" + what);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            become(false, false, false);
            links.forEach(Link::end);
        }
    }

    /**
     * Data from the server, and when to deliver it to the client, by {@link System#nanoTime}. A reply without data
     * marks the end of the connection.
     */
    private record Reply(ByteBuffer bytes, long due) {}

    /** The connection of one client to the server. */
    private final class Link {
        private final Socket client;
        private final Socket server = new Socket();
        private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
        private volatile boolean lostBytes;
        private volatile boolean forgotten;
        private final AtomicReference<String> unanswered = new AtomicReference<>("");

        /** Only for the thread that reads the replies. */
        private final Map<Supplier<Predicate<String>>, Predicate<String>> tests = new HashMap<>();

        Link(Socket client) {
            this.client = client;
        }

        void open() {
            try {
                passRequest();
                server.connect(target);
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                start("answers", this::readReplies);
                start("replies", this::writeReplies);
                byte[] buffer = new byte[BUFFER];
                InputStream in = client.getInputStream();
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    requested.addAndGet(count);
                    waitUntil(System.nanoTime() + requestDelayNanos);
                    passRequest();
                    if (!forgotten) {
                        noteRequest(buffer, count);
                        server.getOutputStream().write(buffer, 0, count);
                    }
                }
                passRequest(); // a cut also holds back the end of the connection
            } catch (IOException | InterruptedException gone) {
                // The other direction ends too.
            } finally {
                end();
            }
        }

        private void noteRequest(byte[] bytes, int count) {
            if (losesReply != null) {
                String part = new String(bytes, 0, count, StandardCharsets.ISO_8859_1);
                unanswered.updateAndGet(start -> start.length() < BUFFER ? start + part : start);
            }
        }

        private boolean losesThisReply() {
            String request = unanswered.getAndSet("");
            Supplier<Predicate<String>> chosen = losesReply;
            return chosen != null
                    && !request.isEmpty()
                    && tests.computeIfAbsent(chosen, Supplier::get).test(request);
        }

        private void readReplies() {
            byte[] buffer = new byte[BUFFER];
            try {
                InputStream in = server.getInputStream();
                for (int count = in.read(buffer); count >= 0 && !losesThisReply(); count = in.read(buffer)) {
                    replies.add(reply(Arrays.copyOf(buffer, count)));
                }
            } catch (IOException gone) {
                // The empty reply below ends the connection to the client.
            }
            replies.add(reply(new byte[0]));
        }

        private Reply reply(byte[] bytes) {
            return new Reply(ByteBuffer.wrap(bytes), System.nanoTime() + replyDelayNanos);
        }

        private void writeReplies() {
            try {
                for (Reply reply = replies.take(); reply.bytes().hasRemaining(); reply = replies.take()) {
                    waitUntil(reply.due());
                    if (passReply(this) && !forgotten) {
                        client.getOutputStream().write(reply.bytes().array());
                    }
                }
                passReply(this);
            } catch (IOException | InterruptedException gone) {
                // The other direction ends too.
            } finally {
                end();
            }
        }

        void end() {
            links.remove(this);
            try (client;
                    server) {
                return;
            } catch (IOException alreadyGone) {
                return;
            }
        }
    }
}
