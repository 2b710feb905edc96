package io.coordkit.txn.twophase;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.txn.CoordinatorContract;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnLog;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;

/** The rules of coordinators also hold for two-phase commit with remote participants. */
@Tag("slow")
class TwoPhaseCoordinatorContractTest extends CoordinatorContract {
    private final DataSource database =
            emptyDatabase("two_phase_log_" + UUID.randomUUID().toString().replace('-', '_'));

    /** The log's database, another one for each test. */
    DataSource emptyDatabase(String name) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(Servers.shared().h2().createDatabase(name));
        return source;
    }

    @Override
    protected String kind() {
        return "two-phase";
    }

    /** A log that cannot commit local work with the decision: two-phase commit has its own way for that. */
    @Override
    protected TxnLog openLog() {
        TxnLog log = SqlTxnLog.using(database);
        return (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(), new Class<?>[] {TxnLog.class}, (proxy, method, arguments) -> {
                    try {
                        return method.invoke(log, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                });
    }

    @Override
    protected Tcc openCoordinator(String name, Duration lease, TxnLog log, Map<String, BranchEndpoint> participants) {
        TwoPhaseCoordinator.Builder builder = TwoPhaseCoordinator.builder()
                .name(name)
                .lease(lease)
                .maxAttempts(20)
                .retry(RetrySchedule.DEFAULTS.withWaits(ofMillis(20), ofMillis(200)))
                .callTimeout(ofSeconds(1));
        participants.forEach(builder::participant);
        return new AsTcc(open(builder, log));
    }

    TwoPhase open(TwoPhaseCoordinator.Builder builder, TxnLog log) {
        return builder.log(log).open();
    }

    /** Two-phase commit with the interface of TCC, for remote participants only. */
    private record AsTcc(TwoPhase twoPhase) implements Tcc {
        @Override
        public TccCall begin(String gid) {
            return new Call(twoPhase.begin(gid));
        }

        @Override
        public Outcome<Void> runOnce(String gid, Duration wait, Run work) throws InterruptedException {
            return twoPhase.runOnce(gid, wait, work);
        }

        @Override
        public Optional<TxnStatus> outcome(String gid) {
            return twoPhase.outcome(gid);
        }

        @Override
        public TxnStatus resolve(String gid) {
            return twoPhase.resolve(gid);
        }

        @Override
        public List<TxnStatus> unfinished(int limit) {
            return twoPhase.unfinished(limit);
        }

        @Override
        public InquiryEndpoint inquiries() {
            return twoPhase.inquiries();
        }

        @Override
        public TxnAdmin admin() {
            return twoPhase.admin();
        }

        @Override
        public void close() {
            twoPhase.close();
        }
    }

    private record Call(TwoPhase.TwoPhaseCall call) implements Tcc.TccCall {
        @Override
        public Tcc.TccCall timeout(Duration timeout) {
            return new Call(call.timeout(timeout));
        }

        @Override
        public Tcc.TccCall awaitPhase2(Duration maxWait) {
            return new Call(call.awaitPhase2(maxWait));
        }

        @Override
        public <T> Outcome<T> run(Tcc.TccBody<T> body) throws InterruptedException {
            return call.run(tx -> body.run(new Transaction(tx)));
        }

        @Override
        public <T> Outcome<T> run(Tcc.TccBody<T> body, LocalWork<T> work) {
            throw new IllegalStateException("two-phase commit writes by the connections of its body");
        }

        @Override
        public <T> Outcome<T> runOrLoad(Tcc.TccBody<T> body, Callable<T> stored) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> Outcome<T> runOrLoad(Tcc.TccBody<T> body, LocalWork<T> work, Callable<T> stored) {
            throw new UnsupportedOperationException();
        }
    }

    private record Transaction(TwoPhaseTransaction tx) implements TccTransaction {
        @Override
        public String gid() {
            return tx.gid();
        }

        @Override
        public <Q> String enlist(ParticipantType<Q, ?> participant, Q request) {
            return tx.enlist(ParticipantType.of(participant.name(), participant.request()), request);
        }

        @Override
        public <Q, R> R call(ParticipantType<Q, R> participant, Q request) {
            throw new UnsupportedOperationException("two-phase commit has no tries");
        }
    }
}
