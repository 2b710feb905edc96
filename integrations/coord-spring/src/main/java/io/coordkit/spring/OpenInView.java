package io.coordkit.spring;

import io.coordkit.spring.internal.entities.ViewSessions;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc.TccBody;
import io.coordkit.txn.TccTransaction;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Returns a request's idle connection while the request waits for a transaction. Its entities stay attached. Stateless.
 *
 * <p>With open-in-view, Hibernate keeps a connection from the first query to the end of the request. The application's
 * own participants need connections of the same pool. So ten waiting requests would block all their tries.
 */
final class OpenInView {
    private OpenInView() {}

    /** The other methods may only be called after true. */
    static boolean isPossible() {
        ClassLoader loader = OpenInView.class.getClassLoader();
        return ClassUtils.isPresent("org.hibernate.Session", loader)
                && ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder", loader);
    }

    /** Must be called before the current thread waits for a transaction. */
    static void beforeWait() {
        Sessions.returnIdleConnections();
    }

    /** Returns a body that calls {@link #beforeWait} before each wait for a try. The body itself may run queries. */
    static <T> TccBody<T> around(TccBody<T> body) {
        return tx -> {
            beforeWait();
            try {
                return body.run(new Returning(tx));
            } finally {
                beforeWait();
            }
        };
    }

    private record Returning(TccTransaction tx) implements TccTransaction {
        @Override
        public String gid() {
            return tx.gid();
        }

        @Override
        public <Q> String enlist(ParticipantType<Q, ?> participant, Q request) {
            return tx.enlist(participant, request);
        }

        @Override
        public <Q, R> R call(ParticipantType<Q, R> participant, Q request) {
            Sessions.returnIdleConnections();
            return tx.call(participant, request);
        }
    }

    /** Is only loaded if Hibernate and {@code spring-orm} are on the class path. */
    private static final class Sessions {
        static void returnIdleConnections() {
            if (TransactionSynchronizationManager.isActualTransactionActive()
                    || TransactionSynchronizationManager.isSynchronizationActive()) {
                return;
            }
            ViewSessions.returnIdleConnections(
                    TransactionSynchronizationManager.getResourceMap().values());
        }
    }
}
