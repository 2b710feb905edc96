package io.coordkit.txn.twophase;

import io.coordkit.testkit.TooLate;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Simulates the crash of a coordinator or participant at a chosen point. Points are all calls to a database about a
 * branch or about Coordkit's own rows, to the log and to participants: each before the call, and after it but before
 * the answer. If the process itself dies, its connections are closed, and its later calls have no effect and no answer.
 * Thread-safe.
 */
public final class FragileProcess {
    /** Methods that are called only if a database ends a branch by itself. They are no points. */
    private static final Set<String> NOT_USED =
            Set.of("forget", "isSameRM", "getTransactionTimeout", "setTransactionTimeout");
    /**
     * Methods for administration and cleaning. The crash matrix of TCC, which has the same coordinator, covers them.
     */
    private static final Set<String> OF_ADMINISTRATION = Set.of(
            "close", "list", "needAttention", "retry", "finishByHand", "purge", "find", "unfinished", "status", "now");

    /** A statement on one of Coordkit's tables, which are named with their schema. */
    private static final Pattern STATEMENT = Pattern.compile(
            "(?:/\\*.*?\\*/ )?(INSERT INTO|UPDATE|DELETE FROM|SELECT .* FROM) \\S+\\.(coordkit_\\w+).*",
            Pattern.DOTALL);

    /** The point at which a branch commits together with the decision. */
    static final String DECIDING_COMMIT = "last-resource commit";

    /** On MySQL, this point comes before {@link #DECIDING_COMMIT}. */
    static final String DECIDING_INSERT = "INSERT INTO coordkit_txn_log";

    /** What dies or is lost. */
    public enum Victim {
        PROCESS,
        CONNECTION,
        SERVER,
        /** Nothing dies: the server hangs during the call, and answers later. */
        HANGING_SERVER,
        /** The call or its answer is lost. */
        MESSAGE
    }

    /** A point at which something dies. */
    public record Point(String what, boolean after, Victim victim) {
        String key() {
            return what + (after ? " answered" : " called");
        }

        @Override
        public String toString() {
            return key() + ", " + victim + " lost";
        }
    }

    static Set<Point> all() {
        Set<Point> points = new LinkedHashSet<>();
        methods(XAResource.class, NOT_USED).forEach(what -> {
            add(points, what, Victim.PROCESS);
            add(points, what, Victim.CONNECTION);
        });
        methods(TxnLog.class, OF_ADMINISTRATION).forEach(what -> {
            add(points, what, Victim.PROCESS);
            add(points, what, Victim.MESSAGE);
        });
        return points;
    }

    /** The calls to a participant in a two-phase commit. */
    static Set<Point> messages() {
        Set<Point> points = new LinkedHashSet<>();
        for (Operation operation : List.of(Operation.TRY, Operation.CONFIRM, Operation.CANCEL)) {
            add(points, what(operation), Victim.PROCESS);
            add(points, what(operation), Victim.MESSAGE);
        }
        return points;
    }

    /** The writes to the only database of a transaction that is committed in one phase. */
    static Set<Point> decisions() {
        Set<Point> points = new LinkedHashSet<>();
        add(points, "INSERT INTO coordkit_xa_outcome", Victim.PROCESS);
        add(points, "INSERT INTO coordkit_xa_outcome", Victim.CONNECTION);
        return points;
    }

    private static String what(Operation operation) {
        return "BranchEndpoint." + operation;
    }

    private static void add(Set<Point> points, String what, Victim victim) {
        points.add(new Point(what, false, victim));
        points.add(new Point(what, true, victim));
    }

    private static List<String> methods(Class<?> type, Set<String> without) {
        return Arrays.stream(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .filter(method -> !without.contains(method.getName()))
                .map(method -> what(type, method))
                .distinct()
                .toList();
    }

    private static String what(Class<?> type, Method method) {
        return type.getSimpleName() + "." + method.getName();
    }

    private final Point fatal;
    private final int occurrence;
    private final Runnable death;
    private final Map<String, Integer> passed = new ConcurrentHashMap<>();
    private final Queue<XAConnection> connections = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean fired = new AtomicBoolean();
    private final CountDownLatch serverIsBack = new CountDownLatch(1);
    private volatile @Nullable Throwable failedRestart;
    private volatile boolean dead;

    /** @param occurrence which passing of the point counts, from 1; 0 for never */
    public FragileProcess(Point fatal, int occurrence) {
        this(fatal, occurrence, () -> {});
    }

    /** @param death runs when the process dies, and again when one of its threads makes a call after that */
    public FragileProcess(Point fatal, int occurrence, Runnable death) {
        this.death = death;
        this.fatal = fatal;
        this.occurrence = occurrence;
    }

    Map<String, Integer> passed() {
        return Map.copyOf(passed);
    }

    public boolean isDead() {
        return dead;
    }

    boolean hasFired() {
        return fired.get();
    }

    /** Kills the process now. */
    void die() {
        synchronized (this) {
            dead = true;
        }
        death.run();
        new ArrayList<>(connections).forEach(FragileProcess::cut);
    }

    /** Whether a server is being killed or started again. */
    boolean isServerDown() {
        return hasFired() && fatal.victim() == Victim.SERVER && (serverIsBack.getCount() > 0 || failedRestart != null);
    }

    /** Waits until a killed server answers again. After the death of the process nothing more is killed. */
    void awaitServer() throws InterruptedException {
        if (isServerDown()) {
            serverIsBack.await();
        }
        if (failedRestart != null) {
            throw new TooLate("The test could not stop its server and start it again", failedRestart);
        }
    }

    /** A process that has halted makes no calls. */
    private void stopIfDead() {
        if (dead) {
            death.run();
        }
    }

    private void kill(Runnable server) {
        try {
            server.run();
        } catch (RuntimeException | Error e) {
            failedRestart = e; // the coordinator would take it for a failure of the driver
            throw e;
        } finally {
            serverIsBack.countDown();
        }
    }

    private static void cut(XAConnection connection) {
        try {
            synchronized (connection) {
                connection.close();
            }
        } catch (SQLException | RuntimeException e) {
            // The connection is broken, as intended.
        }
    }

    /** Whether something dies here. */
    private synchronized boolean passes(String what, boolean after) {
        if (dead) {
            return false;
        }
        String key = new Point(what, after, Victim.MESSAGE).key();
        int times = passed.merge(key, 1, Integer::sum);
        return key.equals(fatal.key()) && times == occurrence && fired.compareAndSet(false, true);
    }

    public TxnLog around(TxnLog log) {
        return around(log, () -> {});
    }

    /**
     * Returns the log as this process sees it.
     *
     * @param kill kills the server and starts it again, or does something else to it
     */
    public TxnLog around(TxnLog log, Runnable kill) {
        StoredLogId.of(log, "test/1"); // so that the first decision that passes is a transaction's
        return (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(), log.getClass().getInterfaces(), (proxy, method, arguments) -> {
                    if (OF_ADMINISTRATION.contains(method.getName()) || method.getDeclaringClass() == Object.class) {
                        return invoke(log, method, arguments);
                    }
                    if (method.getName().equals("decideAsync")) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments); // calls decide of this proxy
                    }
                    String what = what(TxnLog.class, method);
                    lose(what, false, kill);
                    Object answer = invoke(log, method, arguments);
                    lose(what, true, kill);
                    return answer;
                });
    }

    private void lose(String what, boolean after, Runnable kill) {
        stopIfDead();
        boolean now = passes(what, after);
        if (now && fatal.victim() == Victim.PROCESS) {
            die();
        } else if (now && fatal.victim() == Victim.SERVER) {
            kill(kill);
        }
        if (now || dead) {
            throw new TxnException("There was no answer, " + what, null);
        }
    }

    /** The way for others to reach a participant in this process. */
    BranchEndpoint reached(BranchEndpoint endpoint) {
        return call -> asked(what(call.operation()), () -> endpoint.call(call));
    }

    /** The way for this process to ask for outcomes. */
    InquiryEndpoint asking(InquiryEndpoint home) {
        return inquiry -> asked("InquiryEndpoint.ask", () -> home.ask(inquiry));
    }

    private <T> CompletionStage<T> asked(String what, Supplier<CompletionStage<T>> question) {
        try {
            lose(what, false, () -> {});
        } catch (TxnException e) {
            return CompletableFuture.failedStage(e);
        }
        return question.get().thenApply(reply -> {
            lose(what, true, () -> {});
            return reply;
        });
    }

    /**
     * Returns the data source as this process sees it.
     *
     * @param kill kills the server and starts it again
     */
    public XADataSource around(XADataSource source, Runnable kill) {
        return (XADataSource) Proxy.newProxyInstance(
                XADataSource.class.getClassLoader(),
                new Class<?>[] {XADataSource.class},
                (proxy, method, arguments) -> {
                    stopIfDead();
                    if (dead) {
                        throw new SQLException("The process is dead");
                    }
                    Object answer = invoke(source, method, arguments);
                    return answer instanceof XAConnection connection ? around(connection, kill) : answer;
                });
    }

    private XAConnection around(XAConnection connection, Runnable kill) {
        connections.add(connection);
        return (XAConnection) Proxy.newProxyInstance(
                XAConnection.class.getClassLoader(),
                new Class<?>[] {XAConnection.class},
                (proxy, method, arguments) -> {
                    Object answer = invoke(connection, method, arguments);
                    if (answer instanceof XAResource resource) {
                        return around(resource, connection, kill);
                    }
                    return answer instanceof Connection session ? around(session, connection, kill) : answer;
                });
    }

    private Connection around(Connection session, XAConnection connection, Runnable kill) throws SQLException {
        boolean isPostgreSql = session.isWrapperFor(PGConnection.class);
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (isPostgreSql && arguments == null && method.getName().matches("commit|rollback")) {
                        return at(what(XAResource.class, method), session, method, arguments, connection, kill);
                    }
                    Object answer = invoke(session, method, arguments);
                    if (answer instanceof PreparedStatement statement) {
                        return around(statement, (String) arguments[0], connection, kill);
                    }
                    return answer instanceof Statement statement ? around(statement, connection, kill) : answer;
                });
    }

    /** Returns the XA call for which Coordkit sends this statement without the driver's help; empty for other statements. */
    private static String xaCall(String sql) {
        if (sql.startsWith("SET LOCAL idle_in_transaction_session_timeout")) {
            return "XAResource.start";
        } else if (sql.contains("PREPARE TRANSACTION '")) {
            return "XAResource.prepare";
        } else if (sql.contains("; SAVEPOINT coordkit_decision;")) {
            return DECIDING_COMMIT;
        }
        return sql.contains("pg_prepared_xacts") ? "XAResource.recover" : "";
    }

    private Statement around(Statement statement, XAConnection connection, Runnable kill) {
        return (Statement) Proxy.newProxyInstance(
                Statement.class.getClassLoader(), new Class<?>[] {Statement.class}, (proxy, method, arguments) -> {
                    String what = method.getName().equals("execute") ? xaCall((String) arguments[0]) : "";
                    return what.isEmpty()
                            ? invoke(statement, method, arguments)
                            : at(what, statement, method, arguments, connection, kill);
                });
    }

    /** Makes a call of JDBC that is a point. */
    private Object at(
            String what, Object target, Method method, Object[] arguments, XAConnection connection, Runnable kill)
            throws Throwable {
        refuse(strike(what, false, connection, kill));
        Object answer = call(target, method, arguments, connection);
        refuse(strike(what, true, connection, kill));
        return answer;
    }

    private PreparedStatement around(PreparedStatement statement, String sql, XAConnection connection, Runnable kill) {
        Matcher named = STATEMENT.matcher(sql);
        String what = named.matches() ? named.group(1).replaceFirst(" .* ", " ") + " " + named.group(2) : xaCall(sql);
        return (PreparedStatement) Proxy.newProxyInstance(
                PreparedStatement.class.getClassLoader(),
                new Class<?>[] {PreparedStatement.class},
                (proxy, method, arguments) -> {
                    if (what.isEmpty() || !method.getName().startsWith("execute")) {
                        return call(statement, method, arguments, connection);
                    }
                    return at(what, statement, method, arguments, connection, kill);
                });
    }

    /** Connector/J can deadlock if {@link #cut} closes a connection while another thread's query returns. */
    private Object call(Object statement, Method method, Object[] arguments, XAConnection connection) throws Throwable {
        if (!method.getName().equals("executeQuery")) {
            return invoke(statement, method, arguments);
        }
        synchronized (connection) {
            return invoke(statement, method, arguments);
        }
    }

    private static void refuse(boolean lost) throws SQLException {
        if (lost) {
            throw new SQLException("There was no answer", "08S01");
        }
    }

    private XAResource around(XAResource resource, XAConnection connection, Runnable kill) {
        return (XAResource) Proxy.newProxyInstance(
                XAResource.class.getClassLoader(), new Class<?>[] {XAResource.class}, (proxy, method, arguments) -> {
                    if (NOT_USED.contains(method.getName()) || method.getDeclaringClass() == Object.class) {
                        return invoke(resource, method, arguments);
                    }
                    boolean decides = method.getName().equals("commit")
                            && arguments[1].equals(true)
                            && passed.containsKey(DECIDING_INSERT + " answered");
                    String what = decides ? DECIDING_COMMIT : what(XAResource.class, method);
                    fail(strike(what, false, connection, kill));
                    Object answer = invoke(resource, method, arguments);
                    fail(strike(what, true, connection, kill));
                    return answer;
                });
    }

    private static void fail(boolean lost) throws XAException {
        if (lost) {
            throw new XAException(XAException.XAER_RMFAIL);
        }
    }

    /** Whether the call gets no answer. */
    private boolean strike(String what, boolean after, XAConnection connection, Runnable kill) {
        stopIfDead();
        boolean now = passes(what, after);
        if (now) {
            switch (fatal.victim()) {
                case PROCESS -> die();
                case SERVER -> kill(kill);
                case HANGING_SERVER -> {
                    kill.run();
                    return dead;
                }
                case CONNECTION -> cut(connection);
                case MESSAGE -> {
                    // Only the answer is lost.
                }
            }
        }
        return now || dead;
    }

    private Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        stopIfDead();
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }
}
