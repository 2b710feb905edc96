package io.coordkit.spring.internal.transaction;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.coordkit.internal.framework.OwnTransaction;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The session of one JPA unit in one transaction of Coordkit. It stays bound from the beginning until the listeners have run,
 * as with {@code JpaTransactionManager}. Under JTA, Spring would close it before the commit, and would open a second one
 * inside the transaction of any other manager. It opens or joins at its first use. Only for the thread of its transaction.
 */
final class UnitSession extends EntityManagerHolder {
    private static final Object[] NO_ARGUMENTS = {};

    private final Opener opener;

    private UnitSession(EntityManager lazy, Opener opener) {
        super(lazy);
        this.opener = opener;
        setSynchronizedWithTransaction(true);
    }

    /** @param ofView the session of open-in-view; null if there is none */
    static UnitSession of(
            AbstractEntityManagerFactoryBean unit, OwnTransaction transaction, @Nullable EntityManager ofView) {
        Opener opener = new Opener(requireNonNull(unit.getObject()), transaction, ofView);
        Class<?> type = Objects.<Class<?>>requireNonNullElse(unit.getEntityManagerInterface(), EntityManager.class);
        Object lazy = Proxy.newProxyInstance(unit.getBeanClassLoader(), new Class<?>[] {type}, opener);
        if (ofView != null && ofView.unwrap(Session.class).getStatistics().getEntityCount() > 0) {
            var _ = opener.open(); // a method may change an entity of the request without any call of JPA
        }
        return new UnitSession((EntityManager) lazy, opener);
    }

    /** Returns this thread's sessions by their factories. */
    static Map<Object, UnitSession> bound() {
        Map<Object, UnitSession> sessions = new HashMap<>(0);
        TransactionSynchronizationManager.getResourceMap().forEach((factory, resource) -> {
            if (resource instanceof UnitSession session) {
                sessions.put(factory, session);
            }
        });
        return sessions;
    }

    void flush() {
        if (opener.session != null) {
            opener.session.flush();
        }
    }

    void close() {
        opener.close();
    }

    private static final class Opener implements InvocationHandler {
        private final EntityManagerFactory factory;
        private final OwnTransaction transaction;
        private final @Nullable EntityManager ofView;
        private @Nullable EntityManager session;
        private @Nullable FlushMode usualFlushMode;

        Opener(EntityManagerFactory factory, OwnTransaction transaction, @Nullable EntityManager ofView) {
            this.factory = factory;
            this.transaction = transaction;
            this.ofView = ofView;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            return switch (method.getName()) {
                case "equals" -> arguments != null && proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                case "isOpen" -> session != null && session.isOpen();
                default ->
                    AopUtils.invokeJoinpointUsingReflection(
                            open(), method, requireNonNullElse(arguments, NO_ARGUMENTS));
            };
        }

        EntityManager open() {
            if (session == null) {
                session = ofView == null ? factory.createEntityManager() : ofView;
                Session hibernate = session.unwrap(Session.class);
                if (ofView != null && !transaction.hasEnded()) {
                    ofView.joinTransaction();
                }
                if (transaction.isReadOnly()) {
                    usualFlushMode = hibernate.getHibernateFlushMode();
                    hibernate.setHibernateFlushMode(FlushMode.MANUAL);
                    hibernate.setDefaultReadOnly(ofView == null || hibernate.isDefaultReadOnly());
                }
            }
            return session;
        }

        void close() {
            if (ofView == null) {
                EntityManagerFactoryUtils.closeEntityManager(session);
                return;
            }
            if (usualFlushMode != null) {
                ofView.unwrap(Session.class).setHibernateFlushMode(usualFlushMode);
            }
            if (session != null && !transaction.isCommitted()) {
                ofView.clear(); // a later transaction of the request must not store these changes
            }
        }
    }
}
