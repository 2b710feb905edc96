package io.coordkit.samples.checkout;

import io.coordkit.samples.data.OrderFile;
import io.coordkit.samples.service.StartupException;
import io.grpc.StatusRuntimeException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** One run of the checkout: reads the file, places the orders and checks the ledger. Not thread-safe. */
final class CheckoutRun {
    private static final int KILL_AT_PERCENT = 40;
    private static final int BREACHES_SHOWN = 100;
    private static final int REJECTED_SHOWN = 100;

    private final OrderClient client;
    private final Path orders;
    private final Charset encoding;
    private final int repeat;
    private final int concurrency;
    private final Duration drain;
    private final Optional<EmbeddedServices> services;
    private final PrintStream out = System.out;
    private boolean killInventory;

    /** @param repeat how often to place the orders of the file */
    CheckoutRun(
            OrderClient client,
            Path orders,
            Charset encoding,
            int repeat,
            int concurrency,
            Duration drain,
            Optional<EmbeddedServices> services) {
        this.client = client;
        this.orders = orders;
        this.encoding = encoding;
        this.repeat = repeat;
        this.concurrency = concurrency;
        this.drain = drain;
        this.services = services;
    }

    /** Makes this run kill the inventory service and restart it. */
    void killInventory() {
        killInventory = true;
    }

    /** Returns the exit code: 0 if the ledger balances and an order was confirmed, otherwise 1. */
    int run() throws InterruptedException {
        OrderFile.Content content =
                OrderFile.read(orders, encoding, client.catalogue().keySet());
        printRejected(content);
        Map<String, OrderFile.Order> wanted = content.repeated(repeat);
        AnswerCounts counts = new AnswerCounts();
        OrderRate rate = new OrderRate(System::nanoTime);
        long began = System.nanoTime();
        place(wanted, counts, rate);
        double seconds = (System.nanoTime() - began) / 1e9;
        String perSecond = killInventory || counts.unansweredOrders() > 0 ? "" : rate.text(wanted.size());
        out.printf(
                Locale.ROOT,
                "%,d orders in %.1f s%s: %s%n",
                wanted.size(),
                seconds,
                perSecond,
                counts.summary(content));
        int exit = check(wanted, counts);
        if (exit == 0 && !counts.hasConfirmed()) {
            out.println("Nothing was placed: " + orders.getFileName()
                    + (wanted.isEmpty() ? " has no order without a mistake" : " has no order that was confirmed"));
            return 1;
        }
        return exit;
    }

    private void printRejected(OrderFile.Content content) {
        List<OrderFile.Rejected> rejected = content.rejected();
        rejected.stream()
                .limit(REJECTED_SHOWN)
                .forEach(line -> System.err.println(
                        orders.getFileName() + ":" + line.lineNumber() + ": rejected: " + line.why()));
        if (rejected.size() > REJECTED_SHOWN) {
            System.err.println(
                    orders.getFileName() + ": " + (rejected.size() - REJECTED_SHOWN) + " more lines rejected");
        }
    }

    private void place(Map<String, OrderFile.Order> wanted, AnswerCounts counts, OrderRate rate)
            throws InterruptedException {
        CompletableFuture<Void> kill = new CompletableFuture<>();
        AtomicBoolean killed = new AtomicBoolean();
        int killAt = killInventory ? Math.max(1, wanted.size() * KILL_AT_PERCENT / 100) : 0;
        try (ProgressLine line = ProgressLine.start("Placing", wanted.size(), out)) {
            OrderSender sender = new OrderSender(
                    client,
                    () -> services.map(EmbeddedServices::orderIsAlive).orElse(true),
                    () -> killed.get() && !kill.isDone(),
                    counts,
                    done -> {
                        line.step();
                        rate.completed(done);
                        if (done == killAt) {
                            killed.set(true);
                            new Thread(() -> killAndRestart(done, wanted.size(), line, kill), "kill-inventory").start();
                        }
                    },
                    wanted.values());
            sender.run(concurrency);
            if (killAt > 0 && !wanted.isEmpty()) {
                kill.join();
            }
        } catch (CompletionException e) {
            throw new StartupException("the inventory service did not restart: " + e.getMessage(), e);
        }
    }

    private void killAndRestart(int done, int all, ProgressLine line, CompletableFuture<Void> end) {
        EmbeddedServices embedded = services.orElseThrow();
        try {
            long pid = embedded.killInventory();
            line.say(String.format(
                    Locale.ROOT, "Killed inventory (kill -9, process %d) after %,d of %,d orders", pid, done, all));
            embedded.restartInventory();
            line.say("Inventory runs again, on the same port and with the same data");
            end.complete(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            end.completeExceptionally(e);
        } catch (RuntimeException e) {
            end.completeExceptionally(e);
        }
    }

    private int check(Map<String, OrderFile.Order> wanted, AnswerCounts counts) {
        Snapshot snapshot;
        try {
            snapshot = client.audit(drain);
        } catch (StatusRuntimeException e) {
            out.println("Ledger breach: the ledger cannot be read, because the order service does not answer ("
                    + OrderClient.why(e) + "). " + counts.unansweredOrders()
                    + " orders have no answer. Run again with the same data to complete them");
            return 1;
        }
        out.println();
        LedgerReport.table(snapshot).forEach(out::println);
        out.println();
        Set<String> expected = new LinkedHashSet<>(wanted.keySet());
        counts.refusedOrders().forEach(expected::remove);
        List<String> breaches = Ledger.breaches(snapshot, expected);
        if (breaches.isEmpty()) {
            out.println(LedgerReport.balanced(snapshot));
            return 0;
        }
        if (breaches.size() > BREACHES_SHOWN) {
            out.println("The ledger has " + breaches.size() + " breaches. The first " + BREACHES_SHOWN + " are:");
        }
        breaches.stream().limit(BREACHES_SHOWN).forEach(breach -> out.println("Ledger breach: " + breach));
        return 1;
    }
}
