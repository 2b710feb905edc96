package io.coordkit.spring;

import io.coordkit.internal.assembly.OutcomeQueries;
import io.coordkit.internal.assembly.PartSettings;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Looks for a server at which remote participants can ask the application for outcomes. Creates no bean. */
record ServerBeans(ListableBeanFactory beans, Environment environment) {

    /** Rejects a coordinator that has remote participants, unless the application has a server. */
    void requireFor(String part, PartSettings service) {
        boolean hasServer = environment.containsProperty(HttpRoute.SECRET)
                || Stream.of(
                                "io.grpc.Server",
                                "io.grpc.BindableService",
                                "io.coordkit.txn.http.TxnServer",
                                "io.coordkit.txn.http.TxnHandler")
                        .anyMatch(this::hasBean);
        if (!hasServer) {
            OutcomeQueries.requireNone(
                    service,
                    List.of(part),
                    "Set " + HttpRoute.SECRET + ", or define a gRPC Server bean with GrpcServices.of(kit, access)");
        }
    }

    private boolean hasBean(String type) {
        ClassLoader loader = ServerBeans.class.getClassLoader();
        return ClassUtils.isPresent(type, loader)
                && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                                        beans, ClassUtils.resolveClassName(type, loader), true, false)
                                .length
                        > 0;
    }
}
