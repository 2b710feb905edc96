package io.coordkit.txn.tcc.external;

import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Kills the first coordinator, the first participant or both at one point. A dead process reaches nothing. */
final class OutsideCrash {
    /** What a transaction does, in this order. A process can die before and after each step. */
    enum Step {
        CALL_TRY,
        COMMIT_INTENT,
        SERVICE_TRY,
        COMMIT_ANSWER,
        DECIDE,
        CALL_END,
        COMMIT_DECISION,
        SERVICE_END,
        COMMIT_END
    }

    enum Victim {
        COORDINATOR,
        PARTICIPANT,
        BOTH
    }

    /** A part of the statement by which each of the participant's transactions is recognised. */
    private static final Map<String, Step> STATEMENTS = Map.of(
            "SET tried_ms", Step.COMMIT_INTENT,
            "SET answer", Step.COMMIT_ANSWER,
            "SET decision", Step.COMMIT_DECISION,
            "payload = NULL", Step.COMMIT_END);

    private final Step step;
    private final boolean isAfter;
    private final Victim victim;
    private final AtomicBoolean happened = new AtomicBoolean();
    private final CountDownLatch lateRequest = new CountDownLatch(1);
    private volatile String coordinator = "";

    OutsideCrash(Step step, boolean isAfter, Victim victim) {
        this.step = step;
        this.isAfter = isAfter;
        this.victim = victim;
    }

    /** Returns true if the crash happens now. */
    boolean pass(@Nullable Step passed, boolean after) {
        return passed == step && after == isAfter && happened.compareAndSet(false, true);
    }

    boolean hasHappened() {
        return happened.get();
    }

    boolean isCoordinatorDead() {
        return happened.get() && victim != Victim.PARTICIPANT;
    }

    boolean isParticipantDead() {
        return happened.get() && victim != Victim.COORDINATOR;
    }

    /** If the participant dies here, its request is under way. It arrives only after {@link #deliverLateRequest}. */
    void passService(Step passed, boolean isAnswer) throws IOException, InterruptedException {
        if (pass(passed, isAnswer) && isParticipantDead()) {
            if (isAnswer) {
                throw new IOException("the participant is dead");
            }
            lateRequest.await();
        }
    }

    void deliverLateRequest() {
        lateRequest.countDown();
    }

    /** The database as the first participant sees it. */
    DataSource mortal(DataSource database) {
        return proxy(DataSource.class, (proxy, method, arguments) -> {
            requireParticipant();
            Object result = forward(database, method, arguments);
            return result instanceof Connection connection ? mortal(connection) : result;
        });
    }

    private Connection mortal(Connection connection) {
        AtomicReference<@Nullable Step> commit = new AtomicReference<>();
        return proxy(Connection.class, (proxy, method, arguments) -> {
            if (method.getName().equals("prepareStatement")) {
                STATEMENTS.forEach((part, found) -> {
                    if (((String) arguments[0]).contains(part)) {
                        commit.set(found);
                    }
                });
            }
            if (!method.getName().equals("commit")) {
                return forward(connection, method, arguments);
            }
            pass(commit.get(), false);
            requireParticipant();
            connection.commit();
            pass(commit.get(), true);
            requireParticipant();
            return null;
        });
    }

    private void requireParticipant() throws SQLException {
        if (isParticipantDead()) {
            throw new SQLException("the participant is dead");
        }
    }

    /** The log as the first coordinator sees it. */
    TxnLog mortal(TxnLog log, String gid) {
        return proxy(TxnLog.class, (proxy, method, arguments) -> {
            if (method.getName().equals("decideAsync")) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            boolean decides = arguments != null
                    && arguments[0] instanceof TxnProposal of
                    && of.gid().equals(gid);
            pass(decides ? Step.DECIDE : null, false);
            requireCoordinator();
            Object result = forward(log, method, arguments);
            if (result instanceof CoordinatorLease lease) {
                coordinator = lease.coordinator();
            }
            pass(decides ? Step.DECIDE : null, true);
            requireCoordinator();
            return result;
        });
    }

    /** The ID of the first coordinator in the log. */
    String coordinator() {
        return coordinator;
    }

    void requireCoordinator() {
        if (isCoordinatorDead()) {
            throw new TxnException("the coordinator is dead", null);
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(OutsideCrash.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object forward(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    @Override
    public String toString() {
        return victim + " dies " + (isAfter ? "after " : "before ") + step;
    }
}
