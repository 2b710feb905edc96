package io.coordkit.testkit.txn;

import io.coordkit.testkit.TooLate;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides whether a crash test may pass although its crash never happened. Such a test first runs without a crash, and
 * records the points in its work at which it could crash. It then runs again, and should crash at one of them. But some
 * points depend on timing, such as the renewal of a lease, so the second run may never reach its point.
 */
public final class MissedPoint {
    private static final int REPLAYS = 5;

    private MissedPoint() {}

    /**
     * Repeats the run without a crash, up to five times. If one of these runs does not reach the point, the point
     * depends on chance. Then this method accepts the missed point and prints a message.
     *
     * @param run the name of the run, for messages
     * @param point the name of the point, as in the results of {@code replay}
     * @param replay repeats the run without a crash, and returns the points that it passed
     * @throws TooLate if every repetition reaches the point
     */
    public static void allow(String run, String point, Supplier<Set<String>> replay) {
        if (Stream.generate(replay).limit(REPLAYS).allMatch(passed -> passed.contains(point))) {
            throw new TooLate(run + " has not reached the point where " + point, null);
        }
        System.out.println(run + " reaches the point where " + point + " only by chance");
    }
}
