package io.coordkit.txn.core;

import io.coordkit.BackendUnreachableException;
import io.coordkit.time.SystemScheduler;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.core.CrashPoint.Moment;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/**
 * A participant with its guard on H2. Both can die and soon restart. It stores a row for each operation that took
 * effect, with the result of its try. It refuses the payload {@value #REFUSED}. Thread-safe.
 */
final class SimulatedParticipant implements BranchEndpoint {
    static final String REFUSED = "refused";
    static final ParticipantType<String, String> TYPE = ParticipantType.of("participant", Codec.text(), Codec.text());

    private static final Duration TTL = Duration.ofMillis(300);
    private static final Duration OUTAGE = Duration.ofMillis(100);

    /** The operation that this thread has carried out and not committed. */
    private static final ThreadLocal<Operation> CARRIED_OUT = new ThreadLocal<>();

    private final String name;
    private final DataSource database;
    private final Jdbi jdbi;
    private final InquiryEndpoint inquiries;
    private final BiPredicate<Operation, Moment> dies;
    private final SystemScheduler timer = new SystemScheduler("simulated-participant");
    private volatile GuardedParticipant guarded;
    private final AtomicInteger underWay = new AtomicInteger();
    private volatile boolean down;
    private volatile boolean databaseDown;
    private boolean closed;

    /**
     * @param inquiries the endpoint for outcomes; its failures count as no answer
     * @param dies gets each operation and its progress; returns whether it ends there
     */
    SimulatedParticipant(DataSource dataSource, InquiryEndpoint inquiries, BiPredicate<Operation, Moment> dies) {
        this(TYPE.name(), dataSource, inquiries, dies);
    }

    SimulatedParticipant(
            String name, DataSource dataSource, InquiryEndpoint inquiries, BiPredicate<Operation, Moment> dies) {
        this.name = name;
        this.database = mortal(dataSource);
        this.jdbi = Jdbi.create(dataSource);
        this.inquiries = inquiries;
        this.dies = dies;
        jdbi.useHandle(handle -> handle.execute("CREATE TABLE IF NOT EXISTS effects (gid VARCHAR(64) NOT NULL,"
                + " branch VARCHAR(32) NOT NULL, operation VARCHAR(10) NOT NULL, result VARCHAR(40),"
                + " participant VARCHAR(64), work VARCHAR(200))"));
        this.guarded = open();
    }

    private DataSource mortal(DataSource dataSource) {
        return (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    if (databaseDown) {
                        throw new SQLException("the database is down");
                    }
                    Object answer = method.invoke(dataSource, arguments);
                    return answer instanceof Connection connection ? unreliable(connection) : answer;
                });
    }

    /** A connection whose commits may take effect without an answer. */
    private Connection unreliable(Connection connection) {
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    Object answer = invoke(connection, method, arguments);
                    Operation committed = method.getName().equals("commit") ? CARRIED_OUT.get() : null;
                    if (committed != null) {
                        CARRIED_OUT.remove();
                        if (dies.test(committed, Moment.UNHEARD)) {
                            throw new SQLNonTransientConnectionException("the connection is gone", "08S01");
                        }
                    }
                    return answer;
                });
    }

    private static Object invoke(Connection connection, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(connection, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    private GuardedParticipant open() {
        return GuardedParticipant.on(database, TYPE, new Business())
                .name(name)
                .threads(4)
                .reservationTtl(TTL)
                .asks("default", this::ask)
                .open();
    }

    private CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        try {
            return inquiries.ask(inquiry);
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private final class Business implements TccSteps<String, String> {
        @Override
        public String onTry(StepContext step, String payload) {
            if (payload.equals(REFUSED)) {
                awaitOthers(step.call());
                throw new RefusedException("as asked");
            }
            String result = UUID.randomUUID().toString();
            effect(step, result);
            return result;
        }

        @Override
        public void onConfirm(StepContext step, String payload, @Nullable String result) {
            effect(step, result);
        }

        @Override
        public void onCancel(StepContext step, String payload, @Nullable String result) {
            effect(step, result);
        }

        private void effect(StepContext step, @Nullable String result) {
            BranchCall call = step.call();
            step.handle()
                    .execute(
                            "INSERT INTO effects VALUES (?, ?, ?, ?, ?, ?)",
                            call.gid(),
                            call.branch(),
                            call.operation().name(),
                            String.valueOf(result),
                            name,
                            call.branch() + " " + new String(call.payload().toByteArray(), StandardCharsets.UTF_8));
            if (dies.test(call.operation(), Moment.INSIDE)) {
                throw new IllegalStateException("died inside of " + call);
            }
            CARRIED_OUT.set(call.operation());
        }
    }

    /** Waits until the other branches are tried, so that there is something to cancel. */
    private void awaitOthers(BranchCall refused) {
        long end = System.nanoTime() + OUTAGE.multipliedBy(5).toNanos();
        while (effects(refused.gid(), Operation.TRY) < Integer.parseInt(refused.branch()) - 1
                && System.nanoTime() < end) {
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
    }

    /** The participant's process dies and restarts. */
    void die() {
        down = true;
        guarded.close();
        timer.schedule(OUTAGE, this::revive);
    }

    private synchronized void revive() {
        if (!closed) {
            guarded = open();
            down = false;
        }
    }

    /** The database dies and restarts. */
    void databaseDies() {
        databaseDown = true;
        timer.schedule(OUTAGE, () -> databaseDown = false);
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        return deliver(() -> guarded.call(call));
    }

    @Override
    public CompletionStage<TryReply> tryForResult(BranchCall call) {
        return deliver(() -> guarded.tryForResult(call));
    }

    private <T> CompletionStage<T> deliver(Supplier<CompletionStage<T>> call) {
        if (down) {
            return CompletableFuture.failedStage(new IllegalStateException("the participant is down"));
        }
        underWay.incrementAndGet();
        return call.get().whenComplete((reply, failure) -> underWay.decrementAndGet());
    }

    /** The results in the effects of that transaction, once for each branch if all its steps had the same one. */
    List<String> results(String gid) {
        return jdbi.withHandle(handle -> handle.select("SELECT DISTINCT result FROM effects WHERE gid = ?", gid)
                .mapTo(String.class)
                .list());
    }

    /** The branch ID and the request of each effect of this operation, and the result of its try. */
    List<Effect> effects(Operation operation) {
        return jdbi.withHandle(handle -> handle.select(
                        "SELECT work, result FROM effects WHERE participant = ? AND operation = ?",
                        name,
                        operation.name())
                .map((row, context) -> new Effect(row.getString(1), row.getString(2)))
                .list());
    }

    record Effect(String work, String result) {}

    /** Whether a branch is reserved or being tried. */
    boolean holdsReservations() {
        try {
            return down || underWay.get() > 0 || !guarded.reservations(1).isEmpty();
        } catch (BackendUnreachableException e) {
            return true;
        }
    }

    /** For how many branches of that transaction the operation was carried out. */
    int effects(String gid, Operation operation) {
        return jdbi.withHandle(handle -> {
            int all = count(handle, "COUNT(*)", gid, operation);
            if (all != count(handle, "COUNT(DISTINCT branch)", gid, operation)) {
                throw new AssertionError(operation + " took effect twice for a branch of " + gid);
            }
            return all;
        });
    }

    private static int count(Handle handle, String what, String gid, Operation operation) {
        return handle.createQuery("SELECT " + what + " FROM effects WHERE gid = ? AND operation = ?")
                .bind(0, gid)
                .bind(1, operation.name())
                .mapTo(Integer.class)
                .one();
    }

    @Override
    public synchronized void close() {
        closed = true;
        guarded.close();
        timer.close();
    }
}
