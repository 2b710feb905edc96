package io.coordkit.spring;

import io.coordkit.spring.internal.entities.ViewSessions;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc.TccBody;
import io.coordkit.txn.TccTransaction;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * What becomes of a request's idle connection while the request waits for a transaction. Immutable.
 *
 * <p>With open-in-view, Hibernate keeps a connection from the first query to the end of the request. The application's
 * own participants need connections of the same pool. So ten waiting requests would block all their tries.
 */
enum OpenInView {
    KEEP_CONNECTION,
    /** The entities stay attached, and Hibernate borrows another connection when it needs one. */
    RETURN_CONNECTION;

    static OpenInView of(boolean hasParticipants) {
        ClassLoader loader = OpenInView.class.getClassLoader();
        return hasParticipants
                        && ClassUtils.isPresent("org.hibernate.Session", loader)
                        && ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder", loader)
                ? RETURN_CONNECTION
                : KEEP_CONNECTION;
    }

    /** Must be called before the current thread waits for a transaction. */
    void beforeWait() {
        if (this == RETURN_CONNECTION) {
            Sessions.returnIdleConnections();
        }
    }

    /** Returns a body that calls {@link #beforeWait} before each wait for a try. The body itself may run queries. */
    <T> TccBody<T> around(TccBody<T> body) {
        if (this == KEEP_CONNECTION) {
            return body;
        }
        return tx -> {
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
