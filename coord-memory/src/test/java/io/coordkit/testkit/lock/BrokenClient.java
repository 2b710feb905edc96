package io.coordkit.testkit.lock;

import io.coordkit.lock.CountingSemaphore;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.LockedBody;
import io.coordkit.lock.MultiLock;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.lock.WrappedSides;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Wraps a correct client, and breaks the rules that no backend could break. */
final class BrokenClient implements LockClient {
    private static final Duration WAIT_OF_A_CANDIDATE = Duration.ofDays(1);

    private final LockClient client;
    private final LockFault fault;

    BrokenClient(LockClient client, LockFault fault) {
        this.client = client;
        this.fault = fault;
    }

    @Override
    public Mutex mutex(String name) {
        if (fault == LockFault.L15_ACCEPTS_ANY_NAME && name.isEmpty()) {
            return client.mutex("empty");
        }
        return new BrokenMutex(client.mutex(name), this::face);
    }

    @Override
    public MultiLock multiLock(Collection<String> names) {
        return switch (fault) {
            case L40_WHAT_WAS_TAKEN_TOGETHER_STAYS, L42_NOBODY_IS_TOLD_OF_A_LOSS_OF_SEVERAL ->
                new ForSeveral(List.of()).multiLock(names);
            case L41_THREE_ARE_TAKEN_BACKWARDS ->
                new ForSeveral(names.size() == 3 ? List.copyOf(new TreeSet<>(names)) : List.of()).multiLock(names);
            default -> LockClient.super.multiLock(names);
        };
    }

    @Override
    public ReadWriteMutex readWrite(String name) {
        if (fault == LockFault.L85_READERS_AND_WRITERS_IGNORE_THEIR_LEASES) {
            return WrappedSides.of(client.readWrite(name), side -> new BrokenMutex(side, this::face) {
                @Override
                public Mutex withLease(Duration atLeast, Duration atMost) {
                    return side;
                }
            });
        }
        if (fault == LockFault.L86_EACH_WAITER_TRIES_THE_STORE_FIRST) {
            return WrappedSides.of(client.readWrite(name), this::tryingFirst);
        }
        boolean apart = fault == LockFault.L77_EACH_CLIENT_HAS_ITS_OWN_READ_WRITE_LOCK;
        return client.readWrite(apart ? name + System.identityHashCode(this) : name);
    }

    @Override
    public LockAdmin admin() {
        return client.admin();
    }

    @Override
    public CountingSemaphore semaphore(String name, int permits) {
        return switch (fault) {
            case L57_ONE_PERMIT_MORE -> client.semaphore(name, permits < 1 || permits > 5 ? permits : permits + 1);
            case L58_A_PERMIT_THAT_IS_GIVEN_UP_STAYS -> new ForSeveral(List.of()).semaphore(name, permits);
            case L59_PERMITS_ARE_FORCED_INTO_THEIR_RANGE ->
                client.semaphore(name, Math.max(1, Math.min(permits, CountingSemaphore.MOST_PERMITS)));
            default -> client.semaphore(name, permits);
        };
    }

    /** The client for several locks. It swaps the given names: the first with the last, and so on. */
    private final class ForSeveral implements LockClient {
        private final List<String> reversed;

        ForSeveral(List<String> reversed) {
            this.reversed = reversed;
        }

        @Override
        public Mutex mutex(String name) {
            int position = reversed.indexOf(name);
            return new BrokenMutex(
                    client.mutex(position < 0 ? name : reversed.get(reversed.size() - 1 - position)), this::face);
        }

        private Hold face(Hold hold) {
            return switch (fault) {
                case L40_WHAT_WAS_TAKEN_TOGETHER_STAYS, L58_A_PERMIT_THAT_IS_GIVEN_UP_STAYS ->
                    new HoldFace(hold) {
                        @Override
                        public void close() {
                            // the fault
                        }
                    };
                case L42_NOBODY_IS_TOLD_OF_A_LOSS_OF_SEVERAL -> new SilentHold(hold);
                default -> hold;
            };
        }

        @Override
        public ReadWriteMutex readWrite(String name) {
            return client.readWrite(name);
        }

        @Override
        public LockAdmin admin() {
            return client.admin();
        }

        @Override
        public LockGuarantees guarantees() {
            return client.guarantees();
        }

        @Override
        public void close() {
            client.close();
        }
    }

    @Override
    public LockGuarantees guarantees() {
        return client.guarantees();
    }

    @Override
    public void close() {
        if (fault != LockFault.L17_CLOSE_DOES_NOTHING) {
            client.close();
        }
    }

    private class BrokenMutex implements Mutex {
        private final Mutex mutex;
        private final UnaryOperator<Hold> face;

        BrokenMutex(Mutex mutex, UnaryOperator<Hold> face) {
            this.mutex = mutex;
            this.face = face;
        }

        @Override
        public String name() {
            return mutex.name();
        }

        @Override
        public Optional<Hold> tryAcquire() throws InterruptedException {
            try {
                return mutex.tryAcquire().map(face);
            } catch (LockUnreachableException e) {
                if (fault == LockFault.L16_UNREACHABLE_IS_CALLED_BUSY) {
                    return Optional.empty();
                }
                throw withoutReason(e);
            }
        }

        private LockUnreachableException withoutReason(LockUnreachableException failure) {
            return fault == LockFault.L32_THE_ROUND_TRIP_IS_NOT_TOLD
                    ? new LockUnreachableException(name(), "something is wrong", failure)
                    : failure;
        }

        @Override
        public Optional<Hold> tryAcquire(Duration wait) throws InterruptedException {
            return mutex.tryAcquire(wait).map(face);
        }

        @Override
        public Hold acquire(Duration wait) throws InterruptedException {
            if (fault == LockFault.L43_EVERYBODY_LEADS && wait.equals(WAIT_OF_A_CANDIDATE)) {
                return client.mutex(UUID.randomUUID().toString()).acquire(wait);
            }
            if (fault == LockFault.L44_A_LEADER_IS_NOT_INTERRUPTED && wait.equals(WAIT_OF_A_CANDIDATE)) {
                return new SilentHold(mutex.acquire(wait));
            }
            try {
                return face.apply(mutex.acquire(wait));
            } catch (LockTimeoutException e) {
                if (fault == LockFault.L4_BUSY_IS_CALLED_UNREACHABLE) {
                    throw new LockUnreachableException(name(), "no idea", e);
                }
                throw e;
            }
        }

        @Override
        public CompletableFuture<Hold> acquireAsync(Duration wait) {
            CompletableFuture<Hold> future = mutex.acquireAsync(wait);
            return fault == LockFault.L5_CANCELLING_DOES_NOT_WITHDRAW ? future.copy() : future;
        }

        @Override
        public <T, E extends Exception> T call(Duration wait, LockedBody<T, E> body) throws InterruptedException, E {
            if (fault == LockFault.L20_CALL_DOES_NOT_MIND_A_LOSS) {
                try (Hold hold = mutex.acquire(wait)) {
                    return body.run(hold);
                }
            }
            return mutex.call(wait, body);
        }

        @Override
        public Mutex withLease(Duration atLeast, Duration atMost) {
            if (fault == LockFault.L83_EACH_LEASED_WAITER_TRIES_THE_STORE_FIRST) {
                return tryingFirst(mutex.withLease(atLeast, atMost));
            }
            boolean forced = fault == LockFault.L67_A_LEASE_IS_FORCED_INTO_ITS_RANGE;
            return new BrokenMutex(
                    forced ? mutex.withLease(Duration.ZERO, Duration.ofSeconds(1)) : mutex.withLease(atLeast, atMost),
                    face);
        }

        @Override
        public FencedLock asReentrantLock() {
            return new BrokenLock(mutex, fault);
        }
    }

    private Mutex tryingFirst(Mutex lock) {
        return new BrokenMutex(lock, this::face) {
            @Override
            public CompletableFuture<Hold> acquireAsync(Duration wait) {
                try {
                    return lock.tryAcquire()
                            .map(CompletableFuture::completedFuture)
                            .orElseGet(() -> lock.acquireAsync(wait));
                } catch (InterruptedException e) {
                    return CompletableFuture.failedFuture(e);
                }
            }
        };
    }

    private Hold face(Hold hold) {
        return switch (fault) {
            case L3_REENTRY_DOES_NOT_COUNT -> new UncountedHold(hold);
            case L24_CHECK_KNOWS_ONLY_WHAT_IT_WAS_TOLD -> new CallbackHold(hold);
            case L69_AN_UNANSWERED_EXTENSION_COUNTS,
                    L71_AN_EXTENSION_DROPS_THE_MINIMUM_TIME,
                    L72_NOBODY_WAITS_FOR_A_RELEASE -> new CarelessHold(hold, fault);
            default -> hold;
        };
    }

    /** Never runs its {@code onLost} actions. */
    private static final class SilentHold extends HoldFace {
        SilentHold(Hold hold) {
            super(hold);
        }

        @Override
        public void onLost(Runnable action) {
            // the fault
        }
    }

    /** Does not count re-entries. */
    private static final class UncountedHold extends HoldFace {
        UncountedHold(Hold hold) {
            super(hold);
        }

        @Override
        public Hold reenter() {
            hold.check();
            return this;
        }
    }

    /** Notices a loss only through {@code onLost}. */
    private static final class CallbackHold extends HoldFace {
        private volatile boolean lossReported;

        CallbackHold(Hold hold) {
            super(hold);
            hold.onLost(() -> lossReported = true);
        }

        @Override
        public void check() {
            if (lossReported) {
                hold.check();
            }
        }
    }
}
