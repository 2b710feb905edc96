package io.coordkit.spring.internal.entities;

import io.coordkit.lock.internal.engine.LocksInUse;
import java.util.Collection;
import java.util.Map;
import org.hibernate.CacheMode;
import org.hibernate.cache.internal.TimestampsCacheEnabledImpl;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cache.spi.TimestampsCache;
import org.hibernate.cache.spi.TimestampsCacheFactory;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.cfg.CacheSettings;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.EventType;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/**
 * Keeps Hibernate's second-level cache and query cache from serving code under a lock. The lock's last holder may have
 * run in another process, whose writes evict nothing here. Needs Hibernate and {@code spring-orm}. Stateless.
 */
public final class SharedCaches {
    private SharedCaches() {}

    /** Call this when JPA has started. */
    public static void bypassUnderLocks(ListableBeanFactory beans) {
        for (var unit : beans.getBeansOfType(AbstractEntityManagerFactoryBean.class, false, false)
                .values()) {
            if (unit.getNativeEntityManagerFactory() instanceof SessionFactoryImplementor factory
                    && factory.getSessionFactoryOptions().isSecondLevelCacheEnabled()) {
                EventListenerRegistry listeners = factory.getEventEngine().getListenerRegistry();
                listeners.prependListeners(EventType.LOAD, (event, type) -> bypass(event.getSession()));
                listeners.prependListeners(EventType.INIT_COLLECTION, event -> bypass(event.getSession()));
            }
        }
    }

    /** The session keeps that mode. It still fills and invalidates the cache. */
    private static void bypass(EventSource session) {
        CacheMode mode = session.getCacheMode();
        if (mode.isGetEnabled() && LocksInUse.any()) {
            session.setCacheMode(mode.isPutEnabled() ? CacheMode.PUT : CacheMode.IGNORE);
        }
    }

    /** Call this with the properties of a persistence unit before it starts. A query has no event. */
    public static void bypassQueryCacheUnderLocks(Map<String, Object> properties) {
        if (Boolean.parseBoolean(String.valueOf(properties.get(CacheSettings.USE_QUERY_CACHE)))) {
            properties.putIfAbsent(CacheSettings.QUERY_CACHE_FACTORY, new OutdatedUnderLocks());
        }
    }

    private static final class OutdatedUnderLocks implements TimestampsCacheFactory {
        @Override
        public TimestampsCache buildTimestampsCache(CacheImplementor cache, TimestampsRegion region) {
            return new TimestampsCacheEnabledImpl(region) {
                @Override
                public boolean isUpToDate(String[] tables, Long time, SharedSessionContractImplementor session) {
                    return !LocksInUse.any() && super.isUpToDate(tables, time, session);
                }

                @Override
                public boolean isUpToDate(
                        Collection<String> tables, Long time, SharedSessionContractImplementor session) {
                    return !LocksInUse.any() && super.isUpToDate(tables, time, session);
                }
            };
        }
    }
}
