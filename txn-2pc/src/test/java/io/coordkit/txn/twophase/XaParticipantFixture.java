package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** The database, the participants and the calls for the rules of {@link XaParticipantContract}. */
abstract class XaParticipantFixture {
    static final Duration MAX_WAIT = Duration.ofSeconds(20);
    static final Duration ALONE = Duration.ofMillis(500);

    final String gid = "gid-" + UUID.randomUUID();
    final List<AutoCloseable> opened = new ArrayList<>();
    final CountDownLatch working = new CountDownLatch(1);
    final CompletableFuture<Boolean> free = new CompletableFuture<>();
    volatile InquiryReply outcome = new InquiryReply.Undecided();
    volatile boolean reachable = true;
    private final AtomicInteger asked = new AtomicInteger();
    final Queue<String> askedAs = new ConcurrentLinkedQueue<>();
    private final AtomicLong lastAsked = new AtomicLong();
    private final AtomicLong longestPause = new AtomicLong();

    /**
     * A participant that hears nothing for {@link #ALONE} ends its branch. A machine that pauses for so long has the same
     * effect. The failed test then counts as late.
     */
    @RegisterExtension
    final TestExecutionExceptionHandler lateIfPaused = (context, failure) -> {
        Duration pause = Duration.ofNanos(longestPause.get());
        throw pause.compareTo(ALONE) < 0
                ? failure
                : new TooLate("The participant asked nobody for " + pause + ": " + failure, failure);
    };

    Instant deadline = Instant.now().plusSeconds(3600);
    XaDatabase database = XaDatabase.of("unset", new JdbcDataSource());

    /** A new, empty database. */
    abstract XADataSource database();

    /** Whether the database rejects writes of a read-only transaction. */
    abstract boolean refusesWrites();

    @BeforeEach
    void prepare() throws SQLException {
        database = XaDatabase.of("shop", database());
        execute("CREATE TABLE item (id VARCHAR(64))");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    void execute(String sql) throws SQLException {
        XAConnection physical = database.source().getXAConnection();
        try (Connection connection = physical.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } finally {
            physical.close();
        }
    }

    int items() {
        return count("item");
    }

    int count(String table) {
        try {
            XAConnection physical = database.source().getXAConnection();
            try (Connection connection = physical.getConnection();
                    Statement statement = connection.createStatement();
                    var rows = statement.executeQuery("SELECT COUNT(*) FROM " + table)) {
                rows.next();
                return rows.getInt(1);
            } finally {
                physical.close();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    XaParticipant<String> open(UnaryOperator<XaParticipant.Builder<String>> settings) {
        return open(() -> reachable, settings);
    }

    /** @param online whether this participant reaches the log */
    XaParticipant<String> open(BooleanSupplier online, UnaryOperator<XaParticipant.Builder<String>> settings) {
        XaParticipant.Builder<String> builder = XaParticipant.<String>on(
                        database,
                        (handle, call, payload) -> {
                            handle.execute("INSERT INTO item VALUES ('" + payload + "')");
                            if (payload.equals("no")) {
                                throw new RefusedException("not today");
                            }
                            if (payload.equals("stuck")) {
                                handle.execute("UPDATE item SET id = 'taken' WHERE id = 'free'");
                                working.countDown();
                                free.join();
                            }
                            if (payload.equals("slow") && working.getCount() > 0) {
                                working.countDown();
                                LockSupport.parkNanos(Duration.ofSeconds(10).toNanos());
                                handle.execute("INSERT INTO item VALUES ('more')");
                            }
                        },
                        XaParticipantFixture::text)
                .asks("home", inquiry -> {
                    long now = System.nanoTime();
                    long before = lastAsked.getAndSet(now);
                    longestPause.accumulateAndGet(before == 0 ? 0 : now - before, Math::max);
                    asked.incrementAndGet();
                    askedAs.add(inquiry.participant());
                    return online.getAsBoolean()
                            ? CompletableFuture.completedStage(outcome)
                            : CompletableFuture.failedStage(new IOException("the network is cut"));
                })
                .askEvery(Duration.ofMillis(50));
        XaParticipant<String> participant = settings.apply(builder).open();
        opened.add(0, participant);
        return participant;
    }

    XaParticipant<String> open() {
        return open(builder -> builder);
    }

    XaParticipant<String> openForThreePhases() {
        return open(builder -> builder.endsAlone(ALONE));
    }

    static String text(byte[] bytes) throws IOException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.equals("malformed")) {
            throw new IOException("malformed");
        }
        return text;
    }

    BranchCall call(Operation operation, String payload, int attempt) {
        return call(gid, "1", operation, attempt, "home", "first/1", payload);
    }

    BranchCall call(
            String ofGid,
            String branch,
            Operation operation,
            int attempt,
            String home,
            String coordinator,
            String payload) {
        return new BranchCall(
                ofGid,
                branch,
                "shop",
                operation,
                attempt,
                new TxnOrigin(home, coordinator, 1, deadline),
                Payload.of(payload.getBytes(StandardCharsets.UTF_8)),
                "");
    }

    BranchReply ask(XaParticipant<String> participant, Operation operation, String payload, int attempt)
            throws Exception {
        return ask(participant, call(operation, payload, attempt));
    }

    static BranchReply ask(XaParticipant<String> participant, BranchCall call) throws Exception {
        return participant.call(call).toCompletableFuture().get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Whether the call was done. False also if it must be repeated. */
    boolean isDone(XaParticipant<String> participant, Operation operation, String payload) {
        try {
            return ask(participant, operation, payload, 1) instanceof BranchReply.Done;
        } catch (Exception notYet) {
            return false;
        }
    }

    static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, MAX_WAIT, condition);
    }

    /** Waits long enough for a branch to end by itself, if it does that. */
    void awaitLoneliness() {
        LockSupport.parkNanos(ALONE.multipliedBy(2).toNanos());
        int before = asked.get();
        await("it has asked again and again", () -> asked.get() >= before + 5);
    }

    /** MariaDB shows the rows of a commit before it stops listing the branch as prepared. */
    void awaitCommitted(int items, int stillPrepared) throws Exception {
        await("it is committed", () -> prepared() <= stillPrepared && items() == items);
    }

    int prepared() {
        return prepared(gid);
    }

    int prepared(String ofGid) {
        OpenDatabase looking = OpenDatabase.open(database, "participant");
        try {
            return (int) looking.inDoubt().stream()
                    .filter(xid -> xid.gid().equals(ofGid))
                    .count();
        } finally {
            looking.close();
        }
    }

    void vote(XaParticipant<String> participant, boolean preCommitted) throws Exception {
        assertThat(ask(participant, Operation.CAN_COMMIT, "a", 1)).isEqualTo(new BranchReply.Done());
        if (preCommitted) {
            assertThat(ask(participant, Operation.PRE_COMMIT, "a", 1)).isEqualTo(new BranchReply.Done());
        }
        assertThat(items()).isZero();
        assertThat(prepared()).isEqualTo(1);
    }

    /** Cuts a branch off after its vote, and waits until it has ended by itself. */
    XaParticipant<String> leftAlone(boolean preCommitted) throws Exception {
        deadline = Instant.now().plusMillis(200);
        XaParticipant<String> participant = openForThreePhases();
        vote(participant, preCommitted);
        reachable = false;
        await("it has ended", () -> prepared() == 0);
        return participant;
    }

    static BranchReply.Code codeOf(BranchReply reply) {
        assertThat(reply).isInstanceOf(BranchReply.Refused.class);
        return ((BranchReply.Refused) reply).code();
    }

    BranchCall callAs(String participant, String mark, Operation operation, int attempt) {
        TxnOrigin origin = new TxnOrigin("home", "first/1#" + mark, 1, deadline);
        return new BranchCall(gid, "1", participant, operation, attempt, origin, Payload.of(new byte[] {'a'}), "");
    }
}
