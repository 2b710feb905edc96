package io.coordkit.spring;

import io.coordkit.Coordkit;
import io.coordkit.id.IdGenerator;
import io.coordkit.internal.assembly.BuilderAccess;
import io.coordkit.internal.assembly.PartKey;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.spring.internal.ApplicationWork;
import io.coordkit.spring.internal.BeanNames;
import io.coordkit.spring.internal.HookBean;
import io.coordkit.spring.internal.PartsHealth;
import io.coordkit.spring.internal.StoreHealth;
import io.coordkit.spring.internal.locked.LockedConfiguration;
import io.coordkit.spring.internal.participant.ServedParticipants;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchEndpoint;
import java.time.Duration;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * The Spring Boot auto-configuration that creates Coordkit's beans from the application's properties. Each of these
 * beans is created if it is configured: a {@link LockClient}, an {@link io.coordkit.id.IdGenerator} for each sequence
 * name ({@code tag}), a {@link Tcc} and a {@link TwoPhase}. Each of them sends its events to all {@link CoordObserver}
 * beans.
 */
@AutoConfiguration
@Import({IdRegistrar.class, LifecycleConfiguration.class, LockedConfiguration.class})
@ImportRuntimeHints(NativeHints.class)
public class CoordkitAutoConfiguration {
    static final String PARTS = "coordkitParts";
    static final String ALL_PARTS = "coordkitAllParts";
    private static final String LOCKS = "coordkitLocks";

    /** Is created at startup. With lazy initialization, locks and IDs are created by their first caller. */
    @Bean
    @Lazy(false)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Threads coordkitThreads() {
        return Threads.ofOpener();
    }

    @Bean(PARTS)
    @ConditionalOnCoordkit
    CoordkitParts parts(
            ConfigurableEnvironment environment,
            ConfigurableListableBeanFactory beans,
            ObjectProvider<CoordObserver> observers,
            Threads threads) {
        return new CoordkitParts(
                SettingSource.readAndWarn(environment),
                new ApplicationClients(beans, environment),
                CompositeObserver.of(observers.orderedStream().toList()),
                HookBean.runner(beans),
                threads,
                new StartOrder(beans),
                new ServerBeans(beans, environment),
                PartCloser.addTo(beans, beans.getBean("coordkitWork", ApplicationWork.class)));
    }

    @Bean(name = LOCKS, destroyMethod = "")
    @ConditionalOnMissingBean
    @ConditionalOnPart("coordkit.locks")
    LockClient locks(CoordkitParts parts) {
        return parts.locks(LOCKS);
    }

    @Bean(name = BeanNames.TCC, destroyMethod = "")
    @ConditionalOnMissingBean
    @ConditionalOnPart("coordkit.tcc")
    Tcc tcc(CoordkitParts parts, ObjectProvider<ServedParticipants> own) {
        Map<String, BranchEndpoint> local = endpoints(own);
        Tcc tcc = parts.coordinator(PartKey.TCC, BeanNames.TCC, local);
        return !local.isEmpty() && OpenInView.isPossible() ? new TccInView(tcc) : tcc;
    }

    @Bean(name = BeanNames.TWO_PHASE, destroyMethod = "")
    @ConditionalOnMissingBean
    @ConditionalOnPart("coordkit.two-phase")
    TwoPhase twoPhase(CoordkitParts parts, ObjectProvider<ServedParticipants> own) {
        return parts.coordinator(PartKey.TWO_PHASE, BeanNames.TWO_PHASE, endpoints(own));
    }

    private static Map<String, BranchEndpoint> endpoints(ObjectProvider<ServedParticipants> own) {
        return own.stream().findAny().map(ServedParticipants::byName).orElse(Map.of());
    }

    /** The starters show it in the health of the application. */
    @Bean
    @ConditionalOnCoordkit
    PartsHealth coordkitPartsHealth(
            ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment, CoordkitParts parts) {
        return new PartsHealth(beans, environment, parts.stores()::all);
    }

    @Bean
    @ConditionalOnCoordkit
    @ConditionalOnSingleCandidate(LockClient.class)
    StoreHealth coordkitStoreHealth(LockClient locks, Environment environment) {
        Duration ttl = Binder.get(environment)
                .bind("coordkit.locks.ttl", Duration.class)
                .orElse(LockOptions.DEFAULTS.ttl());
        return new StoreHealth(locks, ttl, System::nanoTime);
    }

    @Bean
    @ConditionalOnCoordkit
    @ConditionalOnClass(name = "com.baomidou.mybatisplus.core.MybatisConfiguration")
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanPostProcessor coordkitMyBatisPlusFactories(ConfigurableListableBeanFactory beans) {
        return new MyBatisPlusFactories(beans);
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnProperty(name = "coordkit.enabled", havingValue = "false")
    LockClient coordkitSwitchedOffLocks() {
        return new SwitchedOffLocks();
    }

    /** All components in one object, for {@code GrpcServices} and {@link Coordkit#awaitIdle}. It opens and closes nothing. */
    @Bean(ALL_PARTS)
    @Lazy
    @ConditionalOnCoordkit
    @ConditionalOnMissingBean
    Coordkit coordkitAllParts(ConfigurableListableBeanFactory beans) {
        Coordkit.Builder kit = Coordkit.builder();
        beans.getBeanProvider(LockClient.class).ifUnique(kit::locks);
        beans.getBeanProvider(IdGenerator.class).stream()
                .filter(ids -> ids.tag() != null) // a mock has no tag
                .forEach(kit::ids);
        beans.getBeanProvider(Tcc.class).ifUnique(kit::tcc);
        beans.getBeanProvider(TwoPhase.class).ifUnique(kit::twoPhase);
        beans.getBeanProvider(Sagas.class).ifUnique(kit::sagas);
        beans.getBeanProvider(Outbox.class).ifUnique(kit::outbox);
        BuilderAccess.serve(kit, new ServedBeans(beans, Binder.get(beans.getBean(Environment.class)))::all);
        return kit.build();
    }
}
