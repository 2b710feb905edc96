package io.coordkit.product.facade;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * One run of the bank on new servers: first naive and without faults, then with a fence and with faults. The seed
 * decides the faults, their order and their victims, but not the timing of threads.
 */
public final class Round {
    private static final int CALM_COMMITS = 600;

    final Stack stack;
    final long seed;
    final Setup setup;
    final String servers;
    final Stage calm;
    final Stage stormy;

    /** Four seeds in a row combine both kinds of switchover with both databases. */
    static Round run(Stack stack, long seed, Setup setup) {
        return run(stack, seed, setup, Fault.plan(stack, Math.floorMod(seed, 4) < 2, random(seed)));
    }

    /** With an odd seed, north fails over and south switches over. With an even one, they change places. */
    public static Round run(Stack stack, long seed, Setup setup, List<Fault> faults) {
        try (Stores stores = new Stores(stack, seed % 2 != 0)) {
            Round round = new Round(stores, seed, setup, faults);
            new Report(round).write();
            return round;
        }
    }

    private Round(Stores stores, long seed, Setup setup, List<Fault> faults) {
        this.stack = stores.stack;
        this.seed = seed;
        this.setup = setup;
        this.servers = stores.describe();
        Random random = random(seed);
        try (Deployment bank = new Deployment(stores, Mode.NAIVE, setup, random)) {
            if (bank.worksAfter("its start")) {
                bank.anyMachine().moveAwayFromSouth();
                bank.await(() -> commits(bank) >= CALM_COMMITS); // a slow machine may reach fewer
            }
            calm = bank.finish();
        }
        try (Deployment bank = new Deployment(stores, Mode.FENCED, setup, random)) {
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

    public List<Finding> findingsWithoutFaults() {
        return calm.findings();
    }

    public List<Finding> findingsUnderFaults() {
        return stormy.findings();
    }
}
