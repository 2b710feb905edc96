package io.coordkit.spring.internal.fresh;

import io.coordkit.internal.framework.WatchedSource;
import javax.sql.DataSource;
import org.springframework.aop.RawTargetAccess;
import org.springframework.core.InfrastructureProxy;

/** What the proxy of a data source adds. Spring lets a method return the target only if such an interface declares it. */
public interface WatchingProxy extends WatchedSource, InfrastructureProxy, RawTargetAccess {
    @Override
    DataSource unwatched(DataSource self);

    @Override
    Object getWrappedObject();
}
