package io.coordkit.participants;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.spring.Participants;
import io.coordkit.spring.internal.participant.ServedParticipants;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A bean of the type {@link ParticipantSteps} is a participant with external calls. */
class OutsideBeanTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final DataSource source = BeanStartTest.database();
    private final Payments payments = new Payments();
    private final ApplicationContextRunner withoutLog = BeanStartTest.withoutLog()
            .withBean(DataSource.class, () -> source)
            .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source))
            .withBean(Payments.class, () -> payments)
            .withUserConfiguration(OutsideBeanExample.class, OtherSteps.class);
    private final ApplicationContextRunner runner =
            withoutLog.withPropertyValues("coordkit.tcc.log=app:database", "coordkit.tcc.home=home");

    record Charge(long cents) {}

    static class Payments implements OutsideSteps<Charge, String> {
        final CompletableFuture<String> ended = new CompletableFuture<>();

        @Override
        public String onTry(OutsideCall call, Charge charge) {
            return TransactionSynchronizationManager.isActualTransactionActive()
                    ? "in a transaction"
                    : "hold-" + charge.cents();
        }

        @Override
        public void onConfirm(OutsideCall call, Charge charge, @Nullable String id) {
            ended.complete("capture " + id);
        }

        @Override
        public void onCancel(OutsideCall call, Charge charge, @Nullable String id) {
            ended.complete("release " + id);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OtherSteps {
        @Bean
        TccSteps<String, String> forABuilder() {
            return TccSteps.of(
                    (step, request) -> request, (step, request, result) -> {}, (step, request, result) -> {});
        }
    }

    @Test
    void theCoordinatorCallsIt_underTheNameOfTheBean() {
        runner.run(context -> {
            var card = context.getBean(Participants.class).type("card", Charge.class, String.class);
            Outcome<String> paid = context.getBean(Tcc.class)
                    .begin("trip")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(card, new Charge(990)));

            assertThat(paid.orElseThrow()).isEqualTo("hold-990");
            assertThat(payments.ended).succeedsWithin(MAX_WAIT).isEqualTo("capture hold-990");
            assertThat(new JdbcTemplate(source)
                            .queryForList("SELECT participant FROM coordkit_tcc_outside", String.class))
                    .containsExactly("card");
            assertThat(context.getBean(ServedParticipants.class).byName()).containsOnlyKeys("card");
        });
    }

    @Test
    void itAsksTheLogOfAnotherService() {
        InquiryEndpoint aborted = inquiry -> CompletableFuture.completedStage(new InquiryReply.Cancel(1, "died"));
        withoutLog
                .withBean("log", InquiryEndpoint.class, () -> aborted)
                .withPropertyValues(
                        "coordkit.participants.logs.home.url=app:log", "coordkit.participants.reservation-ttl=100ms")
                .run(context -> {
                    Calls calls = new Calls(context.getBean(Participants.class).endpoint("card"), "home");
                    BranchCall call = calls.of(Operation.TRY, Codec.text().write("{\"cents\":5}"));

                    assertThat(calls.participant().call(call)).succeedsWithin(MAX_WAIT);
                    assertThat(payments.ended).succeedsWithin(MAX_WAIT).isEqualTo("release hold-5");
                });
    }

    @Test
    void stepsForTheApplicationsOwnKit_areLeftAlone() {
        for (var application : List.of(
                withoutLog,
                runner.withBean(Coordkit.class, () -> Coordkit.builder().build()))) {
            application.run(context -> assertThat(
                            context.getBean(ServedParticipants.class).byName())
                    .isEmpty());
        }
    }
}
