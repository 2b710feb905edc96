package io.coordkit.product.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.product.recovery.ShopProcess.Command;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** After a fault, a service with all components becomes well again under its load, without a restart or an operator. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RecoveryTest {
    /** At full size, a fault outlasts every default lease. */
    private static final Duration FAULT = Duration.ofSeconds(TestSize.of(6, 35));

    private static final Duration OBSERVATION = Duration.ofSeconds(5);

    static List<Fault> faults() {
        return TestSize.isFull() ? List.of(Fault.values()) : List.of(Fault.LOCKED_ROW);
    }

    @ParameterizedTest
    @MethodSource("faults")
    void afterAFault_everythingRecovers(Fault fault) throws InterruptedException {
        try (Deployment shop = new Deployment()) {
            Observation usual = startUnderLoad(shop, "recovery-" + fault);

            Runnable end = fault.begin(shop);
            TimeUnit.SECONDS.sleep(FAULT.toSeconds());
            end.run();

            Instant ended = Instant.now();
            assertThat(Observation.of(shop, Duration.ZERO).complaints)
                    .as("the fault has hit")
                    .isNotEmpty();
            awaitWell(shop, TestSize.of(1, 3), seen -> {
                List<String> remains = new ArrayList<>(seen.levelsAbove(usual));
                remains.addAll(shop.ledger.openFrom(Instant.now().minus(OBSERVATION)));
                return remains;
            });
            System.out.println(fault + ": seen to be well after " + Duration.between(ended, Instant.now()));
            assertNothingIsLost(shop);
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @EnumSource(names = {"PAUSED_STORE", "RESTARTED_STORE", "SILENT_NETWORK"})
    void aStopDuringAnOutage_endsInTime_andLosesNothing(Fault outage) throws InterruptedException {
        try (Deployment shop = new Deployment()) {
            startUnderLoad(shop, "stop-" + outage);
            Runnable end = outage.begin(shop);
            Instant began = Instant.now();

            shop.run(Command.CLOSE);

            Duration taken = Duration.between(began, Instant.now());
            System.out.println(outage + ": closed in " + taken);
            shop.kill();
            end.run();
            assertThat(taken).isLessThan(Duration.ofSeconds(15).multipliedBy(5));
            shop.start("after-stop-" + outage);
            assertNothingIsLost(shop);
        }
    }

    private static Observation startUnderLoad(Deployment shop, String name) throws InterruptedException {
        shop.start(name);
        shop.run(Command.LOAD);
        return awaitWell(shop, TestSize.of(1, 2), seen -> List.of());
    }

    /** Waits for that many observations in a row without a complaint, and returns the last one. */
    private static Observation awaitWell(
            Deployment shop, int times, Function<Observation, List<String>> furtherComplaints)
            throws InterruptedException {
        Instant limit = Instant.now().plus(Deployment.TIMEOUT);
        for (int inARow = 0; ; ) {
            Observation seen = Observation.of(shop, OBSERVATION);
            List<String> complaints = new ArrayList<>(seen.complaints);
            complaints.addAll(furtherComplaints.apply(seen));
            if (Instant.now().isAfter(limit)) {
                assertThat(complaints).as("after %s", Deployment.TIMEOUT).isEmpty();
            }
            complaints.stream()
                    .findFirst()
                    .ifPresent(first -> System.out.println(complaints.size() + " complaints, such as " + first));
            inARow = complaints.isEmpty() ? inARow + 1 : 0;
            if (inARow == times) {
                return seen;
            }
        }
    }

    private static void assertNothingIsLost(Deployment shop) {
        shop.run(Command.DRAIN);
        Patiently.await(
                "the ledger balances",
                Deployment.TIMEOUT,
                () -> shop.ledger.openFrom(Instant.now()).isEmpty());
    }
}
