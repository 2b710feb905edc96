package io.coordkit.testkit.lock.fault;

import io.coordkit.testkit.lock.fault.HistoryEvent.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A resource on loopback that a lock guards. Worker processes acquire the lock, enter the resource and write to it. The
 * resource records these events as a history. It handles one event at a time, so the order of the history does not
 * depend on clocks.
 *
 * <p>The resource has a fence like {@code SqlFence}: it rejects a holder that is older than the newest holder it has
 * seen. Thread-safe. It has a daemon thread for each worker.
 */
final class GuardedResource implements AutoCloseable {
    /** What the resource tells a worker that holds the lock to do. */
    enum Order {
        /** Finish the writes, and release the lock. */
        GO,
        /** Keep the lock, and write without checking whether it is still held. */
        STAY,
        /** Keep the lock, and write as long as the lock client reports it as held. */
        WATCH
    }

    private final ServerSocket listener;
    private final boolean fenced;
    private final List<HistoryEvent> events = new ArrayList<>();
    private final Set<Socket> workers = new HashSet<>();
    private HistoryEvent newest = new HistoryEvent(Kind.ENTER, 0, 0, 0, 1, true, true, 0);
    private Order order = Order.GO;
    private OptionalInt kept = OptionalInt.empty();
    private long holds;
    private int era;

    /**
     * Creates a resource with an empty history.
     *
     * @param fenced whether the resource rejects outdated holders; if false, it accepts every write
     */
    GuardedResource(boolean fenced) {
        this.fenced = fenced;
        try {
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        daemon(this::serveAll);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The events so far. */
    synchronized ResourceHistory history() {
        return new ResourceHistory(events);
    }

    /**
     * Raises the era of the fence, as an operator does after the lock store was replaced. All later holders then count
     * as newer than the earlier ones, whatever their tokens are.
     */
    synchronized void raiseEra() {
        era++;
    }

    /** Gives the order to the next worker that enters the resource. The order applies until {@link #letGo}. */
    synchronized void keepNext(Order given) {
        order = given;
        kept = OptionalInt.empty();
    }

    /** The number of the worker that got the order from {@link #keepNext}; empty until a worker has entered. */
    synchronized OptionalInt kept() {
        return kept;
    }

    /** Lets every worker release the lock after its writes. */
    synchronized void letGo() {
        order = Order.GO;
    }

    private void serveAll() {
        while (!listener.isClosed()) {
            try {
                Socket worker = listener.accept();
                synchronized (this) {
                    workers.add(worker);
                }
                daemon(() -> serve(worker));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(Socket worker) {
        try (worker) {
            worker.setTcpNoDelay(true);
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(worker.getInputStream(), StandardCharsets.US_ASCII));
            OutputStream out = worker.getOutputStream();
            Visit visit = new Visit();
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                out.write((visit.handle(line) + "\n").getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException gone) {
            // The worker was killed.
        } finally {
            synchronized (this) {
                workers.remove(worker);
            }
        }
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "coordkit-guarded-resource");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        try {
            listener.close();
            synchronized (this) {
                for (Socket worker : workers) {
                    worker.close();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The connection of one worker, and the number of its current hold. */
    private final class Visit {
        private int requestedInEra;
        private long hold;

        /**
         * Handles one event, which a worker sends as a line {@code KIND worker token checked}. The answer says whether
         * the event is accepted, and which {@link Order} the worker gets.
         */
        String handle(String line) {
            String[] words = line.split(" ", -1);
            Kind kind = Kind.valueOf(words[0]);
            synchronized (GuardedResource.this) {
                HistoryEvent event = judge(
                        kind, Integer.parseInt(words[1]), Long.parseLong(words[2]), Boolean.parseBoolean(words[3]));
                events.add(event);
                return event.accepted() + " " + orderFor(event);
            }
        }

        private HistoryEvent judge(Kind kind, int worker, long token, boolean checked) {
            if (kind == Kind.REQUEST) {
                requestedInEra = era;
                hold = 0;
            } else if (kind == Kind.ENTER) {
                hold = ++holds;
            }
            HistoryEvent event =
                    new HistoryEvent(kind, worker, hold, requestedInEra, token, checked, true, System.nanoTime());
            if (kind == Kind.ENTER || kind == Kind.WRITE) {
                if (event.isOlderThan(newest) && token != 0 && fenced) {
                    return new HistoryEvent(kind, worker, hold, requestedInEra, token, checked, false, event.at());
                }
                newest = event.isOlderThan(newest) ? newest : event;
            }
            return event;
        }

        private Order orderFor(HistoryEvent event) {
            if (order != Order.GO && kept.isEmpty() && event.kind() == Kind.ENTER && event.accepted()) {
                kept = OptionalInt.of(event.worker());
            }
            return kept.isPresent() && kept.getAsInt() == event.worker() ? order : Order.GO;
        }
    }
}
