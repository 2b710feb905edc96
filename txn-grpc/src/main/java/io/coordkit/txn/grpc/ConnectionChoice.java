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
 * and on MySQL no other instance can commit it.
 *
 * <p>If an instance answers a call with a failure, the retry goes to another one, because only that instance may be
 * broken. The exception is a try whose earlier attempt may have prepared the branch there. For the same reason,
 * a decision is retried there once. Thread-safe.
 */
final class ConnectionChoice {
    /** A pin may never see its decision, for example after a takeover. It expires this long after the deadline. */
    private static final Duration AFTER_DEADLINE = Duration.ofMinutes(1);

    private final LongSupplier ticker;
    private final AtomicInteger turn =
            new AtomicInteger(ThreadLocalRandom.current().nextInt());
    private final Map<Branch, Pin> pins = new ConcurrentHashMap<>();

    private record Branch(String gid, String number) {}

    /** What the calls that have ended say about a branch at the instance of its pin. */
    private enum Known {
        NOTHING,
        MAY_BE_PREPARED,
        DECISION_FAILED_ONCE,
        FAILED
    }

    private record Pin(BalancedConnection connection, long expires, Known known) {
        /** Returns the pin after a call other than a decision. Null if the connection is lost. */
        @Nullable
        Pin after(Status status) {
            boolean isClosing = RefusalStatuses.isClosing(status);
            if (status.getCode() == Status.Code.UNAVAILABLE && !isClosing) {
                return null;
            }
            boolean movesOn = isClosing || (isFailure(status) && known != Known.MAY_BE_PREPARED);
            return new Pin(connection, expires, movesOn ? Known.FAILED : Known.MAY_BE_PREPARED);
        }
    }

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
        Pin pin = pins.get(branch);
        BalancedConnection connection = choose(pin, ready);
        if (connection == null) {
            return otherwise;
        }
        // A decision pins nothing: if the branch's instance is unknown, the retries must try the others.
        boolean decides = isDecision(call.getMethodDescriptor());
        if (!decides) {
            Known known = pin == null || pin.known() == Known.FAILED ? Known.NOTHING : pin.known();
            pins.put(branch, new Pin(connection, expiry(headers), known));
        }
        if (connection.state() == BalancedConnection.State.PROBED) {
            return PickResult.withNoResult();
        }
        return connection.pick(status -> {
            if (!decides) {
                pins.computeIfPresent(branch, (same, now) -> now.after(status));
            } else if (pin != null && pin.known() == Known.MAY_BE_PREPARED && isRefusedHere(status)) {
                pins.replace(branch, new Pin(pin.connection(), pin.expires(), Known.DECISION_FAILED_ONCE));
            } else if (status.isOk() || isFailure(status) || (pin != null && pin.known() == Known.FAILED)) {
                pins.remove(branch);
            }
        });
    }

    /** Whether the call has ended, and without a vote. After a timeout or a reset, it may still run. */
    private static boolean isFailure(Status status) {
        return switch (status.getCode()) {
            case OK, FAILED_PRECONDITION, DEADLINE_EXCEEDED, CANCELLED, INTERNAL -> false;
            default -> true;
        };
    }

    /** Whether the instance still runs, and has answered with a failure. */
    private static boolean isRefusedHere(Status status) {
        return isFailure(status) && status.getCode() != Status.Code.UNAVAILABLE;
    }

    /** If the pinned connection is lost, another one to the same address is the best guess. */
    private @Nullable BalancedConnection choose(@Nullable Pin pin, List<BalancedConnection> ready) {
        if (pin != null) {
            boolean stays = pin.known() != Known.FAILED;
            if (stays && pin.connection().isConnected()) {
                return pin.connection();
            }
            List<BalancedConnection> preferred = ready.stream()
                    .filter(each -> each.address().equals(pin.connection().address()) == stays)
                    .toList();
            if (!preferred.isEmpty()) {
                return next(preferred);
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
