package io.coordkit.samples.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.LockStore;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the order service repeatedly while it places orders, each time a little later. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("extended")
class OrderCrashTest {
    /** The number of orders that are sent again after each restart. */
    private static final int ORDERS = TestSize.of(20, 120);

    /** So many that the order service is killed before all are placed, even if this test stands still for a while. */
    private static final int TOO_MANY = 2_000;

    /** The last kill happens after fewer than this many more orders than the first one. */
    private static final int LATEST_KILL = 60;

    private static final int CONCURRENCY = 16;
    private static final Duration DRAIN = Duration.ofMinutes(1);
    private static final Pattern RECOVERY = Pattern.compile("Recovery: ([0-9]+) unfinished");

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void killedOrderService_recovers_andTheLedgerBalances() throws Exception {
        int kills = TestSize.of(2, 20);
        List<Integer> unfinished = new ArrayList<>();
        try (DataDirectory data = DataDirectory.kept(directory);
                EmbeddedServices services = Launched.services(data, LockStore.REDIS)) {
            for (int kill = 0; kill < kills; kill++) {
                killWhilePlacing(services, "R" + kill, 5 + kill * LATEST_KILL / kills);
                services.restartOrder();
                unfinished.add(recovered());
                assertBalances(services, "R" + kill);
            }
        }

        System.out.println("Unfinished transactions found at each restart: " + unfinished);
        assertThat(unfinished.stream().filter(count -> count > 0).count())
                .as("restarts that found something unfinished, of %s", unfinished)
                .isGreaterThanOrEqualTo(kills * 3 / 4);
    }

    /** Kills the order service after it has begun the given number of orders. */
    private void killWhilePlacing(EmbeddedServices services, String prefix, int orders) throws InterruptedException {
        long killAt = began() + orders;
        CompletableFuture<Void> kill = CompletableFuture.runAsync(() -> {
            try {
                Launched.await(() -> began() >= killAt);
                services.killOrder();
            } catch (InterruptedException e) {
                throw new CompletionException(e);
            }
        });
        try (CapturedOutput output = new CapturedOutput()) {
            assertThat(run(services, Orders.file(directory, prefix, TOO_MANY))).isEqualTo(1);
            assertThat(output.text().lines()).last().asString().startsWith("Ledger breach: ");
        }
        kill.join();
    }

    private void assertBalances(EmbeddedServices services, String prefix) throws InterruptedException {
        try (CapturedOutput output = new CapturedOutput()) {
            int exit = run(services, Orders.file(directory, prefix, ORDERS));
            assertThat(exit).as(output.text()).isZero();
            assertThat(output.text().lines()).last().asString().startsWith("Ledger balanced: ");
        }
    }

    /** Returns the exit code of the checkout. */
    private static int run(EmbeddedServices services, Path orders) throws InterruptedException {
        try (Lifetime lifetime = new Lifetime()) {
            Target target = Target.parse("order", services.orderAddress());
            OrderClient client = new OrderClient(target.channel(lifetime), target.toString());
            return new CheckoutRun(client, orders, UTF_8, 1, CONCURRENCY, DRAIN, Optional.of(services)).run();
        }
    }

    private long began() {
        return log().stream().filter(line -> line.contains(" began ")).count();
    }

    private List<String> log() {
        return Launched.lines(directory.resolve("order.log"));
    }

    /** The number of unfinished transactions that the last start found. */
    private int recovered() {
        int last = -1;
        for (String line : log()) {
            Matcher matcher = RECOVERY.matcher(line);
            if (matcher.find()) {
                last = Integer.parseInt(matcher.group(1));
            }
        }
        assertThat(last).as("the line about recovery").isNotNegative();
        return last;
    }
}
