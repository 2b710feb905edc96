package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Beans with locked methods that are not plain classes, or that are set up in an unusual way. */
class LockedBeansTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
            .withPropertyValues("coordkit.locks.uri=memory:beans");

    interface Desk {
        @Locked("desk:#{#number}")
        String open(int number);
    }

    static class Office implements Desk {
        private final LockClient locks;

        Office(LockClient locks) {
            this.locks = locks;
        }

        @Override
        public String open(int number) {
            return held(locks);
        }
    }

    /** Returns the names of all locks that are held now. */
    private static String held(LockClient locks) {
        try {
            return String.valueOf(locks.admin().list("", 10));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void annotationOnAnInterface_locksTheClassThatImplementsIt() {
        runner.withBean(Office.class)
                .run(context -> assertThat(context.getBean(Desk.class).open(3)).contains("desk:3"));
    }

    /** HTTP clients and repositories are such beans. */
    @Test
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    void annotationOnAnInterface_locksBeansThatHaveNoClass() {
        runner.withBean(Desk.class, () -> (Desk) Proxy.newProxyInstance(
                        Desk.class.getClassLoader(),
                        new Class<?>[] {Desk.class},
                        (proxy, method, arguments) -> switch (method.getName()) {
                            case "open" -> "opened " + arguments[0];
                            case "equals" -> proxy == arguments[0];
                            default -> 0;
                        }))
                .run(context -> assertThat(context.getBean(Desk.class).open(3)).isEqualTo("opened 3"));
    }

    @Test
    void lockClientOfTheParentContext_isUsed() {
        runner.run(parent -> new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
                .withParent(parent)
                .withBean(Office.class)
                .run(child -> assertThat(child.getBean(Desk.class).open(3)).contains("desk:3")));
    }

    @Test
    void severalLockClients_stopTheStartOfAnApplicationWithLockedMethods() {
        runner.withBean("first", LockClient.class, () -> Locks.open("memory:first"))
                .withBean("second", LockClient.class, () -> Locks.open("memory:second"))
                .withBean(Desk.class, () -> number -> "opened")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("@Primary"));
    }

    static class Itself {
        @Autowired
        @Nullable
        Itself self;

        final CompletableFuture<String> heldByJob = new CompletableFuture<>();

        public String outer() {
            return Objects.requireNonNull(self).inner(null);
        }

        @Locked("inner")
        public String inner(@Nullable Hold hold) {
            return String.valueOf(hold);
        }

        @Autowired
        @Nullable
        LockClient locks;

        @Scheduled(fixedDelay = 3_600_000)
        @Locked("job")
        public void job() {
            heldByJob.complete(held(Objects.requireNonNull(locks)));
        }

        public CompletableFuture<String> heldByJob() {
            return heldByJob;
        }
    }

    @EnableScheduling
    static class Schedules {}

    @Test
    void beanThatIsInjectedIntoItself_locks_alsoInItsJobs() {
        runner.withAllowCircularReferences(true)
                .withUserConfiguration(Schedules.class, Itself.class)
                .run(context -> {
                    assertThat(context.getBean(Itself.class).outer()).startsWith("Hold[inner");
                    assertThat(context.getBean(Itself.class).heldByJob().get(1, TimeUnit.MINUTES))
                            .contains("job");
                });
    }

    static class Starts {
        @PostConstruct
        @Locked("a")
        public void init() {}
    }

    static class Ends {
        @PreDestroy
        @Locked("a")
        public void end() {}
    }

    static class Initializes implements InitializingBean {
        @Override
        @Locked("a")
        public void afterPropertiesSet() {}
    }

    static class Closes implements AutoCloseable {
        @Override
        @Locked("a")
        public void close() {}
    }

    static class NamesItsCallback {
        @Bean(initMethod = "open")
        Opens opens() {
            return new Opens();
        }
    }

    static class Opens {
        @Locked("a")
        public void open() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Starts.class, Ends.class, Initializes.class, Closes.class, NamesItsCallback.class})
    void callbackThatSpringCallsWithoutTheProxy_stopsTheStart(Class<?> type) {
        runner.withUserConfiguration(type)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("creates or destroys the bean"));
    }

    static class NeedsItEarly implements BeanPostProcessor, Ordered {
        NeedsItEarly(Opens unused) {}

        @Override
        public int getOrder() {
            return 0;
        }
    }

    @Test
    void beanThatIsCreatedBeforeLocksCanBeAdded_stopsTheStart() {
        runner.withBean(Opens.class)
                .withBean(NeedsItEarly.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("before locks can be added"));
    }

    @Lazy
    static class LazyFinal {
        @Locked("a")
        public final void run() {}
    }

    @Test
    void lazyBeanThatCannotBeLocked_isRefusedEachTime() {
        runner.withUserConfiguration(LazyFinal.class).run(context -> {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> context.getBean(LazyFinal.class))
                        .rootCause()
                        .hasMessageContaining("final");
            }
        });
    }
}
