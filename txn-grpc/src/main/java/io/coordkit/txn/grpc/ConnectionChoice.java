package io.coordkit.txn.grpc;

import io.coordkit.txn.grpc.v1.ParticipantGrpc;
import io.coordkit.txn.spi.TxnProposal;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the connection for each call of a {@link ConnectionBalancer}: round robin, except that a branch is pinned to
 * the connection of its first call. An {@code XaParticipant} holds the database connection that prepared the branch,
 * and on MySQL no other instance can commit it. Thread-safe.
 */
final class ConnectionChoice {
    /** A pin may never see its decision, for example after a takeover. It expires this long after the deadline. */
    private static final Duration AFTER_DEADLINE = Duration.ofMinutes(1);

    private final LongSupplier ticker;
    private final AtomicInteger turn =
            new AtomicInteger(ThreadLocalRandom.current().nextInt());
    private final Map<Branch, Pin> pins = new ConcurrentHashMap<>();

    private record Branch(String gid, String number) {}

    private record Pin(BalancedConnection connection, long expires) {}

    ConnectionChoice(LongSupplier ticker) {
        this.ticker = ticker;
    }

    /**
     * @param ready the connections that take new work
     * @param otherwise the result if the call needs one of them, and there is none
     */
    PickResult pick(PickSubchannelArgs call, List<BalancedConnection> ready, PickResult otherwise) {
        BranchHeaders headers = call.getCallOptions().getOption(BranchClientInterceptor.HEADERS);
        if (headers == null) {
            return ready.isEmpty() ? otherwise : next(ready).pick(status -> {});
        }
        Branch branch = new Branch(headers.gid(), headers.branch());
        BalancedConnection connection = choose(pins.get(branch), ready);
        if (connection == null) {
            return otherwise;
        }
        // A decision pins nothing: if the branch's instance is unknown, the retries must try the others.
        boolean decides = isDecision(call.getMethodDescriptor());
        if (!decides) {
            pins.put(branch, new Pin(connection, expiry(headers)));
        }
        if (connection.state() == BalancedConnection.State.PROBED) {
            return PickResult.withNoResult();
        }
        return connection.pick(status -> {
            if ((decides && status.isOk()) || status.getCode() == Status.Code.UNAVAILABLE) {
                pins.remove(branch);
            }
        });
    }

    /** If the pinned connection is lost, another one to the same address is the best guess. */
    private @Nullable BalancedConnection choose(@Nullable Pin pin, List<BalancedConnection> ready) {
        if (pin != null) {
            if (pin.connection().isConnected()) {
                return pin.connection();
            }
            List<BalancedConnection> sameAddress = ready.stream()
                    .filter(each -> each.address().equals(pin.connection().address()))
                    .toList();
            if (!sameAddress.isEmpty()) {
                return next(sameAddress);
            }
        }
        return ready.isEmpty() ? null : next(ready);
    }

    private BalancedConnection next(List<BalancedConnection> connections) {
        return connections.get(Math.floorMod(turn.getAndIncrement(), connections.size()));
    }

    private static boolean isDecision(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        return name.equals(ParticipantGrpc.getConfirmMethod().getFullMethodName())
                || name.equals(ParticipantGrpc.getCancelMethod().getFullMethodName());
    }

    private long expiry(BranchHeaders headers) {
        long secondsLeft =
                headers.origin().deadline().getEpochSecond() - Instant.now().getEpochSecond();
        long bounded = Math.max(0, Math.min(secondsLeft, TxnProposal.MAX_TIMEOUT.toSeconds()));
        return ticker.getAsLong() + AFTER_DEADLINE.plusSeconds(bounded).toNanos();
    }

    /** Forgets expired pins, and returns the connections of the others. */
    Set<BalancedConnection> pinned() {
        long now = ticker.getAsLong();
        pins.values().removeIf(pin -> now - pin.expires() >= 0);
        return pins.values().stream().map(Pin::connection).collect(Collectors.toSet());
    }
}
