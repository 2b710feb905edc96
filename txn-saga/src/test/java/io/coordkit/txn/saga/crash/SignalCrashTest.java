package io.coordkit.txn.saga.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.saga.SqlSagas;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets payments race with their orders' steps, timeouts and cancellations, and kills the engine and the sender meanwhile.
 * Only the application's own table is judged: each payment is used, refunded or reported as rejected, and only one of
 * these. The seed decides the stops and the delays, but not the order of threads.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("extended")
class SignalCrashTest {
    static final Duration MAX_WAIT = Duration.ofMinutes(3);

    private static final int ROUNDS_WITH_KILLS = TestSize.of(1, 20);

    /** On a busy machine, a payment can miss the time that its story needs. Rounds without kills then add orders. */
    private static final int MAX_FURTHER_ROUNDS = 10;

    /** A story, what a sender was told, and what became of its payment. */
    private static final List<String> MUST_OCCUR = List.of(
            "EARLY: ACCEPTED, used",
            "SOLDOUT: ACCEPTED, refunded",
            "UNSHIPPABLE: ACCEPTED, refunded",
            "TWICE: REPEATED, used",
            "DIFFERENT: DIFFERENT, rejected",
            "SLOW: ACCEPTED, used",
            "LATE: TOO_LATE, rejected",
            "OVERTAKEN: ACCEPTED, refunded",
            "CANCELLED: TOO_LATE, rejected");

    private final long seed = TestSize.seed(SignalCrashTest.class);
    private final Map<String, Integer> outcomes = new TreeMap<>();

    @Test
    void eachPayment_isUsedRefundedOrRejected_onPostgreSql(@TempDir Path folder) throws Exception {
        run(Servers.shared().postgreSql().createDatabase("crash_signals"), folder);
    }

    @Test
    void eachPayment_isUsedRefundedOrRejected_onMariaDb(@TempDir Path folder) throws Exception {
        run(Servers.shared().mariaDb().createDatabase("crash_signals"), folder);
    }

    @Test
    @Tag("soak")
    void eachPayment_isUsedRefundedOrRejected_onMySql(@TempDir Path folder) throws Exception {
        run(Servers.shared().mySql().createDatabase("crash_signals"), folder);
    }

    private void run(String url, Path folder) throws Exception {
        try (Books books = new Books(url)) {
            try (Connection connection = books.source().getConnection()) {
                Statements.on(connection)
                        .execute("CREATE TABLE ledger (what VARCHAR(16), payment VARCHAR(80), saga VARCHAR(64))");
            }
            Patiently.open(SqlSagas.builder(books.source())::open).close(); // creates the tables
            for (int round = 0; isNeeded(round); round++) {
                OrderMarks marks = new OrderMarks(folder, seed, round, "");
                if (round < ROUNDS_WITH_KILLS) {
                    runVictims(books, marks, folder, round);
                }
                finish(books, marks);
                check(books, marks.orders);
            }
        }
        outcomes.forEach((outcome, count) -> System.out.println(outcome + ": " + count));
        assertThat(outcomes.keySet()).containsAll(MUST_OCCUR);
    }

    /** Rounds without kills follow, because their races are closer. */
    private boolean isNeeded(int round) {
        int further = round - 2 * ROUNDS_WITH_KILLS;
        return further < 0
                || (further < MAX_FURTHER_ROUNDS && !outcomes.keySet().containsAll(MUST_OCCUR));
    }

    /** Kills both once most orders have stopped or ended. The others are hit wherever they are. */
    private void runVictims(Books books, OrderMarks marks, Path folder, int round) {
        String[] arguments = {books.url(), folder.toString(), Long.toString(seed), Integer.toString(round)};
        Random random = new Random(seed + round);
        int enough = marks.orders.size() - random.nextInt(6);
        try (ChildJvm sender = ChildJvm.start(OrderWebhook.class, folder.resolve("sender.out"), arguments);
                ChildJvm engine = ChildJvm.start(OrderEngine.class, folder.resolve("engine.out"), arguments)) {
            Patiently.await("the orders have stopped or ended", MAX_WAIT, () -> {
                assertThat(List.of(sender, engine)).allMatch(ChildJvm::isAlive);
                List<String> ended = ended(books);
                long atRest = marks.orders.stream()
                        .filter(order -> marks.has(order, "engine")
                                || marks.has(order, "sender")
                                || (ended.contains(order.id()) && OrderWebhook.isDelivered(marks, order)))
                        .count();
                return atRest >= enough && stops(marks, "engine") > 0 && stops(marks, "sender") > 0;
            });
            (random.nextBoolean() ? sender : engine).kill9();
        }
        System.out.println("Round " + round + ": killed the engine at " + stops(marks, "engine")
                + " commits, and the sender at " + stops(marks, "sender"));
    }

    private static long stops(OrderMarks marks, String victim) {
        return marks.orders.stream().filter(order -> marks.has(order, victim)).count();
    }

    /** Two engines compete for the orders. */
    private static void finish(Books books, OrderMarks marks) throws Exception {
        try (OrderEngine first = new OrderEngine(books.url(), marks, 10, MAX_WAIT);
                OrderEngine second = new OrderEngine(books.url(), marks, 10, MAX_WAIT);
                OrderWebhook webhook = new OrderWebhook(books.url(), marks)) {
            List<String> ids = marks.orders.stream().map(PaidOrder::id).toList();
            marks.orders.forEach(order -> (ids.indexOf(order.id()) % 2 == 0 ? first : second).start(order));
            webhook.awaitCalls();
            Patiently.await(
                    "the end of all orders", MAX_WAIT, () -> ended(books).containsAll(ids));
        }
    }

    private static List<String> ended(Books books) {
        return books.texts("SELECT id FROM coordkit_saga WHERE state >= 3");
    }

    private void check(Books books, List<PaidOrder> orders) {
        SoftAssertions softly = new SoftAssertions();
        for (PaidOrder order : orders) {
            List<String> rows = books.texts("SELECT what FROM ledger WHERE saga = '" + order.id() + "'");
            List<String> stock = rows.stream()
                    .filter(what -> what.matches("reserved|released|used"))
                    .sorted()
                    .toList();
            softly.assertThat(String.join(" ", stock))
                    .as("the stock of %s", order)
                    .isIn(
                            order.story() == PaidOrder.Story.SOLDOUT
                                    ? List.of("")
                                    : List.of("reserved used", "released reserved"));
            softly.assertThat(rows)
                    .as("%s", order)
                    .filteredOn("ACCEPTED"::equals)
                    .hasSizeLessThan(2);
            for (String payment : Set.copyOf(order.payments())) {
                List<String> story = books.texts("SELECT what FROM ledger WHERE payment = '" + payment + "'").stream()
                        .sorted()
                        .toList();
                // A call that is retried is rejected again. The application refunds only once then.
                softly.assertThat(String.join(" ", story))
                        .as("payment %s of %s", payment, order)
                        .matches("ACCEPTED( REPEATED)* (used|refunded)|DIFFERENT( DIFFERENT)*|TOO_LATE( TOO_LATE)*");
                String fate = story.contains("used") ? "used" : story.contains("refunded") ? "refunded" : "rejected";
                story.stream()
                        .filter(what -> !what.equals(fate))
                        .forEach(told -> outcomes.merge(order.story() + ": " + told + ", " + fate, 1, Integer::sum));
            }
        }
        softly.assertAll();
    }
}
