package io.coordkit.sagas;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.ConfigurationException;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What the order of Spring's start means for transactions of Coordkit. */
@Tag("slow")
@Tag("extended")
class ApplicationStartTest {
    private final DataSource source = RunningApplication.h2();
    private final List<String> heard = new CopyOnWriteArrayList<>();

    private AnnotationConfigApplicationContext with(Class<?> beans) {
        AnnotationConfigApplicationContext context = SmallApplication.with(beans, RunningApplication.PROPERTIES);
        context.registerBean(DataSource.class, () -> source);
        context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source));
        return context;
    }

    @EnableAsync
    static class Asynchronous {}

    static class Mailer implements Destination {
        @Async
        @Override
        public void deliver(Message message) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Asynchronous.class, Object.class})
    void asyncDestination_stopsTheStart_ifAsyncIsEnabled(Class<?> beans) {
        try (AnnotationConfigApplicationContext context = with(beans)) {
            context.registerBean("mail", Mailer.class);

            Throwable failure = catchThrowable(context::refresh);

            if (beans == Object.class) {
                assertThat(failure).isNull();
            } else {
                assertThat(failure)
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContainingAll("'mail'", "Remove @Async");
            }
        }
    }

    static class Advised {
        private Advised() {}

        @Bean
        static Advisor transactions(TransactionManager manager) {
            return new NameMatchMethodPointcutAdvisor(
                    new TransactionInterceptor(manager, new MatchAlwaysTransactionAttributeSource()));
        }

        /** Makes Spring look for advisors while it creates the post-processors. */
        @Bean
        static BeanPostProcessor ofTheApplication() {
            return new BeanPostProcessor() {};
        }
    }

    @Test
    void managerThatAnAdvisorNeedsEarly_isJoined() {
        try (AnnotationConfigApplicationContext context = with(Advised.class)) {
            AopConfigUtils.registerAspectJAutoProxyCreatorIfNecessary(context);
            context.refresh();
            Outbox outbox = context.getBean(Outbox.class);

            String id = new TransactionTemplate(context.getBean(JdbcTransactionManager.class))
                    .execute(status -> outbox.send("mail", null, new byte[0]));

            assertThat(outbox.admin().show(Objects.requireNonNull(id))).isPresent();
        }
    }

    class Listener {
        @EventListener
        void on(String event) {
            heard.add(event);
        }
    }

    private GuardedParticipant participant(ApplicationContext context) {
        TccSteps.End<byte[], Void> end = (step, request, none) -> {
            heard.add(step.call().operation() + " " + TransactionSynchronizationManager.isActualTransactionActive());
            context.publishEvent("event");
        };
        TccSteps<byte[], Void> steps = TccSteps.of(
                (step, request) -> {
                    end.run(step, request, null);
                    return null;
                },
                end,
                end);
        return GuardedParticipant.on(context.getBean(DataSource.class), raw("stock"), steps)
                .asksNobody()
                .open();
    }

    /** Spring registers the methods that listen for events only when all beans exist. */
    @Test
    void callThatArrivesDuringTheStart_waitsForTheListeners() {
        try (AnnotationConfigApplicationContext context = with(Object.class)) {
            List<CompletableFuture<BranchReply>> replies = new ArrayList<>();
            context.registerBean(GuardedParticipant.class, () -> {
                GuardedParticipant stock = participant(context);
                TxnOrigin origin = new TxnOrigin("home", "coordinator/1", 1, Instant.now());
                replies.add(ServedCalls.serve(() -> stock.call(new BranchCall(
                                "early", "1", "stock", Operation.TRY, 1, origin, Payload.of(new byte[0]), "")))
                        .toCompletableFuture());
                assertThat(replies.get(0))
                        .failsWithin(Duration.ofSeconds(1))
                        .withThrowableOfType(TimeoutException.class);
                return stock;
            });
            context.registerBean(Listener.class, Listener::new);
            context.refresh();

            assertThat(replies.get(0)).succeedsWithin(RunningApplication.MAX_WAIT);
            assertThat(heard).containsExactly("TRY true", "event");
        }
    }

    @Test
    void ownTransactionDuringTheStart_doesNotWaitForThatStart() {
        try (AnnotationConfigApplicationContext context = with(Object.class)) {
            context.registerBean(InitializingBean.class, () -> () -> {
                try (GuardedParticipant stock = participant(context);
                        Tcc tcc = TccCoordinator.builder()
                                .log(SqlTxnLog.using(source))
                                .participant("stock", stock)
                                .open()) {
                    tcc.begin("seed")
                            .timeout(RunningApplication.MAX_WAIT)
                            .awaitPhase2(RunningApplication.MAX_WAIT)
                            .run(tx -> tx.enlist(raw("stock"), new byte[0]))
                            .orElseThrow();
                }
            });
            context.refresh();

            assertThat(heard).containsExactly("TRY true", "CONFIRM true");
        }
    }
}
