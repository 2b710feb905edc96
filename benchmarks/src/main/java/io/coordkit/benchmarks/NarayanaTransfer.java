package io.coordkit.benchmarks;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import io.coordkit.benchmarks.Rounds.Workers;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/**
 * The work of {@link TwoPhaseTransfer} as a transaction of {@link Narayana}. Each thread has its own connections, so
 * Narayana pays for no pool. Thread-safe.
 */
final class NarayanaTransfer implements AutoCloseable {
    private final TransactionManager manager = Narayana.start();
    private final List<List<Session>> ofThreads = new ArrayList<>();
    private final LongAdder transfers = new LongAdder();

    private record Session(XAConnection physical, Connection connection) {}

    NarayanaTransfer(Collection<XADataSource> sources, int threads)
            throws CoreEnvironmentBeanException, IOException, SQLException {
        for (int thread = 0; thread < threads; thread++) {
            List<Session> own = new ArrayList<>();
            for (XADataSource source : sources) {
                XAConnection physical = source.getXAConnection();
                own.add(new Session(physical, physical.getConnection()));
            }
            ofThreads.add(own);
        }
    }

    Workers workers() {
        return thread -> () -> {
            manager.begin();
            for (Session session : ofThreads.get(thread)) {
                manager.getTransaction().enlistResource(session.physical().getXAResource());
                TwoPhaseTransfer.deposit(session.connection());
            }
            manager.commit();
            transfers.increment();
        };
    }

    long transfers() {
        return transfers.sum();
    }

    @Override
    public void close() throws SQLException {
        for (List<Session> own : ofThreads) {
            for (Session session : own) {
                session.physical().close();
            }
        }
    }
}
