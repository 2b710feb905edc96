package io.coordkit.testkit.txn;

import io.coordkit.testkit.txn.ParticipantContract.EarlyCommit;
import io.coordkit.time.SystemScheduler;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A participant in memory with one fault in its guard. */
final class MemoryParticipant implements BranchEndpoint {
    /** A row of the guard: the last operation, and its call. */
    private record Row(Operation last, long epoch, BranchCall call) {
        String hash() {
            return call.payload().sha256();
        }
    }

    private static final int CROWD = 3;
    private static final Duration TTL = Duration.ofMillis(300);
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private final GuardFault fault;
    private final ParticipantFixture business;
    private final Map<String, Payload> results = new ConcurrentHashMap<>();
    private final Set<String> inDoubt = new HashSet<>();
    private final Set<String> locked = ConcurrentHashMap.newKeySet();
    private final Map<String, Row> rows = new HashMap<>();
    private final Map<String, Integer> effects = new HashMap<>();
    private final AtomicInteger inside = new AtomicInteger();
    private final CountDownLatch crowd = new CountDownLatch(1);
    private final InquiryEndpoint inquiries;
    private final SystemScheduler scheduler = new SystemScheduler("memory-participant");
    private volatile boolean isLockBusy;

    MemoryParticipant(GuardFault fault, ParticipantFixture business, InquiryEndpoint inquiries) {
        this.fault = fault;
        this.business = business;
        this.inquiries = inquiries;
    }

    @Override
    public void close() {
        scheduler.close();
    }

    Runnable lock(String gid, String branch) {
        locked.add(key(gid, branch));
        return () -> locked.remove(key(gid, branch));
    }

    Runnable holdLockOfSteps() {
        isLockBusy = true;
        return () -> isLockBusy = false;
    }

    private boolean lacksLock(BranchCall call) {
        return isLockBusy
                && switch (call.operation()) {
                    case CONFIRM -> fault != GuardFault.T95_CONFIRMS_WITHOUT_THE_LOCK;
                    case CANCEL ->
                        last(call) == Operation.TRY
                                ? fault != GuardFault.T95_CANCELS_WITHOUT_THE_LOCK
                                : fault == GuardFault.T95_LOCKS_THE_EMPTY_CANCEL;
                    default -> true;
                };
    }

    private void inquireLater(BranchCall call) {
        scheduler.schedule(TTL, () -> {
            boolean waits = fault == GuardFault.T36_WAITS_FOR_THE_LOCKED && !locked.isEmpty();
            if (waits || locked.contains(key(call.gid(), call.branch()))) {
                inquireLater(call);
                return;
            }
            Operation last = last(call);
            if (last == Operation.TRY || fault == GuardFault.T34_ASKS_ABOUT_WHAT_IS_ENDED) {
                inquireLater(call);
                String name = fault == GuardFault.T81_ASKS_WITH_ITS_OWN_NAME ? "own" : call.participant();
                inquiries
                        .ask(new Inquiry(call.gid(), call.branch(), told(call.origin()))
                                .about(name, call.payload().sha256()))
                        .whenComplete((reply, failure) -> told(call, reply, failure));
            }
        });
    }

    private TxnOrigin told(TxnOrigin origin) {
        long epoch = fault == GuardFault.T33_ASKS_WITH_ANOTHER_EPOCH ? origin.epoch() + 1 : origin.epoch();
        return new TxnOrigin(origin.home(), origin.coordinator(), epoch, origin.deadline());
    }

    private synchronized @Nullable Operation last(BranchCall call) {
        Row row = rows.get(key(call.gid(), call.branch()));
        return row == null ? null : row.last();
    }

    private void told(BranchCall call, @Nullable InquiryReply reply, @Nullable Throwable failure) {
        if (failure != null && fault == GuardFault.T32_TAKES_SILENCE_FOR_A_NO) {
            end(call, Operation.CANCEL, 1);
        } else if (reply instanceof InquiryReply.Confirm confirm) {
            boolean inverted = fault == GuardFault.T31_CANCELS_WHATEVER_IT_IS_TOLD;
            end(call, inverted ? Operation.CANCEL : Operation.CONFIRM, confirm.epoch());
        } else if (reply instanceof InquiryReply.Cancel cancel) {
            end(call, Operation.CANCEL, cancel.epoch());
        }
    }

    private void end(BranchCall call, Operation operation, long epoch) {
        if (isLockBusy && fault != GuardFault.T95_SWEEPS_WITHOUT_THE_LOCK) {
            return;
        }
        TxnOrigin origin = new TxnOrigin("home", "coordinator/1", Math.max(epoch, call.epoch()), call.deadline());
        answer(new BranchCall(
                call.gid(), call.branch(), call.participant(), operation, 1, origin, call.payload(), "told"));
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        if (lacksLock(call)) {
            return CompletableFuture.failedStage(new IllegalStateException("the lock is busy"));
        }
        boolean crowded = inside.incrementAndGet() > CROWD;
        try {
            if (fault == GuardFault.T30_GIVES_UP_UNDER_CONTENTION && contended(call)) {
                giveUpIf(crowded);
            }
            BranchReply reply = answer(call);
            if (call.operation() == Operation.TRY) {
                inquireLater(call);
            }
            return CompletableFuture.completedStage(reply);
        } catch (IllegalStateException e) {
            return CompletableFuture.failedStage(e);
        } finally {
            inside.decrementAndGet();
        }
    }

    @Override
    public CompletionStage<TryReply> tryForResult(BranchCall call) {
        return call(call).thenApply(reply -> {
            Payload result = results.get(key(call.gid(), call.branch()));
            boolean none =
                    result == null || (result.size() == 0 && fault == GuardFault.T40_TAKES_AN_EMPTY_RESULT_FOR_NONE);
            return none || reply instanceof BranchReply.Refused
                    ? TryReply.of(reply)
                    : TryReply.done(Objects.requireNonNull(result));
        });
    }

    /** Stores the result of a try, or passes it to a confirm or cancel. Returns false if it is too large. */
    private boolean passResult(String key, Operation operation) {
        if (operation == Operation.TRY) {
            byte[] result = business.nextResult();
            if (result.length <= Payload.MAX_BYTES) {
                results.put(key, Payload.of(result));
            }
            return result.length <= Payload.MAX_BYTES;
        }
        boolean forgets = operation == Operation.CONFIRM && fault == GuardFault.T38_FORGETS_THE_RESULT_AT_THE_CONFIRM;
        Payload result = forgets ? results.remove(key) : results.get(key);
        boolean hides = operation == Operation.CANCEL && fault == GuardFault.T39_CANCELS_WITHOUT_THE_RESULT;
        business.receivedResult(result == null || hides ? null : result.toByteArray());
        return true;
    }

    /** Fails if enough other calls are under way. The first calls wait until that has happened once. */
    private void giveUpIf(boolean crowded) {
        if (crowded) {
            crowd.countDown();
            throw new IllegalStateException("deadlock found, try restarting transaction");
        }
        try {
            crowd.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized int effects(String gid, String branch, Operation operation) {
        return effects.getOrDefault(key(gid, branch) + operation, 0);
    }

    private synchronized BranchReply answer(BranchCall call) {
        String key = key(call.gid(), call.branch());
        Row row = rows.get(key);
        boolean isForeign = row != null
                && BranchIdentity.of(row.call())
                        .compare(BranchIdentity.of(call))
                        .isForeign();
        if (isForeign && fault != GuardFault.T80_IGNORES_THE_LOG) {
            boolean ends = call.operation() == Operation.CANCEL && fault != GuardFault.T80_REFUSES_THE_FOREIGN_CANCEL;
            return ends ? new BranchReply.Done() : refused(Code.PAYLOAD_MISMATCH, call);
        }
        if (row != null && call.epoch() < row.epoch() && fault != GuardFault.T26_IGNORES_THE_EPOCH) {
            boolean repeat = row.last() == Operation.CONFIRM
                    && call.operation() == Operation.TRY
                    && row.call().payload().equals(call.payload());
            return repeat && fault != GuardFault.T38_REFUSES_A_REPEAT_AFTER_A_TAKEOVER
                    ? new BranchReply.Done()
                    : refused(Code.STALE_EPOCH, call);
        }
        boolean over = row != null && row.last() == Operation.CANCEL && call.operation() == Operation.CANCEL;
        boolean same = row == null || row.hash().equals(call.payload().sha256());
        if (!over && !same && fault != GuardFault.T25_IGNORES_THE_PAYLOAD) {
            return refused(Code.PAYLOAD_MISMATCH, call);
        }
        if (inDoubt.contains(key)) {
            return refused(Code.HEURISTIC, call);
        }
        Operation last = row == null ? null : row.last();
        return switch (call.operation()) {
            case CAN_COMMIT, PRE_COMMIT -> refused(Code.UNSUPPORTED, call);
            case TRY -> {
                if (last == Operation.CANCEL) {
                    yield refused(Code.LATE_TRY, call);
                }
                yield last == null ? run(key, call) : keep(key, call, last);
            }
            case CONFIRM -> {
                boolean untried = last == null && fault != GuardFault.T24_CONFIRMS_WITHOUT_TRY;
                if (untried || last == Operation.CANCEL) {
                    yield refused(Code.WRONG_STATE, call);
                }
                boolean again = last == Operation.CONFIRM && fault != GuardFault.T21_CONFIRMS_AGAIN;
                yield again ? keep(key, call, Operation.CONFIRM) : run(key, call);
            }
            case CANCEL -> {
                if (last == Operation.CONFIRM) {
                    yield refused(Code.WRONG_STATE, call);
                }
                boolean blind = fault == GuardFault.T22_RUNS_THE_EMPTY_CANCEL && !contended(call);
                boolean effective = last == Operation.TRY || blind;
                yield effective && last != Operation.CANCEL ? run(key, call) : keep(key, call, Operation.CANCEL);
            }
        };
    }

    private BranchReply run(String key, BranchCall call) {
        String payload = new String(call.payload().toByteArray(), StandardCharsets.UTF_8);
        boolean no = call.operation() == Operation.TRY && payload.startsWith(ParticipantContract.REFUSE);
        if (no) {
            if (fault == GuardFault.T27_REMEMBERS_THE_REFUSED) {
                keep(key, call, Operation.TRY);
            }
            return new BranchReply.Refused(Code.BUSINESS, payload.substring(ParticipantContract.REFUSE.length()));
        }
        if (business.mustFail()) {
            if (fault == GuardFault.T28_KEEPS_THE_EFFECT_OF_A_FAILURE) {
                effects.merge(key + call.operation(), 1, Integer::sum);
            }
            throw new IllegalStateException("business failed, as asked");
        }
        EarlyCommit early = business.mustCommitEarly();
        if (early == EarlyCommit.STATEMENT) {
            if (fault == GuardFault.T35_REMEMBERS_A_STEP_THAT_COMMITTED_EARLY) {
                keep(key, call, call.operation());
            }
            throw new IllegalStateException("a step must not commit");
        }
        if (!passResult(key, call.operation())) {
            if (fault == GuardFault.T40_KEEPS_A_TRY_WHOSE_RESULT_IS_TOO_LARGE) {
                effects.merge(key + call.operation(), 1, Integer::sum);
            }
            return refused(Code.UNSUPPORTED, call);
        }
        effects.merge(key + call.operation(), 1, Integer::sum);
        if (early == EarlyCommit.PROCEDURE) {
            if (fault != GuardFault.T37_REPEATS_WHAT_A_PROCEDURE_COMMITTED) {
                inDoubt.add(key);
            }
            throw new IllegalStateException("the procedure committed");
        }
        boolean forgets = fault == GuardFault.T23_FORGETS_ON_CANCEL && call.operation() == Operation.CANCEL;
        if (forgets && !contended(call)) {
            rows.remove(key);
            return new BranchReply.Done();
        }
        return keep(key, call, call.operation());
    }

    private BranchReply keep(String key, BranchCall call, Operation operation) {
        rows.put(key, new Row(operation, call.epoch(), call));
        return new BranchReply.Done();
    }

    /** Whether the call comes from rule T30, which the faults of other rules must not break. */
    private static boolean contended(BranchCall call) {
        return call.branch().startsWith("branch-");
    }

    private static BranchReply refused(Code code, BranchCall call) {
        return new BranchReply.Refused(code, call.toString());
    }

    private String key(String gid, String branch) {
        String key = gid + " " + branch + " ";
        return fault == GuardFault.T29_IGNORES_CASE ? key.toLowerCase(Locale.ROOT) : key;
    }
}
