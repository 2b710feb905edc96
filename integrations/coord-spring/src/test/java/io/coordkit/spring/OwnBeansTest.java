package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.LockClient;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchEndpoint;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Beans of the application in place of those of the starter. */
class OwnBeansTest {
    private final Set<String> closed = Collections.synchronizedSet(new LinkedHashSet<>());

    /** Remembers when it is closed. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private <T> T own(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "equals" -> proxy == arguments[0];
                    case "close" -> {
                        closed.add(type.getSimpleName());
                        yield null;
                    }
                    default -> null;
                }));
    }

    @Test
    void replaceThoseOfTheStarter_andAreClosedInTheSameOrder() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
                .withBean(LockClient.class, () -> own(LockClient.class))
                .withBean("orderIds", IdGenerator.class, () -> own(IdGenerator.class))
                .withBean(BranchEndpoint.class, () -> own(BranchEndpoint.class))
                .withBean(Tcc.class, () -> own(Tcc.class))
                .withBean(TwoPhase.class, () -> own(TwoPhase.class))
                .withPropertyValues(
                        "coordkit.locks.uri=app:missing",
                        "coordkit.ids.order.store=app:missing",
                        "coordkit.tcc.log=app:missing",
                        "coordkit.two-phase.log=app:missing")
                .run(context -> assertThat(context)
                        .hasSingleBean(LockClient.class)
                        .hasSingleBean(IdGenerator.class)
                        .hasSingleBean(Tcc.class)
                        .hasSingleBean(TwoPhase.class));
        assertThat(closed).containsExactly("TwoPhase", "Tcc", "BranchEndpoint", "IdGenerator", "LockClient");
    }

    record Orders(
            @Qualifier("order-item") IdGenerator byTag,
            @Qualifier("orderItemIds") IdGenerator byName) {}

    @Test
    void ownIds_haveTheirTagAsAQualifier() {
        IdGenerator items = own(IdGenerator.class);
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
                .withBean("orderItemIds", IdGenerator.class, () -> items)
                .withBean("invoiceIds", IdGenerator.class, () -> own(IdGenerator.class))
                .withBean(Orders.class)
                .run(context -> assertThat(context.getBean(Orders.class)).isEqualTo(new Orders(items, items)));
    }
}
