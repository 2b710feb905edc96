package io.coordkit.samples.checkout;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * The running processes of the inventory service. They are numbered from 1 and share one database. One thread starts
 * and closes this object. Another thread may kill and restart processes in between.
 */
final class InventoryProcesses implements AutoCloseable {
    /** Starts the process with a given number. */
    @FunctionalInterface
    interface Starter {
        ServiceProcess start(int number) throws InterruptedException;
    }

    private final Starter starter;
    private final List<ServiceProcess> processes = new CopyOnWriteArrayList<>();

    private InventoryProcesses(Starter starter) {
        this.starter = starter;
    }

    /** Starts the given number of processes, one after the other. */
    static InventoryProcesses start(int count, Starter starter) throws InterruptedException {
        InventoryProcesses started = new InventoryProcesses(starter);
        try {
            for (int number = 1; number <= count; number++) {
                started.processes.add(starter.start(number));
            }
            return started;
        } catch (RuntimeException | InterruptedException e) {
            started.close();
            throw e;
        }
    }

    /** The names of all processes that may run in a data directory. */
    static List<String> names() {
        return IntStream.rangeClosed(1, InventoryFleet.MAX_SIZE)
                .mapToObj(InventoryProcesses::name)
                .toList();
    }

    static String name(int number) {
        return number == 1 ? EmbeddedServices.INVENTORY : EmbeddedServices.INVENTORY + "-" + number;
    }

    /** Kills a process as {@code kill -9} does. Returns its process ID. */
    long kill(int number) throws InterruptedException {
        ServiceProcess process = processes.get(number - 1);
        process.kill();
        return process.pid();
    }

    /** Ends a process in an orderly way, unless it was killed, and starts it again. */
    void restart(int number) throws InterruptedException {
        processes.get(number - 1).close();
        processes.set(number - 1, starter.start(number));
    }

    boolean isAlive(int number) {
        return processes.get(number - 1).isAlive();
    }

    List<Integer> ports() {
        return processes.stream().map(ServiceProcess::port).toList();
    }

    @Override
    public void close() {
        processes.forEach(ServiceProcess::close);
    }
}
