package io.coordkit.participants;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** A bean with {@link Participant} calls a child, which the properties declare. */
class ParentBeanTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> SUPPLIER = ParticipantType.of("supplier", Codec.text());

    private final DataSource source = BeanStartTest.database();
    private final List<BranchCall> atSupplier = new CopyOnWriteArrayList<>();

    interface Purchasing {
        void buy(StepContext step, String book);
    }

    /**
     * Returns a proxy that retries, as {@code @Retryable} does. Every other attempt fails after its call of the child.
     */
    private static Purchasing retriedPurchasing() {
        AtomicInteger attempts = new AtomicInteger();
        ProxyFactory proxy = new ProxyFactory((Purchasing) (step, book) -> {
            step.callChild(SUPPLIER, book);
            if (attempts.incrementAndGet() % 2 == 1) {
                throw new IllegalStateException("the price service is busy");
            }
        });
        proxy.addAdvice((MethodInterceptor) call -> {
            try {
                return ((ProxyMethodInvocation) call).invocableClone().proceed();
            } catch (IllegalStateException e) {
                return ((ProxyMethodInvocation) call).invocableClone().proceed();
            }
        });
        return (Purchasing) proxy.getProxy();
    }

    @Participant(name = "stock")
    static class Stock {
        private final Purchasing purchasing;

        Stock(Purchasing purchasing) {
            this.purchasing = purchasing;
        }

        @OnTry
        void reserve(String book, StepContext step) {
            purchasing.buy(step, book);
        }

        @OnConfirm
        void sell(String book) {}

        @OnCancel
        void giveBack(String book) {}
    }

    private CompletionStage<BranchReply> supplier(BranchCall call) {
        atSupplier.add(call);
        return CompletableFuture.completedStage(new BranchReply.Done());
    }

    @Test
    void theChildOfARetriedMethod_isConfirmedOnce_andCanAskTheApplication() {
        BeanStartTest.withoutLog()
                .withBean(DataSource.class, () -> source)
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source))
                .withBean("remote", BranchEndpoint.class, () -> this::supplier)
                .withBean(Purchasing.class, ParentBeanTest::retriedPurchasing)
                .withBean(Stock.class)
                .withPropertyValues("coordkit.tcc.log=app:database", "coordkit.tcc.participants.supplier=app:remote")
                .run(context -> {
                    Tcc tcc = context.getBean(Tcc.class);
                    ParticipantType<String, Void> stock = ParticipantType.of("stock", Codec.text());

                    tcc.begin("order")
                            .timeout(MAX_WAIT)
                            .awaitPhase2(MAX_WAIT)
                            .run(tx -> {
                                tx.call(stock, "atlas");
                                BranchCall tried = atSupplier.getFirst();
                                assertThat(tcc.inquiries()
                                                .ask(new Inquiry(tried.gid(), tried.branch(), tried.origin())))
                                        .succeedsWithin(MAX_WAIT)
                                        .isEqualTo(new InquiryReply.Undecided());
                                return "sold";
                            })
                            .orElseThrow();

                    assertThat(atSupplier)
                            .filteredOn(call -> call.operation() != Operation.TRY)
                            .extracting(BranchCall::operation)
                            .containsExactly(Operation.CONFIRM);
                });
    }
}
