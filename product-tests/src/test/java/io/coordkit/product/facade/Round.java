package io.coordkit.product.facade;

import io.coordkit.testkit.Conformance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * One run of the bank on new servers: first naive, with only the faults of Redis, then with a fence and all others. The seed
 * decides the faults, their order and their victims, but not the timing of threads.
 */
final class Round {
    private static final int CALM_COMMITS = 600;

    final Stack stack;
    final long seed;
    final Path folder;
    final String servers;
    final boolean isOnMariaDb;
    final Stage calm;
    final Stage stormy;

    /** Returns an empty folder for the journals and logs of a round, beside the conformance results or in the module. */
    static Path emptyFolder(String name) {
        Path folder = Path.of(System.getProperty(Conformance.PROPERTY, "target/facade") + "-rounds", name)
                .toAbsolutePath();
        try (Stream<Path> old = Files.list(Files.createDirectories(folder))) {
            for (Path file : old.toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return folder;
    }

    /**
     * With an odd seed, north fails over and south switches over. With an even one, they change places. Four seeds in a
     * row combine both kinds of switchover with both databases.
     */
    static Round run(Stack stack, long seed, Path folder) {
        try (Stores stores = new Stores(stack, seed % 2 != 0)) {
            List<Fault> faults = Fault.plan(stores, Math.floorMod(seed, 4) < 2, random(seed));
            Round round = new Round(stores, seed, folder, faults);
            new Report(round).write();
            return round;
        }
    }

    private Round(Stores stores, long seed, Path folder, List<Fault> faults) {
        this.stack = stores.stack;
        this.seed = seed;
        this.folder = folder;
        this.servers = stores.describe();
        this.isOnMariaDb = stores.isMariaDb;
        Random random = random(seed);
        try (Deployment bank = new Deployment(stores, Mode.NAIVE, folder, random)) {
            if (bank.worksAfter("its start")) {
                bank.anyMachine().moveAwayFromSouth();
                bank.await(() -> commits(bank) >= CALM_COMMITS); // a slow machine may reach fewer
                boolean works = stores.locks.redis().isPresent();
                for (Fault fault : Fault.OF_REDIS) {
                    works = works && bank.survives(fault);
                }
            }
            calm = bank.finish();
        }
        try (Deployment bank = new Deployment(stores, Mode.FENCED, folder, random)) {
            boolean works = bank.worksAfter("its start");
            for (int i = 0; works && i < faults.size(); i++) {
                Fault.sleep(Duration.ofMillis(random.nextInt(2_000)));
                works = bank.survives(faults.get(i));
            }
            Fault.sleep(Duration.ofSeconds(2));
            stormy = bank.finish();
        }
    }

    /** With neighbouring seeds, {@code Random} would begin with almost the same numbers. */
    private static Random random(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    private static long commits(Deployment bank) {
        return bank.events().stream()
                .filter(event -> event.action() == Event.Action.COMMITTED)
                .count();
    }
}
