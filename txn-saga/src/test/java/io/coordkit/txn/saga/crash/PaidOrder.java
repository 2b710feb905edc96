package io.coordkit.txn.saga.crash;

import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * One order of {@link SignalCrashTest}. Each process computes the same orders from the seed.
 *
 * @param stop the commit at which a victim stops for this order: {@code engine.3.before}, for example. Or empty
 * @param shift how long after the timeout or the cancellation the payment comes; negative for a time before
 * @param isolation of the transactions that send the payments
 */
record PaidOrder(String id, Story story, String stop, Duration shift, int isolation) {
    /** When the payment comes. */
    enum Story {
        /** While the first step runs. */
        EARLY,
        /** While the first step runs, which then refuses. */
        SOLDOUT,
        /** In time, but the last step refuses. */
        UNSHIPPABLE,
        /** Twice at the same time. */
        TWICE,
        /** Together with another payment. */
        DIFFERENT,
        /** Close to the timeout. */
        TIMEOUT,
        /** Before the timeout, but it commits after the timeout. */
        SLOW,
        /** After the timeout. */
        LATE,
        /** Close to a cancellation. */
        CANCEL,
        /** Before a cancellation, but it commits after the cancellation. */
        OVERTAKEN,
        /** After a cancellation. */
        CANCELLED
    }

    /** Each story comes four times: twice without a stop, and once with a stop of each victim. */
    static List<PaidOrder> of(long seed, int round) {
        Random random = new Random(seed * 1_000 + round);
        List<PaidOrder> orders = new ArrayList<>();
        for (Story story : Story.values()) {
            for (int copy = 0; copy < 4; copy++) {
                String commit = copy == 0 ? "sender.1" : "engine." + (1 + random.nextInt(7));
                orders.add(new PaidOrder(
                        "round" + round + "/PAID/" + story + "/" + copy,
                        story,
                        copy < 2 ? commit + (random.nextBoolean() ? ".before" : ".after") : "",
                        Duration.ofMillis(random.nextInt(80) - 40),
                        random.nextBoolean()
                                ? Connection.TRANSACTION_READ_COMMITTED
                                : Connection.TRANSACTION_REPEATABLE_READ));
            }
        }
        return orders;
    }

    /** The payment of each call of the webhook. */
    List<String> payments() {
        return switch (story) {
            case TWICE -> List.of(id + "#1", id + "#1");
            case DIFFERENT -> List.of(id + "#1", id + "#2");
            default -> List.of(id + "#1");
        };
    }

    boolean isEarly() {
        return story == Story.EARLY || story == Story.SOLDOUT;
    }

    boolean canTimeOut() {
        return story == Story.TIMEOUT || story == Story.SLOW || story == Story.LATE;
    }
}
