package io.coordkit.spring.internal.fresh;

import io.coordkit.spring.internal.entities.EntitiesAtLock;
import java.util.List;
import java.util.Map;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The first-level caches of the sessions that Spring has bound to a thread. Needs {@code spring-tx}. Stateless. */
public final class SessionCaches {
    static final boolean HAS_HIBERNATE =
            isPresent("org.hibernate.Session") && isPresent("org.springframework.orm.jpa.EntityManagerHolder");
    static final boolean HAS_MYBATIS = isPresent("org.apache.ibatis.session.SqlSession");

    private SessionCaches() {}

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, SessionCaches.class.getClassLoader());
    }

    /**
     * Makes this thread's sessions forget what they have read. A read-only transaction keeps its view.
     *
     * @param grantedAt when the lock was granted, in {@link System#nanoTime}
     */
    public static void renew(String lock, long grantedAt) {
        Map<Object, Object> bound = TransactionSynchronizationManager.getResourceMap();
        if (bound.isEmpty() || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            return;
        }
        List<Object> resources = List.copyOf(bound.values());
        if (HAS_MYBATIS) {
            resources.forEach(MyBatisCaches::clearIfSession);
        }
        if (HAS_HIBERNATE) {
            EntitiesAtLock.reload(resources, lock, grantedAt);
        }
    }
}
