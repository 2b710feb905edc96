package io.coordkit.txn.saga.crash;

import com.sun.net.httpserver.HttpServer;
import io.coordkit.saga.SagaContext;
import io.coordkit.txn.RefusedException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The service of a third party, which survives all crashes. It knows duplicate calls only by their keys. */
final class OutsideBank implements AutoCloseable {
    private static final int DONE = 200;
    private static final int REFUSED = 409;

    private final HttpServer server;
    private final Map<String, Integer> answers = new HashMap<>();
    private final Map<String, Integer> amounts = new HashMap<>();
    private final List<Books.Entry> entries = new ArrayList<>();

    OutsideBank() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 500);
        server.createContext("/", exchange -> {
            try (exchange) {
                String[] words = exchange.getRequestURI().getQuery().split(",", -1);
                exchange.sendResponseHeaders(
                        answer(words[0], words[1], words[2], words[3], Integer.parseInt(words[4]), words[5]), -1);
            }
        });
        server.start();
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    /** @param operation {@code book}, {@code undo} by an amount, or {@code cancel} by the key of the action */
    static String call(URI uri, String operation, SagaContext.Outside step, String name, @Nullable String amount)
            throws IOException {
        String query = String.join(",", operation, step.key(), step.actionKey(), step.sagaId(), name, amount);
        HttpURLConnection request =
                (HttpURLConnection) URI.create(uri + "?" + query).toURL().openConnection();
        return switch (request.getResponseCode()) {
            case DONE -> String.valueOf(amount);
            case REFUSED -> throw new RefusedException("the account is closed");
            default -> throw new IOException("status " + request.getResponseCode());
        };
    }

    private synchronized int answer(
            String operation, String key, String actionKey, String saga, int step, String amount) {
        Integer earlier = answers.get(key);
        if (earlier != null) {
            return earlier;
        }
        int answer = DONE;
        if (operation.equals("undo")) {
            entries.add(new Books.Entry(saga, step, -Integer.parseInt(amount)));
        } else if (operation.equals("cancel")) {
            answers.put(actionKey, REFUSED);
            Integer booked = amounts.get(actionKey);
            if (booked != null) {
                entries.add(new Books.Entry(saga, step, -booked));
            }
        } else if (Transfer.of(saga).refuses(step)) {
            answer = REFUSED;
        } else {
            amounts.put(key, Integer.parseInt(amount));
            entries.add(new Books.Entry(saga, step, Integer.parseInt(amount)));
        }
        answers.put(key, answer);
        return answer;
    }

    synchronized List<Books.Entry> entries() {
        return List.copyOf(entries);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
