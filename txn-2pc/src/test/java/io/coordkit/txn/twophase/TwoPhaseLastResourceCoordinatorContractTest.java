package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnRecord;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;

/**
 * The rules of coordinators also hold with last-resource commit. Each transaction gets a further branch in the log's
 * database, which the rules do not see. The exception is a coordinator whose log a rule has wrapped to disturb it,
 * because no branch can commit with the decision of such a log.
 */
@Tag("conformance")
class TwoPhaseLastResourceCoordinatorContractTest extends TwoPhaseCoordinatorContractTest {
    private static final String HOME = "beside-the-log";

    /** The real log for each log that the rules see. */
    private final IdentityHashMap<TxnLog, TxnLog> logs = new IdentityHashMap<>();

    private final AtomicBoolean skipsNextBody = new AtomicBoolean();

    /** These rules double a short timeout after each abort that came before their call. */
    private boolean retriesWithMoreTime;

    @SuppressWarnings("NullAway.Init") // the superclass calls emptyDatabase first
    private String url;

    @SuppressWarnings("NullAway.Init")
    private DecisionWatch decisions;

    @Override
    DataSource emptyDatabase(String name) {
        url = Servers.shared().postgreSql().createDatabase(name);
        return new UrlDataSource(url);
    }

    @BeforeEach
    void watchTheLog(TestInfo test) {
        // That rule needs two runs without a common participant.
        skipsNextBody.set(test.getDisplayName().startsWith("T50_otherWork"));
        retriesWithMoreTime = test.getDisplayName().matches("T(44|74)_.*");
        SqlTxnLog.using(new UrlDataSource(url)).close();
        decisions = new DecisionWatch(url);
    }

    @AfterEach
    void noCommitHasPreparedThatBranch(TestInfo test) {
        if (test.getDisplayName().startsWith("T41_")) {
            assertThat(decisions.byBranch()).hasSize(1);
        }
        assertThat(decisions.byLog(HOME)).isEmpty();
    }

    @Override
    protected TxnLog openLog() {
        TxnLog real = SqlTxnLog.using(new UrlDataSource(url));
        TxnLog seen = withHiddenBranch(TxnLog.class, real);
        logs.put(seen, real);
        return seen;
    }

    @Override
    TwoPhase open(TwoPhaseCoordinator.Builder builder, TxnLog log) {
        if (!logs.containsKey(log)) {
            return super.open(builder, log);
        }
        XaDatabase home = XaDatabase.of(HOME, XaSources.of(url)).withIdleTimeout(Duration.ofHours(2));
        return withHiddenBranch(TwoPhase.class, super.open(builder.database(home), logs.get(log)));
    }

    private <T> T withHiddenBranch(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (type == TwoPhase.class && method.getName().equals("close")) {
                        skipsNextBody.set(true); // it would fail at the closed pool, before the coordinator rejects it
                    } else if (arguments != null
                            && arguments[0] instanceof TwoPhaseBody<?> body
                            && !skipsNextBody.getAndSet(false)) {
                        arguments[0] = withBranch(body);
                    }
                    try {
                        return hide(method.invoke(target, arguments));
                    } catch (InvocationTargetException e) {
                        if (retriesWithMoreTime
                                && e.getCause() instanceof TxnException late
                                && String.valueOf(late.getMessage()).contains("has run out of time")) {
                            return new Outcome.Aborted<>("late", "the hidden branch has used up the timeout");
                        }
                        throw e.getCause() == null ? e : e.getCause();
                    }
                }));
    }

    /** The branch comes last, so that the others keep their numbers. */
    private static <T> TwoPhaseBody<T> withBranch(TwoPhaseBody<T> body) {
        return tx -> {
            T value = body.run(tx);
            TwoPhaseFixture.execute(tx.connection(HOME), "SELECT txid_current()");
            return value;
        };
    }

    private @Nullable Object hide(@Nullable Object answer) {
        return switch (answer) {
            case TwoPhaseCall call -> withHiddenBranch(TwoPhaseCall.class, call);
            case TxnAdmin admin -> withHiddenBranch(TxnAdmin.class, admin);
            case Optional<?> found -> found.map(TwoPhaseLastResourceCoordinatorContractTest::withoutBranch);
            case null, default -> answer;
        };
    }

    private static Object withoutBranch(Object found) {
        if (found instanceof TxnDetails details) {
            return new TxnDetails(
                    details.status(),
                    details.epoch(),
                    details.coordinator(),
                    details.branches().stream()
                            .filter(branch -> !branch.participant().equals(HOME))
                            .toList());
        }
        return found instanceof TxnRecord entry
                ? new TxnRecord(
                        entry.gid(),
                        entry.state(),
                        entry.reason(),
                        entry.epoch(),
                        entry.coordinator(),
                        entry.deadline(),
                        entry.branches().stream()
                                .filter(branch -> !branch.participant().equals(HOME))
                                .toList())
                : found;
    }
}
