package io.coordkit.spring.internal.fresh;

import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.lock.internal.engine.LocksInUse;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ibatis.cache.Cache;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.ResultMap;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps the local cache and the second-level caches of MyBatis from serving code under a lock. A two-phase
 * transaction bypasses the second-level caches too, because MyBatis fills them before the databases have voted.
 * Thread-safe.
 */
final class MyBatisCaches {
    private static final Logger log = LoggerFactory.getLogger(MyBatisCaches.class);
    private static final String HOLDER = "org.mybatis.spring.SqlSessionHolder";

    private MyBatisCaches() {}

    static void clearIfSession(Object resource) {
        if (resource.getClass().getName().equals(HOLDER)) {
            Method getter = ClassUtils.getMethod(resource.getClass(), "getSqlSession");
            if (ReflectionUtils.invokeMethod(getter, resource) instanceof SqlSession session) {
                session.clearCache();
            }
        }
    }

    static boolean isFactory(Object bean) {
        return bean instanceof SqlSessionFactory;
    }

    static void addBypass(Object factory) {
        Configuration settings = ((SqlSessionFactory) factory).getConfiguration();
        if (settings != null && settings.getInterceptors().stream().noneMatch(Bypass.class::isInstance)) {
            settings.addInterceptor(new Bypass(settings, ConcurrentHashMap.newKeySet())); // a mock has no settings
        }
    }

    @Intercepts({
        @Signature(
                type = Executor.class,
                method = "query",
                args = {MappedStatement.class, Object.class, RowBounds.class, ResultHandler.class}),
        @Signature(
                type = Executor.class,
                method = "query",
                args = {
                    MappedStatement.class,
                    Object.class,
                    RowBounds.class,
                    ResultHandler.class,
                    CacheKey.class,
                    BoundSql.class
                })
    })
    private record Bypass(Configuration settings, Set<OwnTransaction> clearing) implements Interceptor {
        @Override
        public Object plugin(Object target) {
            return target instanceof Executor && !settings.getCacheNames().isEmpty()
                    ? Interceptor.super.plugin(target)
                    : target;
        }

        @Override
        public @Nullable Object intercept(Invocation call) throws Throwable {
            Optional<OwnTransaction> twoPhase = TransactionScope.active().filter(open -> !open.isReadOnly());
            boolean isLocked = LocksInUse.any();
            if (isLocked || twoPhase.isPresent()) {
                MappedStatement query = (MappedStatement) call.getArgs()[0];
                if (query.getResultMaps().stream().anyMatch(ResultMap::hasNestedQueries)) {
                    if (isLocked) {
                        clearAll();
                    }
                    twoPhase.filter(clearing::add).ifPresent(open -> open.afterEnd(() -> clearAfter(open)));
                }
                if (query.getCache() != null && query.isUseCache()) {
                    call.getArgs()[0] = withoutCache(query);
                }
            }
            return call.proceed();
        }

        private void clearAfter(OwnTransaction ended) {
            clearing.remove(ended);
            try {
                clearAll();
            } catch (RuntimeException e) { // the transaction's other callbacks must still run
                log.error(
                        "A second-level cache of MyBatis could not be cleared, and may keep uncommitted values. Clear it. {}",
                        Runbook.APPLICATION_CODE.see(),
                        e);
            }
        }

        /** Nested queries pass no plugin, so their caches can only be emptied. */
        private void clearAll() {
            for (Object each : new ArrayList<Object>(settings.getCaches())) {
                if (each instanceof Cache cache) { // the others stand for ambiguous names
                    cache.clear();
                }
            }
        }

        private MappedStatement withoutCache(MappedStatement query) {
            String[] resultSets = query.getResultSets();
            return new MappedStatement.Builder(settings, query.getId(), query.getSqlSource(), query.getSqlCommandType())
                    .resource(query.getResource())
                    .parameterMap(query.getParameterMap())
                    .resultMaps(query.getResultMaps())
                    .fetchSize(query.getFetchSize())
                    .timeout(query.getTimeout())
                    .statementType(query.getStatementType())
                    .resultSetType(query.getResultSetType())
                    .cache(query.getCache())
                    .flushCacheRequired(query.isFlushCacheRequired())
                    .useCache(false)
                    .resultOrdered(query.isResultOrdered())
                    .databaseId(query.getDatabaseId())
                    .lang(query.getLang())
                    .resultSets(resultSets == null ? null : String.join(",", resultSets))
                    .dirtySelect(query.isDirtySelect())
                    .build();
        }
    }
}
