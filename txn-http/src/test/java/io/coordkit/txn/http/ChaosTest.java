package io.coordkit.txn.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls and outcome queries pass proxies that lose, repeat and delay them, and sometimes answer by themselves. To
 * repeat the choices of a run, set {@code coordkit.seed} to its printed seed.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("extended")
class ChaosTest {
    private static final int CLIENTS = 8;

    private final Random random = new Random(TestSize.seed(getClass()));
    private final AtomicInteger underWay = new AtomicInteger();

    private RawServer chaosBefore(URI target) throws IOException {
        return new RawServer((request, connection) -> {
            underWay.incrementAndGet();
            try {
                pass(request, connection, target);
            } finally {
                underWay.decrementAndGet();
            }
        });
    }

    private void pass(String request, Socket connection, URI target) throws IOException, InterruptedException {
        switch (random.nextInt(16)) {
            case 0 -> connection.close();
            case 1 -> {
                RawHttp.exchange(target, request);
                connection.close();
            }
            case 2 -> {
                RawHttp.write(connection, RawHttp.exchange(target, request));
                arriveLate(request, target);
            }
            case 3 -> {
                connection.close();
                arriveLate(request, target);
            }
            case 4 -> {
                String answer = RawHttp.exchange(target, request);
                RawHttp.write(connection, answer.substring(0, random.nextInt(answer.length())));
                connection.close();
            }
            case 5 -> RawHttp.write(connection, RawHttp.message("HTTP/1.1 200 OK", ""));
            case 6 -> RawHttp.write(connection, RawHttp.message("HTTP/1.1 409 Conflict", ""));
            default -> RawHttp.write(connection, RawHttp.exchange(target, request));
        }
    }

    private void arriveLate(String request, URI target) throws IOException, InterruptedException {
        TimeUnit.MILLISECONDS.sleep(random.nextInt(60));
        RawHttp.exchange(target, request);
    }

    @Test
    void eachOrderIsDoneOnceOrNotAtAll(@TempDir Path log) throws Exception {
        try (OrdersLog orders = new OrdersLog();
                RawServer toLog = chaosBefore(orders.url());
                InquiryEndpoint asking = Calls.inquiries(toLog.url());
                Shop shop = new Shop(new Effects(), asking, call -> {});
                TxnServer server = Calls.serve(shop.handler());
                RawServer toShop = chaosBefore(Calls.url(server.port()));
                Coordkit kit = Shop.coordinator(log, toShop.url(), Map.of())) {
            orders.answerFrom(kit.tcc());
            List<Callable<Outcome<String>>> runs = new ArrayList<>();
            for (int i = 0; i < TestSize.of(80, 2000); i++) {
                String gid = (i % 10 == 0 ? Shop.UNPAID : i % 10 < 3 ? "hurried" : "plain") + i;
                // With little time, tries and cancels overtake each other.
                Duration timeout =
                        gid.startsWith("hurried") ? Duration.ofMillis(1 + random.nextInt(40)) : Calls.MAX_WAIT;
                runs.add(() -> Shop.order(kit.tcc(), gid, timeout));
            }
            List<Outcome<String>> outcomes = Crowd.share(runs, CLIENTS, Duration.ofMinutes(10));

            Patiently.await("no message is under way", Calls.MAX_WAIT, () -> underWay.get() == 0);
            shop.awaitNoReservation();
            for (Outcome<String> outcome : outcomes) {
                boolean committed = kit.tcc().resolve(outcome.gid()).state().isCommit();
                if (!outcome.gid().startsWith("hurried")) {
                    assertThat(committed)
                            .as("%s", outcome)
                            .isEqualTo(outcome.gid().startsWith("plain"));
                }
                shop.assertAllOrNothing(outcome.gid(), committed);
            }
        }
    }
}
