package io.coordkit.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Writers commit and roll back, while the broker and the senders are paused and killed. */
@Tag("extended")
class KafkaFaultsTest extends UnderKafkaLoad {
    private static final String TOPIC = "faults";
    private final List<ChildJvm> senders = new ArrayList<>();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void nothingIsLost_noRollbackArrives_keysKeepTheirOrder_andEachEffectHappensOnce() throws Exception {
        createTopic(TOPIC, Map.of());
        try {
            checkDeliveries(TOPIC, TestSize.of(1, 5), this::causeFaults);

            senders.get(0).tell("return from main");
            assertThat(senders.get(0).waitFor(MAX_WAIT))
                    .as("an exit without close")
                    .hasValue(0);
        } finally {

            senders.forEach(ChildJvm::close);
        }
    }

    private void causeFaults() throws IOException {
        replaceSenders(1);
        awaitProgress();

        // The broker reads the expired records from its sockets afterwards, so they are duplicates.
        broker.process().pause();
        awaitMessages("failures > 0");
        broker.process().resume();
        awaitProgress();

        // The sender dies with records in its buffer, and the broker with records in its sockets.
        broker.process().pause();
        awaitMessages("claim IS NOT NULL");
        replaceSenders(2);
        broker.restart();
        awaitProgress();

        senders.remove(0).kill9();
        awaitProgress();
        broker.restart();
        awaitProgress();
    }

    private void replaceSenders(int count) throws IOException {
        senders.forEach(ChildJvm::kill9);
        senders.clear();
        Path config = Files.writeString(
                folder.resolve("producer.properties"), "request.timeout.ms=2000\ndelivery.timeout.ms=4000");
        String uri = "kafka://" + broker.address() + "/" + TOPIC + "?config=" + config;
        while (senders.size() < count) {
            senders.add(ChildJvm.startOn(
                    System.getProperty("java.class.path"),
                    KafkaFaultsTest.class,
                    folder.resolve("sender-" + UUID.randomUUID()),
                    pool.getJdbcUrl(),
                    uri));
        }
    }

    /** A sender, which ends with its parent or after a line of input. It closes nothing. */
    public static void main(String[] arguments) throws IOException {
        Coordkit.on(pool(arguments[0]))
                .set(DESTINATION + "out", arguments[1])
                .set("coordkit.outbox.lease", "2s")
                .set("coordkit.outbox.poll-interval", "100ms")
                .set("coordkit.outbox.retry-max", "1s")
                .open();
        System.in.read();
    }
}
