package io.coordkit.lock.sql;

import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A request for a lock. Its ID is in the lock's row while it has the lock. Thread-safe, and equal only to itself. */
final class SqlRequest implements Candidacy {
    /**
     * When a waiter asks again even if it is not woken. The {@link SqlWakeups} wake it in time, also after failures.
     */
    private static final Duration ASK_AGAIN = Duration.ofMinutes(5);

    private final SqlDatabase database;
    private final String client;
    private final String id;
    private final long ticket = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final String name;
    private final Duration ttl;
    private final Runnable wake;
    private final AtomicLong leaseCalls = new AtomicLong();
    private volatile boolean mayHold;
    private volatile boolean mayWait;
    private volatile long grant;
    private volatile long waitsSince;
    private volatile long busyUntil;
    private @Nullable Taken taken;
    private boolean abandoned;
    private CompletableFuture<?> taking = CompletableFuture.completedFuture(null);

    /**
     * The lock, taken before this request asked again.
     *
     * @param before when the call to the database began, by {@link System#nanoTime}
     */
    private record Taken(Answer.Granted answer, long before) {
        Duration left(Duration ttl) {
            return ttl.minusNanos(System.nanoTime() - before);
        }
    }

    /**
     * @param client the name of the client
     * @param id a unique text of at most 90 characters, from which an operator can tell the client
     */
    SqlRequest(SqlDatabase database, String client, String id, String name, Duration ttl, Runnable wake) {
        this.database = database;
        this.client = client;
        this.id = id;
        this.name = name;
        this.ttl = Duration.ofMillis(ttl.toMillis());
        this.wake = wake;
    }

    String client() {
        return client;
    }

    String id() {
        return id;
    }

    /** A random number that identifies this request in a queue of waiters. It is shorter than the ID. */
    long ticket() {
        return ticket;
    }

    String name() {
        return name;
    }

    /** The name as it is stored. Databases may treat different texts as equal, but not different bytes. */
    byte[] nameBytes() {
        return bytes(name);
    }

    static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] name) {
        return new String(name, StandardCharsets.UTF_8);
    }

    long ttlMillis() {
        return ttl.toMillis();
    }

    /** The grant that this request has received last. */
    long grant() {
        return grant;
    }

    Answer granted(long grant) {
        return new Answer.Granted(grant, ttl);
    }

    /** The answer if another client has the lock for the given time, unless that client renews it. */
    Answer busy(long millis) {
        setBusy(millis);
        return new Answer.Pending(ASK_AGAIN);
    }

    void setBusy(long millis) {
        busyUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis + 1);
    }

    /** Makes {@link #busyUntil} earlier if it is later than the given time from now. */
    void setBusyAtMost(long millis) {
        long latest = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        if (busyUntil - latest > 0) {
            busyUntil = latest;
        }
    }

    /** When the lock expires if its holder does not renew it, by {@link System#nanoTime}. */
    long busyUntil() {
        return busyUntil;
    }

    /** Whether this request may be in a queue of waiters in the database. */
    boolean mayWait() {
        return mayWait;
    }

    /** Whether the database may keep the lock for longer than one TTL. */
    boolean mayHaveLease() {
        return leaseCalls.get() > 0;
    }

    /** When this request began to wait for a wake-up, by {@link System#nanoTime}. */
    long waitsSince() {
        return waitsSince;
    }

    void wake() {
        wake.run();
    }

    /**
     * Takes the free lock for this waiting request, and wakes it. Its next call of {@link #request} then needs no answer
     * of the database. If the client that had the lock last requests it again, it comes too late.
     *
     * @param take asks the database for the lock
     */
    void takeAndWake(Statements.Call<Answer> take) throws SQLException {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            if (abandoned) {
                return;
            }
            taking = done;
        }
        try {
            long before = System.nanoTime();
            if (take.run() instanceof Answer.Granted granted) {
                synchronized (this) {
                    taken = new Taken(granted, before);
                }
                wake();
            }
        } finally {
            done.complete(null);
        }
    }

    /** Returns the lock that was taken for this request a moment ago; empty if there is none. */
    private synchronized Optional<Answer.Granted> taken() {
        Taken last = taken;
        taken = null;
        return Optional.ofNullable(last)
                .filter(lock -> lock.left(ttl).compareTo(ttl.dividedBy(2)) > 0)
                .map(lock -> new Answer.Granted(lock.answer().grant(), lock.left(ttl)));
    }

    /** Ends the use of the lock. Completes when {@link #takeAndWake} does not take it any more. */
    private synchronized CompletableFuture<?> endTaking() {
        abandoned = true;
        return taking;
    }

    @Override
    public CompletionStage<Answer> request() {
        Optional<Answer.Granted> early = taken();
        if (early.isPresent()) {
            mayHold = true;
            receive(early.get());
            return CompletableFuture.completedStage(early.get());
        }
        boolean yields = false;
        if (!mayWait) {
            mayWait = true;
            waitsSince = System.nanoTime();
            setBusy(ttlMillis()); // until the database answers
            // Before the call, because the notification can arrive before the answer.
            yields = database.waiters().add(this);
        }
        return (yields ? look() : send(true)).thenApply(answer -> {
            if (answer instanceof Answer.Pending) {
                database.waiters().start();
            }
            return answer;
        });
    }

    @Override
    public CompletionStage<Answer> requestOnce() {
        return send(false);
    }

    /** Only reads the lock. If it is free, the next poll wakes the earlier waiter, unless that has got it by then. */
    private CompletionStage<Answer> look() {
        return database.call(session -> {
            LockRows.Taken lock = database.rows().taken(session, Set.of(name)).get(name);
            return busy(lock == null ? 0 : lock.left());
        });
    }

    private CompletionStage<Answer> send(boolean waits) {
        boolean before = mayHold; // true after a call without an answer, which may still reach the database
        mayHold = true;
        AtomicInteger attempts = new AtomicInteger();
        return database.call(session -> {
                    attempts.incrementAndGet();
                    return database.request(session, this, waits);
                })
                .thenApply(answer -> {
                    if (answer instanceof Answer.Granted granted) {
                        receive(granted);
                    } else {
                        mayHold = before || attempts.get() > 1;
                    }
                    return answer;
                });
    }

    private void receive(Answer.Granted granted) {
        grant = granted.grant();
        mayWait = false;
        database.waiters().remove(this);
    }

    @Override
    public CompletionStage<Void> abandon() {
        database.waiters().remove(this);
        CompletableFuture<?> taken = endTaking();
        if (!mayHold && !mayWait) {
            return CompletableFuture.completedStage(null); // the database has nothing of this request
        }
        return taken.thenCompose(ended -> database.call(session -> {
                    database.rows().release(session, this);
                    return this;
                }))
                .thenRun(() -> {
                    if (grant != 0) {
                        database.waiters().wakeFirst(name);
                    }
                });
    }

    @Override
    public boolean keepAsGranted() {
        return true;
    }

    @Override
    public CompletionStage<Renewal> keepFor(Duration time) {
        long granted = grant;
        long call = leaseCalls.incrementAndGet();
        Duration whole = Duration.ofMillis(time.toMillis());
        return database.callAsRenewal(session -> database.rows().keep(session, this, granted, call, whole));
    }

    /** Uses the connection of renewals, because a job that hangs may have all other connections of the pool. */
    @Override
    public CompletionStage<Optional<String>> poll() {
        return database.callAsRenewal(session -> database.rows().whyLost(session, this));
    }

    Renewal renewed() {
        return new Renewal.Extended(ttl);
    }
}
