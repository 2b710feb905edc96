package io.coordkit.testkit.lock.late;

import static io.coordkit.testkit.lock.late.MessageFault.DELAY_ANSWER;
import static io.coordkit.testkit.lock.late.MessageFault.DELAY_REQUEST;
import static io.coordkit.testkit.lock.late.MessageFault.DROP_ANSWER;
import static io.coordkit.testkit.lock.late.MessageFault.DROP_REQUEST;
import static io.coordkit.testkit.lock.late.MessageFault.NONE;
import static io.coordkit.testkit.lock.late.MessageFault.REORDER;
import static io.coordkit.testkit.lock.late.MessageFault.REPEAT;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The way from one client to one server. It chooses the fault for each request, and keeps the late requests.
 *
 * <p>Most errors need several faults on the same lock, in a certain order. Independent random choices would rarely find
 * them. So a fault is often followed by another one on the same lock. And a late request usually arrives directly
 * after one of the next requests for its lock. Thread-safe.
 */
final class FaultyRoute {
    private static final List<MessageFault> FAULTS =
            List.of(DELAY_REQUEST, DELAY_ANSWER, DROP_REQUEST, DROP_ANSWER, REORDER, REORDER);
    private static final double NEXT_FAULT = 0.6;
    private static final double SAME_FAULT = 0.85;
    private static final double REPEAT_AFTER_FAULT = 0.6;
    private static final double LONG_DELAY = 0.15;
    private static final int MAX_OVERTAKERS = 4;

    private final LateMessagesRun run;
    private final String name;
    private final StoreProtocol protocol;
    private final Random random;
    private final BooleanSupplier unreliable;

    /** Faults are drawn without replacement, so that a short run has all of them. */
    private final List<MessageFault> undrawn = new ArrayList<>();

    private final Map<LockHistory, MessageFault> lastFaults = new HashMap<>();
    private final Queue<Late> underWay = new ConcurrentLinkedQueue<>();

    /** @param locks the locks whose names the request contains */
    record Request(String text, List<LockHistory> locks, MessageFault fault) {}

    /** @param overtakers how many requests for the same lock may still arrive before this one */
    private record Late(
            Request request, AtomicInteger overtakers, CompletableFuture<Void> due, CompletableFuture<?> arrived) {}

    FaultyRoute(LateMessagesRun run, String name, StoreProtocol protocol, Random random, BooleanSupplier unreliable) {
        this.run = run;
        this.name = name;
        this.protocol = protocol;
        this.random = random;
        this.unreliable = unreliable;
        FAULTS.forEach(fault -> run.expect(protocol + " " + fault));
        if (protocol.repeatRate() > 0) {
            run.expect(protocol + " " + REPEAT);
        }
    }

    /** Chooses the fault for a request that the client has sent. */
    Request enter(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        if (!unreliable.getAsBoolean()) {
            return new Request(text, List.of(), NONE);
        }
        List<LockHistory> locks = run.locksIn(text);
        Request request = new Request(text, locks, run.isOver() ? NONE : choose(locks));
        if (request.fault() == NONE) {
            note(request, "sends");
        } else {
            run.count(protocol + " " + request.fault());
            note(request, "sends with " + request.fault());
        }
        return request;
    }

    private synchronized MessageFault choose(List<LockHistory> locks) {
        if (locks.isEmpty()) {
            // Never retried, because such a request may belong to its connection, as a subscription does.
            return chance(protocol.faultRate()) ? draw() : NONE;
        }
        MessageFault last = lastFaults.remove(locks.get(0));
        if (chance(last == null ? protocol.faultRate() : NEXT_FAULT)) {
            MessageFault fault = last != null && chance(SAME_FAULT) ? last : draw();
            lastFaults.put(locks.get(0), fault);
            return fault;
        }
        boolean repeats =
                protocol.repeatRate() > 0 && chance(last == null ? protocol.repeatRate() : REPEAT_AFTER_FAULT);
        return repeats ? REPEAT : NONE;
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    private MessageFault draw() {
        if (undrawn.isEmpty()) {
            undrawn.addAll(FAULTS);
            Collections.shuffle(undrawn, random);
        }
        return undrawn.remove(0);
    }

    /** Completes after a random time. Most delays are short, but some are longer than a TTL. */
    CompletableFuture<Void> delay() {
        return run.pause(run.ttls(random.nextDouble(chance(LONG_DELAY) ? 1.5 : 0.1)));
    }

    /**
     * Sends a request after later ones, or after one to two TTLs.
     *
     * @param send sends the request, and completes when the store has carried it out
     */
    void sendLate(Request request, Supplier<CompletableFuture<?>> send) {
        CompletableFuture<Void> due = run.pause(run.ttls(random.nextDouble(1, 2)));
        CompletableFuture<?> arrived = due.thenCompose(now -> {
                    note(request, "delivers late");
                    request.locks().forEach(LockHistory::lateRequestArrived);
                    return send.get();
                })
                .handle((answer, failure) -> true);
        Late late = new Late(request, new AtomicInteger(1 + random.nextInt(MAX_OVERTAKERS)), due, arrived);
        underWay.add(late);
        var _ = arrived.thenRun(() -> underWay.remove(late));
    }

    /** Reports that a request has reached the store. Completes when the late requests that follow it have arrived. */
    CompletableFuture<Void> overtake(Request request) {
        List<CompletableFuture<?>> following = new ArrayList<>();
        for (Late late : underWay) {
            if (!Collections.disjoint(late.request().locks(), request.locks())
                    && late.overtakers().decrementAndGet() == 0) {
                late.due().complete(null);
                following.add(late.arrived());
            }
        }
        return CompletableFuture.allOf(following.toArray(CompletableFuture<?>[]::new));
    }

    boolean hasLateRequests() {
        return !underWay.isEmpty();
    }

    private void note(Request request, String event) {
        request.locks().forEach(lock -> lock.noteMessage(name + " " + event, request.text()));
    }
}
