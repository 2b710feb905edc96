package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.kafka.KafkaMessages;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.KafkaBroker;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.outbox.SqlOutbox;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Compares how many messages per second Coordkit and Spring Modulith bring to Kafka, and drains a large backlog. */
final class KafkaTable {
    private static final int THREADS = 16;
    private static final int BACKLOG = 1_000_000;
    private static final int HEAP_SAMPLES = 10;
    private static final Duration ROUND = Rounds.scaled(Duration.ofSeconds(1));
    private static final Duration WARM_UP = Rounds.scaled(Duration.ofSeconds(20));

    private KafkaTable() {}

    /** Takes about four minutes. */
    static RateTable measure() throws Exception {
        RateTable table = new RateTable("messages to Kafka per second", ROUND);
        Path folder = Files.createTempDirectory("kafka");
        try (KafkaBroker broker = KafkaBroker.start(folder);
                SqlServer server = Database.POSTGRESQL.start();
                Bank bank = Bank.create(server.createDatabase("bank"))) {
            Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
                AsyncDestination topic = KafkaMessages.destination(producer, settings, "coordkit");
                compare(table, bank, topic, broker.address());
                table.note(drain(bank, topic, false));
                table.note(drain(bank, topic, true));
            }
        } finally {
            Directories.delete(folder);
        }
        return table;
    }

    private static void compare(RateTable table, Bank bank, AsyncDestination topic, String brokers) throws Exception {
        Traffic traffic = new Traffic();
        try (Outbox outbox = SqlOutbox.builder(bank.pool()).open();
                ModulithMessages modulith = ModulithMessages.toKafka(bank, traffic, brokers, "modulith")) {
            outbox.deliverTo("kafka", counting(topic, traffic::delivered));
            outbox.deliverTo("nothing", message -> traffic.delivered());
            Map<String, Workers> programs = RateTable.programs(
                    OutboxMessages.sending(outbox, "kafka", traffic, true), "Modulith", modulith.workers());
            programs.put("no Kafka", OutboxMessages.sending(outbox, "nothing", traffic, true));
            Rounds.warmUp(THREADS, programs, WARM_UP.toNanos());
            table.measure("with keys, threads: " + THREADS, THREADS, programs);
            awaitEmpty(bank, "coordkit_outbox");
            awaitEmpty(bank, "event_publication");
        }
    }

    private static String drain(Bank bank, AsyncDestination topic, boolean hasKeys) throws Exception {
        Backlog.add(bank, hasKeys, BACKLOG);
        Semaphore acknowledged = new Semaphore(0);
        try (Outbox outbox = SqlOutbox.builder(bank.pool()).open()) {
            long before = HeldLocks.usedMemory();
            long most = 0;
            long began = System.nanoTime();
            outbox.deliverTo(Backlog.DESTINATION, counting(topic, acknowledged::release));
            for (int sample = 0; sample < HEAP_SAMPLES; sample++) {
                most = Math.max(most, HeldLocks.usedMemory());
                if (!acknowledged.tryAcquire(BACKLOG / HEAP_SAMPLES, 5, TimeUnit.MINUTES)) {
                    throw new IllegalStateException("The backlog does not drain. The measurement is not valid");
                }
            }
            double rate = BACKLOG / ((System.nanoTime() - began) / 1e9);
            awaitEmpty(bank, "coordkit_outbox");
            return String.format(
                    Locale.ROOT,
                    "Backlog of %d, %s keys: %.0f per second, %d duplicates, heap %.0f MB before and at most %.0f MB",
                    BACKLOG,
                    hasKeys ? "with" : "without",
                    rate,
                    acknowledged.availablePermits(),
                    before / 1e6,
                    most / 1e6);
        }
    }

    private static AsyncDestination counting(AsyncDestination topic, Runnable count) {
        return message -> topic.send(message).thenRun(count);
    }

    private static void awaitEmpty(Bank bank, String table) {
        Patiently.await("an empty table " + table, Duration.ofMinutes(1), () -> MessageTable.isEmpty(bank, table));
    }
}
