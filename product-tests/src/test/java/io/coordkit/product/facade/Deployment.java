package io.coordkit.product.facade;

import io.coordkit.product.facade.BankProcess.Command;
import io.coordkit.product.facade.Finding.Check;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jdbi.v3.core.JdbiException;

/** Three processes of the bank on new databases. They work from the start until {@link #finish}. */
final class Deployment implements AutoCloseable {
    private static final int PROCESSES = 3;
    private static final Duration POLL = Duration.ofMillis(200);

    final Stores stores;
    final Random random;
    /** The name of the database on each of the two servers. */
    final String database;
    /** Those of north and south. */
    final List<String> urls;

    final List<Machine> machines = new ArrayList<>();
    /** For each wait. It is five times the longest nominal one: 30 s until a restarted Redlock server votes. */
    Duration limit = Duration.ofSeconds(150);

    private final Mode mode;
    private final Path folder;
    private final List<Journal> journals = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();
    private final List<Stage.Incident> incidents = new ArrayList<>();

    Deployment(Stores stores, Mode mode, Path folder, Random random) {
        this.stores = stores;
        this.mode = mode;
        this.folder = folder;
        this.random = random;
        this.database = mode.name().toLowerCase(Locale.ROOT);
        this.urls = List.of(stores.north.createDatabase(database), stores.south.createDatabase(database));
        Books.create(urls.get(0), Books.NORTH);
        Books.create(urls.get(1), Books.SOUTH);
        for (int i = 0; i < PROCESSES; i++) {
            startMachine();
        }
    }

    void startMachine() {
        String name = database + "-" + (journals.size() + 1);
        Machine machine = new Machine(name, folder, mode, stores, urls, random.nextLong());
        machines.add(machine);
        journals.add(machine.journal);
    }

    Machine anyMachine() {
        return machines.get(random.nextInt(machines.size()));
    }

    /** The customers of a process that does not answer turn to another one. */
    void redirectCustomersOf(Machine silent) {
        machines.get((machines.indexOf(silent) + 1) % machines.size()).takeCustomersOf(silent);
    }

    void tell(Command command) {
        machines.stream().filter(machine -> machine.process.isAlive()).forEach(machine -> machine.tell(command));
    }

    /** Causes a fault, and returns whether every process works again after it. */
    boolean survives(Fault fault) {
        Instant began = Instant.now();
        String title;
        try {
            title = fault.cause(this);
        } catch (RuntimeException e) { // the books may show why
            e.printStackTrace(System.out);
            findings.add(new Finding(Check.RECOVERY, "The fault " + fault + " could not be completed: " + e));
            return false;
        }
        Instant ended = Instant.now();
        boolean works = worksAfter("the fault '" + title + "'");
        incidents.add(new Stage.Incident(title, began, ended, Instant.now()));
        return works;
    }

    /** Waits until every process has made new transfers. Returns false if one does not. */
    boolean worksAfter(String what) {
        Instant now = Instant.now();
        return machines.stream()
                .allMatch(machine -> expect(
                        () -> machine.hasWorkedSince(now),
                        "Process " + machine.name + " does not commit with both kinds and on all accounts after "
                                + what));
    }

    /** Waits for a condition. If it does not come true within the limit, that is a finding. */
    boolean expect(BooleanSupplier condition, String otherwise) {
        await(() -> dead().isPresent() || condition.getAsBoolean());
        if (condition.getAsBoolean()) {
            return true;
        }
        String why = dead().map(machine -> ". Process " + machine.name + " has died")
                .orElse(", within " + limit.toSeconds() + " s");
        findings.add(new Finding(Check.RECOVERY, otherwise + why));
        return false;
    }

    private Optional<Machine> dead() {
        return machines.stream().filter(machine -> !machine.process.isAlive()).findFirst();
    }

    /** Returns when the condition is true, or the limit is over. */
    void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            Fault.sleep(POLL);
        }
    }

    List<Event> events() {
        return journals.stream()
                .flatMap(journal -> journal.read().stream())
                .sorted(Comparator.comparing(Event::time))
                .toList();
    }

    /** Stops the tellers, gives Coordkit time to finish their transactions, and audits the books. */
    Stage finish() {
        tell(Command.STOP);
        expect(() -> machines.stream().allMatch(Machine::hasStopped), "A teller's call does not return");
        List<History> histories = History.of(events());
        Books books = new Books(List.of(), List.of(), List.of(), List.of());
        try {
            await(() -> Books.read(urls).isSettled());
            books = Books.read(urls);
            histories = History.of(events()); // a late call may have returned meanwhile
            findings.addAll(Audit.of(books, histories));
        } catch (JdbiException e) {
            Stream.of(Check.values())
                    .forEach(check -> findings.add(new Finding(check, "The books cannot be read: " + e)));
        }
        return new Stage(histories, books, List.copyOf(incidents), List.copyOf(findings));
    }

    @Override
    public void close() {
        machines.forEach(Machine::close);
    }
}
