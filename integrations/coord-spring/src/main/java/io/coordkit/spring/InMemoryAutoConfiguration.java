package io.coordkit.spring;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.spring.internal.locked.LockedConfiguration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/** The beans of {@link InMemoryLocksAndIds}. They replace those of the starter, as an application's own beans do. */
@AutoConfiguration(before = CoordkitAutoConfiguration.class)
@Import({InMemoryAutoConfiguration.Registrar.class, LockedConfiguration.class})
class InMemoryAutoConfiguration {
    private static final String COUNTERS = "coordkitCounters";

    @Bean
    @ConditionalOnMissingBean
    LockClient coordkitLocksInMemory() {
        return Locks.open("memory:" + UUID.randomUUID());
    }

    @Bean(COUNTERS)
    Counters counters() {
        return new Counters();
    }

    record Registrar(Environment environment) implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry registry) {
            IdRegistrar.register(environment, registry, COUNTERS);
        }
    }

    static final class Counters {
        /** Begins at the time, so that the IDs differ from fixed test data, and from those of earlier contexts. */
        IdGenerator ids(String tag, String bean) {
            return new Counter(tag, new AtomicLong(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now())));
        }
    }

    private record Counter(String tag, AtomicLong last) implements IdGenerator {
        @Override
        public long next() {
            long id = last.incrementAndGet();
            if (id < 0) {
                throw new IllegalStateException("The ids '" + tag + "' are closed");
            }
            return id;
        }

        @Override
        public void close() {
            last.set(Long.MIN_VALUE);
        }
    }
}
