package io.coordkit.spring;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.spring.internal.BeanNames;
import io.coordkit.spring.internal.participant.BeanParticipants;
import io.coordkit.spring.internal.participant.ParticipantOpener;
import io.coordkit.spring.internal.participant.ServedParticipants;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * The Spring Boot auto-configuration that starts a participant for each bean that has the annotation
 * {@link Participant} or the type {@link io.coordkit.txn.ParticipantSteps}.
 */
@AutoConfiguration(after = CoordkitAutoConfiguration.class)
@ConditionalOnClass(name = "io.coordkit.txn.tcc.GuardedParticipant")
@ConditionalOnCoordkit
@ConditionalOnBean(name = CoordkitAutoConfiguration.PARTS)
public class ParticipantAutoConfiguration {

    /** Ignores beans of steps if the application seems to pass them to its own {@link io.coordkit.Coordkit#on}. */
    @Bean
    ServedParticipants coordkitServedParticipants(ConfigurableListableBeanFactory beans, Environment environment) {
        boolean hasLog = beans.containsBean(BeanNames.TCC)
                || SettingSource.read(environment).keySet().stream()
                        .anyMatch(key -> key.startsWith("coordkit.participants.logs."));
        return new ServedParticipants(beans, hasLog && beans.containsBean(CoordkitAutoConfiguration.ALL_PARTS));
    }

    @Bean
    Participants coordkitParticipants(ServedParticipants served) {
        return new BeanParticipants(served);
    }

    /** Is never lazy, because participants complete their open reservations even if no call arrives. */
    @Bean(ParticipantOpener.NAME)
    @Lazy(false)
    @DependsOnDatabaseInitialization
    ParticipantOpener participantOpener(
            ServedParticipants served, ConfigurableListableBeanFactory beans, CoordkitParts parts, Threads threads) {
        return new ParticipantOpener(
                served, beans, () -> parts.describe("participants", ParticipantOpener.NAME), threads);
    }
}
