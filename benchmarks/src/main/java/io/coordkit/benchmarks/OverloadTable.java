package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccCoordinator;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Offers a participant more orders than it can serve, with default settings. Its external service has 4 workers, which
 * take 250 ms for a call. So it can try and confirm 8 orders a second. Orders arrive at a fixed rate, whatever their
 * answers are.
 */
final class OverloadTable {
    private static final ParticipantType<String, String> CARD = ParticipantType.of("card", Codec.text(), Codec.text());
    private static final Duration CALL = Duration.ofMillis(250);
    private static final int CAPACITY = 8;
    private static final int WARM_UP_SECONDS = 15;
    private static final int SECONDS = 20;

    private final List<String> rows = new ArrayList<>();

    private record Answer(boolean isCommitted, boolean isBusy, long millis, long answeredAt) {
        /** The queue grows and shrinks in turn. So only the time of the answer shows how much work a period has done. */
        boolean isMeasured(long start) {
            long second = TimeUnit.NANOSECONDS.toSeconds(answeredAt - start);
            return second >= WARM_UP_SECONDS && second < WARM_UP_SECONDS + SECONDS;
        }
    }

    static OverloadTable measure() throws Exception {
        OverloadTable table = new OverloadTable();
        try (SqlServer server = Database.POSTGRESQL.start()) {
            for (int rate : new int[] {CAPACITY / 2, CAPACITY, 2 * CAPACITY, 10 * CAPACITY}) {
                try (HikariDataSource pool = new HikariDataSource()) {
                    pool.setJdbcUrl(server.createDatabase("overload_" + rate));
                    table.rows.add(row(pool, rate));
                }
            }
        }
        return table;
    }

    private static String row(DataSource pool, int rate) throws Exception {
        Provider provider = new Provider();
        try (TxnLog log = SqlTxnLog.using(pool);
                InquiryEndpoint inquiries = LogInquiries.on(log);
                GuardedParticipant card = GuardedParticipant.outside(
                                pool, CARD, provider, KeyGuarantee.repeatsAnswers(Duration.ofHours(1)))
                        .asks("default", inquiries)
                        .open();
                Tcc tcc = TccCoordinator.builder()
                        .log(log)
                        .participant(CARD.name(), card)
                        .open()) {
            long start = System.nanoTime();
            List<Future<Answer>> orders = offer(tcc, rate, start);
            int unfinished = tcc.unfinished(10_000).size();
            System.gc();
            long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
            List<Answer> answers = new ArrayList<>();
            for (Future<Answer> order : orders) {
                answers.add(order.get());
            }
            answers.removeIf(answer -> !answer.isMeasured(start));
            long commits = answers.stream().filter(Answer::isCommitted).count();
            long[] busy = answers.stream()
                    .filter(Answer::isBusy)
                    .mapToLong(Answer::millis)
                    .sorted()
                    .toArray();
            return String.format(
                    Locale.ROOT,
                    "%6.1f %9.2f %6d %13d %13d %8d %11d %8d",
                    (double) rate / CAPACITY,
                    (double) commits / SECONDS / CAPACITY,
                    busy.length,
                    busy.length == 0 ? 0 : busy[busy.length / 2],
                    answers.size() - commits - busy.length,
                    provider.cancels.get(),
                    unfinished,
                    heap);
        }
    }

    private static List<Future<Answer>> offer(Tcc tcc, int rate, long start) throws InterruptedException {
        ExecutorService customers = Executors.newCachedThreadPool();
        List<Future<Answer>> orders = new ArrayList<>();
        for (int i = 0; i < rate * (WARM_UP_SECONDS + SECONDS); i++) {
            TimeUnit.NANOSECONDS.sleep(start + TimeUnit.SECONDS.toNanos(i) / rate - System.nanoTime());
            String gid = "order-" + i;
            orders.add(customers.submit(() -> order(tcc, gid)));
        }
        customers.shutdown();
        return orders;
    }

    private static Answer order(Tcc tcc, String gid) throws InterruptedException {
        long began = System.nanoTime();
        boolean isCommitted = tcc.begin(gid).run(tx -> tx.call(CARD, "1500")) instanceof Outcome.Committed;
        long answeredAt = System.nanoTime();
        boolean isBusy = !isCommitted
                && tcc.abortCause(gid)
                        .filter(cause -> cause.code() == AbortCode.BUSY)
                        .isPresent();
        return new Answer(isCommitted, isBusy, TimeUnit.NANOSECONDS.toMillis(answeredAt - began), answeredAt);
    }

    private static final class Provider implements OutsideSteps<String, String> {
        private final AtomicInteger cancels = new AtomicInteger();
        private final Semaphore workers = new Semaphore(4, true);

        private void serve() throws InterruptedException {
            workers.acquire();
            try {
                TimeUnit.MILLISECONDS.sleep(CALL.toMillis());
            } finally {
                workers.release();
            }
        }

        @Override
        public String onTry(OutsideCall call, String cents) throws InterruptedException {
            serve();
            return call.key();
        }

        @Override
        public void onConfirm(OutsideCall call, String cents, @Nullable String id) throws InterruptedException {
            serve();
        }

        @Override
        public void onCancel(OutsideCall call, String cents, @Nullable String id) throws InterruptedException {
            cancels.incrementAndGet();
            serve();
        }
    }

    void print() {
        System.out.printf(
                "%nOverload: load and commits as multiples of the capacity%n%6s %9s %6s %13s %13s %8s %11s %8s%n",
                "load", "commits", "busy", "ms until busy", "other aborts", "undone", "unfinished", "heap MB");
        rows.forEach(System.out::println);
    }
}
