package io.coordkit.participants;

import io.coordkit.participants.OutsideBeanTest.Charge;
import io.coordkit.participants.OutsideBeanTest.Payments;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.ParticipantSteps;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The participant with external calls in {@code docs/guides/outside-calls.md}. */
@Configuration(proxyBeanMethods = false)
class OutsideBeanExample {
    @Bean
    ParticipantSteps<Charge, String> card(Payments payments) {
        return payments.withGuarantee(KeyGuarantee.repeatsAnswers(Duration.ofHours(23)));
    }
}
