package io.coordkit.testkit.txn;

import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A payment service for tests, which can lose and delay requests and answers. It gives only one of the two guarantees
 * about idempotency keys that {@code docs/guides/outside-calls.md} describes. If a key is new or the service has
 * forgotten it, the service authorises or captures the payment again. It fails if a key comes again with other data.
 * Thread-safe.
 */
public final class PaymentService {
    private static final String DECLINED = "";

    private final boolean remembersCancels;
    private final Map<String, String> dataByKey = new HashMap<>();
    private final Map<String, String> answersByKey = new HashMap<>();
    private final Set<String> cancelledKeys = new HashSet<>();
    private final Set<String> open = new HashSet<>();
    private final Set<String> captured = new HashSet<>();
    private final List<String> keys = new ArrayList<>();
    private int authorisations;
    private int payments;
    private volatile boolean declines;
    private volatile Network network = (operation, isAnswer) -> {};

    /** Simulates the network between a participant and the payment service. */
    @FunctionalInterface
    public interface Network {
        /**
         * Is called for each request and each answer on its way. Block to delay the message, or throw an exception to
         * lose it.
         */
        void pass(Operation operation, boolean isAnswer) throws IOException, InterruptedException;
    }

    /**
     * Creates a service without payments.
     *
     * @param remembersCancels true if it can cancel by the key of a try, and then refuses that key. False if it repeats
     *     its answers, also refusals, and can cancel only by the ID of an authorisation
     */
    public PaymentService(boolean remembersCancels) {
        this.remembersCancels = remembersCancels;
    }

    /** True if the service can cancel by the key of a try; false if it repeats its answers instead. */
    public boolean remembersCancels() {
        return remembersCancels;
    }

    /** Sends all further messages through this network. */
    public void use(Network newNetwork) {
        network = newNetwork;
    }

    /** Sets whether new authorisations are declined. */
    public void decline(boolean newDeclines) {
        declines = newDeclines;
    }

    /**
     * Returns the ID of an authorisation.
     *
     * @throws RefusedException with the business code {@code declined}
     */
    public String authorise(String key, String order) throws Exception {
        String id = send(Operation.TRY, key, order, () -> {
            if (cancelledKeys.contains(key)) {
                return DECLINED;
            }
            if (!answersByKey.containsKey(key) && !declines) {
                String next = "authorisation-" + ++authorisations;
                open.add(next);
                answersByKey.put(key, next);
            } else if (!remembersCancels) {
                answersByKey.putIfAbsent(key, DECLINED);
            }
            return answersByKey.getOrDefault(key, DECLINED);
        });
        if (id.equals(DECLINED)) {
            throw new RefusedException("declined", "the card was declined \u20ac");
        }
        return id;
    }

    /** Takes the money of the authorisation with this ID. */
    public void capture(String key, @Nullable String id) throws Exception {
        send(Operation.CONFIRM, key, String.valueOf(id), () -> {
            if (!open.remove(id) && !captured.contains(id)) {
                throw new IOException(id + " is unknown or cancelled");
            }
            captured.add(id);
            payments += answersByKey.put(key, "captured") == null ? 1 : 0;
            return "captured";
        });
    }

    /** Gives an authorisation back. */
    public void cancel(String key, String tryKey, @Nullable String id) throws Exception {
        send(Operation.CANCEL, key, tryKey + " " + id, () -> {
            String found = id == null && remembersCancels ? answersByKey.getOrDefault(tryKey, DECLINED) : id;
            if (found == null || captured.contains(found)) {
                throw new IOException(found + " is unknown or captured");
            }
            if (remembersCancels) {
                cancelledKeys.add(tryKey);
            }
            open.remove(found);
            return "cancelled";
        });
    }

    private String send(Operation operation, String key, String data, Callable<String> work) throws Exception {
        network.pass(operation, false);
        String answer;
        synchronized (this) {
            keys.add(key);
            if (!dataByKey.computeIfAbsent(key, any -> data).equals(data)) {
                throw new IOException("key " + key + " was used with other data");
            }
            answer = work.call();
        }
        network.pass(operation, true);
        return answer;
    }

    /** Forgets all keys, as a real service does after some time. */
    public synchronized void forgetKeys() {
        dataByKey.clear();
        answersByKey.clear();
        cancelledKeys.clear();
    }

    /** The keys of all requests that have arrived, in their order. */
    public synchronized List<String> keys() {
        return List.copyOf(keys);
    }

    /** How often money was taken. */
    public synchronized int payments() {
        return payments;
    }

    /** The number of authorisations that are neither captured nor cancelled. */
    public synchronized int openAuthorisations() {
        return open.size();
    }
}
