package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.lock.LockJournal.Kind;
import io.coordkit.testkit.lock.LockJournal.Line;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a lock backend with several processes that share only the store. Each process is a JVM that opens its lock
 * client by URI. One of the processes is killed while it holds the lock.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class LockProcessesContract {
    private static final int ENTRIES = 20;

    @TempDir
    private Path directory;

    private final String name = "processes:" + UUID.randomUUID();
    private final List<ContenderProcess> processes = new ArrayList<>();

    /** The URI of the store, for {@link io.coordkit.lock.Locks#open(String)}. */
    protected abstract String uri();

    /** The TTL of the lock clients in the processes. */
    protected Duration ttl() {
        return Duration.ofSeconds(3);
    }

    /**
     * The class path of one process. Override this method to run some processes with another version of a backend.
     *
     * @param process the number of the process, from 0. The test kills process 0
     */
    protected String classPath(int process) {
        return System.getProperty("java.class.path");
    }

    /** The maximum wait for an expected event. It is long, because JVMs start slowly on a busy machine. */
    protected Duration patience() {
        return Duration.ofMinutes(2);
    }

    @AfterEach
    void endAll() {
        processes.forEach(ContenderProcess::close);
    }

    @Test
    void L36_processesExcludeEachOther_andContinueAfterOneIsKilled() throws Exception {
        LockJournal journal = new LockJournal(directory.resolve("journal"));
        ContenderProcess victim = start();
        List<ContenderProcess> survivors = List.of(start(), start());
        await(
                "all processes have held the lock",
                () -> processes.stream().allMatch(each -> journal.entries(each.pid()) >= ENTRIES));

        victim.stay();
        await("one process keeps the lock", () -> journal.stays(victim.pid()));
        victim.kill();
        long killedAt = System.nanoTime();
        int before = journal.lines().size();
        await("another process has the lock", () -> journal.lines().size() > before);
        Duration took = Duration.ofNanos(System.nanoTime() - killedAt);
        System.out.println("L36: " + uri().replaceAll(":.*", "") + ": the next holder came " + took.toMillis()
                + " ms after a killed process with TTL " + ttl());
        assertThat(took)
                .as("time until the next holder, at most five times the promised 2 TTLs")
                .isLessThan(ttl().multipliedBy(2 * 5));

        List<Long> soFar = entriesOf(journal, survivors);
        await("both others continue", () -> {
            List<Long> now = entriesOf(journal, survivors);
            return now.get(0) >= soFar.get(0) + ENTRIES && now.get(1) >= soFar.get(1) + ENTRIES;
        });
        for (ContenderProcess survivor : survivors) {
            assertThat(survivor.end(patience())).as(survivor.output()).isZero();
        }
        List<Line> lines = journal.lines();
        assertThat(LockJournal.overlaps(lines, victim.pid())).isEmpty();
        assertThat(LockJournal.tokens(lines))
                .as("tokens in the order of the entries")
                .isSorted()
                .doesNotHaveDuplicates();
        System.out.println("L36: " + LockJournal.tokens(lines).size() + " entries of three processes, "
                + lines.stream().filter(line -> line.kind() == Kind.LOST).count() + " reported lost");
    }

    private ContenderProcess start() {
        ContenderProcess process = ContenderProcess.start(
                classPath(processes.size()),
                directory.resolve("output-" + processes.size()),
                uri(),
                ttl().toString(),
                name,
                directory.resolve("journal").toString());
        processes.add(process);
        return process;
    }

    private static List<Long> entriesOf(LockJournal journal, List<ContenderProcess> some) {
        return some.stream().map(each -> journal.entries(each.pid())).toList();
    }

    private void await(String what, BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - began > patience().toNanos()) {
                throw new TooLate(
                        "Not within " + patience() + ": " + what + "; "
                                + processes.stream()
                                        .map(ContenderProcess::output)
                                        .toList(),
                        null);
            }
            Patiently.pause(began);
        }
    }
}
