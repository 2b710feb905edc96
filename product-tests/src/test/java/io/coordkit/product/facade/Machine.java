package io.coordkit.product.facade;

import static java.util.stream.Collectors.joining;

import io.coordkit.product.facade.BankProcess.Command;
import io.coordkit.product.facade.Event.Action;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.server.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A running {@link BankProcess} as the test sees it, with its own network to each store. */
final class Machine implements AutoCloseable {
    final String name;
    final List<TcpProxy> network = new ArrayList<>();
    final ChildJvm process;
    final Journal journal;
    private final Path log;

    /** @param urls those of the databases north and south */
    Machine(String name, Path folder, Mode mode, Stores stores, List<String> urls, long seed) {
        this.name = name;
        this.journal = new Journal(folder, name);
        this.log = folder.resolve(name + ".log");
        String lockUri = stores.locks.ports().stream()
                .map(this::proxyTo)
                .collect(joining(",", stores.stack.lockScheme + "://", ""));
        List<String> arguments =
                new ArrayList<>(List.of(mode.name(), folder.toString(), name, Long.toString(seed), lockUri));
        for (String url : urls) {
            URI uri = URI.create(url.substring("jdbc:".length()));
            arguments.add(mode.adapt(url.replace(uri.getAuthority(), proxyTo(uri.getPort()))));
        }
        arguments.add(stores.stack.name());
        this.process = ChildJvm.start(BankProcess.class, log, arguments.toArray(String[]::new));
    }

    private String proxyTo(int port) {
        TcpProxy proxy = TcpProxy.to(port);
        network.add(proxy);
        return proxy.address();
    }

    /** As if south were in another region. Its commits then arrive there later than another process's reads. */
    void moveAwayFromSouth() {
        network.get(network.size() - 1).delayRequests(Duration.ofMillis(30));
    }

    /** The way to the database with the transaction log. */
    TcpProxy toNorth() {
        return network.get(network.size() - 2);
    }

    void tell(Command command) {
        process.tell(command.name());
    }

    /** Sends this process two thirds of the transfers whose customers still wait for the other one. */
    void takeCustomersOf(Machine other) {
        for (History history : History.of(other.journal.read())) {
            if (history.told() == History.Told.UNKNOWN && history.transfer().number() % 3 != 0) {
                process.tell(Command.RESEND + " " + history.transfer().text());
            }
        }
    }

    List<Event> eventsSince(Instant time) {
        return journal.read().stream()
                .filter(event -> event.time().isAfter(time))
                .toList();
    }

    /** Whether it has committed new transfers since then, of each kind and on each account. So no lock is stuck. */
    boolean hasWorkedSince(Instant time) {
        List<Transfer> done = History.of(eventsSince(time)).stream()
                .filter(history -> history.count(Action.ORDERED) > 0 && history.count(Action.COMMITTED) > 0)
                .map(History::transfer)
                .toList();
        long kinds = done.stream().map(Transfer::kind).distinct().count();
        long accounts = done.stream()
                .flatMap(transfer -> transfer.accounts().stream())
                .distinct()
                .count();
        return kinds == Transfer.Kind.values().length && accounts == Books.NORTH.size() + Books.SOUTH.size();
    }

    boolean hasStopped() {
        try {
            return Files.readString(log).contains(BankProcess.STOPPED);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.kill9();
        network.forEach(TcpProxy::close);
    }
}
