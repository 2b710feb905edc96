package io.coordkit.runner;

import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.testkit.Patiently;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/** A process that leaves one order at each point between its tries and the end of phase two, and waits to be killed. */
final class KilledBookshop {
    static final String READY = "at all points";

    enum Point {
        TRIED(false),
        INSERTED(false),
        ROLLED_BACK(false),
        ONE_CANCELLED(false),
        COMMITTED(true),
        NONE_CONFIRMED(true),
        ONE_CONFIRMED(true);

        final boolean commits;

        Point(boolean commits) {
            this.commits = commits;
        }
    }

    private KilledBookshop() {}

    public static void main(String[] arguments) throws InterruptedException {
        Bookshop shop = new Bookshop(Stack.valueOf(arguments[0]), arguments[1], "100ms", 30);
        Semaphore arrived = new Semaphore(0);
        Runnable stop = () -> {
            arrived.release();
            while (true) {
                LockSupport.park();
            }
        };
        shop.beforeStep = (id, step) -> {
            if (step.equals("payments sold")
                    || step.equals("payments free")
                    || (step.equals("stock sold") && id.equals("NONE_CONFIRMED"))) {
                stop.run();
            }
        };
        for (Point point : Point.values()) {
            Thread.ofPlatform().start(() -> shop.inTransaction(() -> order(shop, point, stop)));
            arrived.acquire(point == Point.NONE_CONFIRMED ? 2 : 1);
        }
        Patiently.await(
                "one branch has ended",
                () -> shop.state("ONE_CONFIRMED").contains("sold")
                        && shop.state("ONE_CANCELLED").contains("free"));
        System.out.println(READY);
    }

    private static void order(Bookshop shop, Point point, Runnable stop) throws InterruptedException {
        String id = point.name();
        if (point == Point.COMMITTED || point == Point.ROLLED_BACK) {
            ThreadTransaction.current().orElseThrow().afterEnd(stop);
        }
        shop.storeOrder(id);
        shop.begin(id).run(tx -> {
            String value = Bookshop.body(id).run(tx);
            if (point == Point.TRIED) {
                stop.run();
            }
            return value;
        });
        if (point == Point.INSERTED) {
            stop.run();
        }
        if (!point.commits) {
            throw new Bookshop.Failure();
        }
    }
}
