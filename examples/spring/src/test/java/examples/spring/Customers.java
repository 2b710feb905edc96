package examples.spring;

import io.coordkit.testkit.Patiently;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends 16 orders at a time. Half of the customers retry an order without an answer, and the others give it up. */
final class Customers implements AutoCloseable {
    private static final int AT_A_TIME = 16;
    private static final Duration MAX_WAIT = Duration.ofMinutes(3);

    /** An order that the shop has accepted. */
    record Purchase(long id, String sku, int quantity) {}

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME);
    private final List<Future<?>> running = new ArrayList<>();
    private final Queue<Purchase> accepted = new ConcurrentLinkedQueue<>();
    private final AtomicInteger givenUp = new AtomicInteger();
    private final Service shop;
    private volatile boolean open = true;

    Customers(Service shop) {
        this.shop = shop;
    }

    void begin() {
        for (int i = 0; i < AT_A_TIME; i++) {
            int customer = i;
            running.add(threads.submit(() -> {
                for (int order = 0; open; order++) {
                    String sku = (customer + order) % 4 == 0 ? "teapot" : "tea"; // teapots are soon sold out
                    order(customer + "-" + order, sku, 1 + order % 3, customer % 2 == 0);
                }
                return null;
            }));
        }
    }

    private void order(String key, String sku, int quantity, boolean repeats) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(shop.url("/orders/" + key)))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString("{\"sku\":\"" + sku + "\",\"quantity\":" + quantity + "}"))
                .build();
        long began = System.nanoTime();
        while (true) {
            try {
                HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() == 200) {
                    accepted.add(new Purchase(Long.parseLong(answer.body()), sku, quantity));
                    return;
                }
                if (answer.statusCode() == 409) {
                    return;
                }
            } catch (ConnectException down) {
                if (!repeats && open) { // the shop has not seen this order
                    Patiently.pause(began);
                    continue;
                }
            } catch (IOException killed) {
                // The order may be accepted or not.
            }
            if (!repeats || !open) {
                givenUp.incrementAndGet();
                return;
            }
            Patiently.pause(began);
        }
    }

    void awaitMoreOrders(int count) {
        int goal = accepted.size() + count;
        Patiently.await(count + " more accepted orders", MAX_WAIT, () -> accepted.size() >= goal);
    }

    /** Lets the running orders end, and returns all accepted ones. */
    List<Purchase> finish() throws InterruptedException, ExecutionException {
        open = false;
        for (Future<?> customer : running) {
            customer.get();
        }
        return List.copyOf(accepted);
    }

    /** The number of orders whose outcome no customer knows. */
    int givenUp() {
        return givenUp.get();
    }

    @Override
    public void close() {
        open = false;
        threads.shutdownNow();
    }
}
